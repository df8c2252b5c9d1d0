<?php
// Writes through PDO, for one client. See ../clients.ts for the input and output.
// With the settings `requests`, each transaction has a connection of its own.
[$id, $settings, $port, $user, $password] = explode("\t", getenv('CLIENTS'));
$dsn = 'mysql:host=' . getenv('DB_HOST') . ";port=$port;dbname=app;charset=utf8mb4";
$options = [
    PDO::ATTR_ERRMODE => PDO::ERRMODE_EXCEPTION,
    PDO::ATTR_EMULATE_PREPARES => false,
    PDO::MYSQL_ATTR_SSL_CA => getenv('CA_FILE'),
    PDO::MYSQL_ATTR_SSL_VERIFY_SERVER_CERT => true,
];

for ($n = 1; ; $n++) {
    try {
        $pdo ??= new PDO($dsn, $user, $password, $options);
        $insert ??= $pdo->prepare("INSERT INTO w VALUES ($id, ?)");
        $pdo->beginTransaction();
        $insert->execute([$n]);
        $pdo->commit();
        echo "$id\tok\t$n\n";
    } catch (PDOException $error) {
        echo "$id\terror\t", strtr($error->getMessage(), "\n", ' '), "\n";
    }
    if ($settings === 'requests') {
        $pdo = $insert = null;
    }
    usleep(200_000);
}
