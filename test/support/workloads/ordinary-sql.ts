/** A seeded stream of the SQL that applications and their migrations run, and a way to compare its results. */

/** Each step runs in one session, in the current schema. It depends only on its own statements. */
const STEPS = {
  rows: (t, n) => [
    `CREATE TABLE ${t} (id INT AUTO_INCREMENT PRIMARY KEY, v VARCHAR(40), b BLOB, at TIMESTAMP(6) DEFAULT NOW(6)) CHARSET utf8mb4`,
    'BEGIN',
    `INSERT INTO ${t} (v, b) VALUES (UUID(), RANDOM_BYTES(${1 + n(900)})), ('naïve 数据', NULL), (RAND(), '')`,
    'SAVEPOINT s',
    `DELETE FROM ${t}`,
    'ROLLBACK TO SAVEPOINT s',
    `REPLACE INTO ${t} (id, v) VALUES (${1 + n(5)}, 'replaced')`,
    'COMMIT',
    `ALTER TABLE ${t} ADD COLUMN c INT DEFAULT ${n(100)}, ALGORITHM=${['INSTANT', 'INPLACE', 'COPY'][n(3)]}`,
    `ANALYZE TABLE ${t} UPDATE HISTOGRAM ON c`,
  ],
  routines: (t, n) => [
    `CREATE TABLE ${t} (id INT PRIMARY KEY)`,
    `CREATE FUNCTION ${t}_f(x INT) RETURNS INT RETURN x + ${n(100)}`,
    `CREATE PROCEDURE ${t}_p(x INT) BEGIN WHILE x > 0 DO INSERT INTO ${t} VALUES (${t}_f(x)); SET x = x - 1; END WHILE; END`,
    `CALL ${t}_p(${1 + n(5)})`,
    `ALTER FUNCTION ${t}_f COMMENT 'it''s changed' MODIFIES SQL DATA`,
  ],
  triggers: (t, n) => [
    `CREATE TABLE ${t} (id INT PRIMARY KEY, v INT)`,
    `CREATE TABLE ${t}_log (id INT AUTO_INCREMENT PRIMARY KEY, v INT)`,
    `CREATE TRIGGER ${t}_t AFTER INSERT ON ${t} FOR EACH ROW INSERT INTO ${t}_log (v) VALUES (NEW.v)`,
    `INSERT INTO ${t} VALUES (1, ${n(100)}), (2, ${n(100)})`,
    `CREATE VIEW ${t}_v AS SELECT id, v * 2 AS twice FROM ${t} WITH CHECK OPTION`,
  ],
  events: (t, n) => [
    `CREATE EVENT ${t} ON SCHEDULE EVERY ${1 + n(9)} DAY STARTS '2037-01-01' DO DO 1`,
    `ALTER EVENT ${t} COMMENT 'changed'`,
  ],
  partitions: (t, n) => [
    `CREATE TABLE ${t} (id INT PRIMARY KEY) PARTITION BY RANGE (id) (PARTITION a VALUES LESS THAN (10), PARTITION b VALUES LESS THAN (20))`,
    `ALTER TABLE ${t} ADD PARTITION (PARTITION c VALUES LESS THAN (30))`,
    `INSERT INTO ${t} VALUES (${n(10)}), (${10 + n(10)}), (${20 + n(10)})`,
    `CREATE TABLE ${t}_old LIKE ${t}`,
    `ALTER TABLE ${t}_old REMOVE PARTITIONING`,
    `ALTER TABLE ${t} EXCHANGE PARTITION a WITH TABLE ${t}_old`,
    `ALTER TABLE ${t} ${['DROP', 'TRUNCATE'][n(2)]} PARTITION b`,
  ],
  generated: (t, n) => [
    `CREATE TABLE ${t} (id INT PRIMARY KEY, j JSON, s INT AS (j->>'$.n') STORED, v INT AS (id * 2), p POINT SRID 0, KEY (v), KEY ((id + 1)), CHECK (id > 0))`,
    `INSERT INTO ${t} (id, j, p) VALUES (1, '{"n": ${n(100)}, "a": [1, 2]}', POINT(1, 2))`,
    `UPDATE ${t} SET j = JSON_SET(j, '$.n', ${n(100)})`,
  ],
  fullText: (t, n) => [
    `CREATE TABLE ${t} (id INT PRIMARY KEY, v TEXT, FULLTEXT (v) ${['', 'WITH PARSER ngram'][n(2)]})`,
    `INSERT INTO ${t} VALUES (1, 'go to the db'), (2, 'a longer sentence')`,
    `OPTIMIZE TABLE ${t}`,
  ],
  xa: (t, n) => [
    `CREATE TABLE ${t} (id INT PRIMARY KEY)`,
    `XA START '${t}'`,
    `INSERT INTO ${t} VALUES (${n(100)})`,
    `XA END '${t}'`,
    ...[
      [`XA PREPARE '${t}'`, `XA COMMIT '${t}'`],
      [`XA PREPARE '${t}'`, `XA ROLLBACK '${t}'`],
      [`XA COMMIT '${t}' ONE PHASE`],
    ][n(3)],
  ],
  sessions: (t, n) => [
    `SET sql_mode = 'ANSI_QUOTES,NO_BACKSLASH_ESCAPES', time_zone = '+0${n(9)}:30', foreign_key_checks = 0, explicit_defaults_for_timestamp = 0, auto_increment_increment = ${1 + n(5)}`,
    `CREATE TABLE "${t}" (id INT AUTO_INCREMENT PRIMARY KEY, d DATE DEFAULT '0000-00-00', at TIMESTAMP, s CHAR(9) DEFAULT 'a\\b', parent INT, FOREIGN KEY (parent) REFERENCES ${t}_missing (id)) CHARSET latin1`,
    `INSERT INTO ${t} (parent) VALUES (1), (2)`,
    `ALTER TABLE ${t} ADD COLUMN since DATETIME DEFAULT NOW()`,
    'SET sql_mode = DEFAULT, time_zone = DEFAULT, foreign_key_checks = 1, explicit_defaults_for_timestamp = DEFAULT, auto_increment_increment = 1',
  ],
  copies: (t, n) => [
    `CREATE TEMPORARY TABLE ${t}_tmp (id INT PRIMARY KEY) SELECT ${n(100)} AS id`,
    `CREATE TABLE ${t}_new (PRIMARY KEY (id)) SELECT * FROM ${t}_tmp`,
    `CREATE TABLE ${t} LIKE ${t}_new`,
    `RENAME TABLE ${t} TO ${t}_gone, ${t}_new TO ${t}`,
    `DROP TABLE ${t}_gone`,
    `DROP TEMPORARY TABLE ${t}_tmp`,
  ],
};

/** These need more than all privileges on one schema. */
const ADMINISTRATIVE = {
  accounts: (t, n) => [
    `CREATE TABLE ${t} (id INT PRIMARY KEY, v INT)`,
    `CREATE ROLE ${t}_role`,
    `CREATE USER ${t}_new IDENTIFIED BY 'p${n(1000)}' DEFAULT ROLE ${t}_role PASSWORD HISTORY 3`,
    `GRANT SELECT, UPDATE (v) ON ${t} TO ${t}_role, ${t}_new`,
    `REVOKE SELECT ON ${t} FROM ${t}_new`,
    `ALTER USER ${t}_new IDENTIFIED BY RANDOM PASSWORD RETAIN CURRENT PASSWORD`,
    `RENAME USER ${t}_new TO ${t}`,
    `CREATE DEFINER = ${t} FUNCTION ${t}_f() RETURNS INT RETURN 1`,
  ],
  logging: (t, n) => [
    `SET innodb_strict_mode = OFF, binlog_transaction_compression = ${n(2)}, binlog_row_image = '${['MINIMAL', 'NOBLOB'][n(2)]}'`,
    `CREATE TABLE ${t} (id INT PRIMARY KEY, v TEXT) ROW_FORMAT=FIXED`,
    `INSERT INTO ${t} VALUES (1, REPEAT('x', ${n(60_000)}))`,
    `UPDATE ${t} SET id = 2`,
    'SET innodb_strict_mode = DEFAULT, binlog_transaction_compression = DEFAULT, binlog_row_image = DEFAULT',
  ],
};

const ZONES = ['DEFAULT', "'+00:00'", "'Europe/Berlin'", "'Asia/Kathmandu'", "'-09:30'"];
/** The last two are the same local time in Berlin. */
const INSTANTS = ['2026-03-31 18:00:00', '2021-10-31 00:30:00', '2021-10-31 01:30:00'];
const SCALARS = `at, d, b, tiny, fixed, bits, u, NOW(6), CURDATE(), TIME'-12:00:01.5', 19.99, 19.99e0, 7., 5000000000, X'00ff', TRUE, NULL, '2026-04-01'`;

/** Values and definitions that change if they are copied as text. The views show what that would hide. */
const FRAGILE = {
  typedJson: (t, n) => [
    `CREATE TABLE ${t} (id INT PRIMARY KEY, at TIMESTAMP(3) NULL, d DECIMAL(12, ${n(5)}), b ${['', 'MEDIUM', 'LONG'][n(3)]}BLOB, tiny TINYBLOB, fixed BINARY(${2 + n(9)}), bits BIT(64), u INT UNSIGNED, j JSON, top JSON)`,
    `INSERT INTO ${t} VALUES (1, NOW(3), -${n(9999)}.25, RANDOM_BYTES(${1 + n(300)}), '', X'ff', ~${n(99)}, ${n(99)}, NULL, NULL), (2, NULL, 0, NULL, X'00', NULL, 0, 0, NULL, NULL)`,
    `UPDATE ${t} SET j = JSON_OBJECT('', JSON_ARRAY(JSON_ARRAY(), at), 'all', JSON_ARRAY(${SCALARS}), 'é"', JSON_OBJECT('x', d)), top = JSON_EXTRACT(JSON_ARRAY(${SCALARS.split(', ')[n(15)]}), '$[0]')`,
    `CREATE VIEW ${t}_v AS SELECT id, CAST(j AS BINARY) AS text, JSON_TYPE(top) AS top, ${SCALARS.split(', ').map((_, at) => `JSON_TYPE(j->'$.all[${at}]') AS t${at}`)} FROM ${t}`,
  ],
  zones: (t, n) => [
    `CREATE TABLE ${t} (id SERIAL PRIMARY KEY, at TIMESTAMP NULL DEFAULT '2020-01-01', day DATE AS (DATE(at)) STORED, wall DATETIME AS (at) STORED, KEY (day))`,
    ...[n(5), n(5), 0].flatMap((zone) => [
      `SET time_zone = ${ZONES[zone]}`,
      `INSERT INTO ${t} (at) VALUES (NULL), ${INSTANTS.map((it) => `('${it}+00:00')`)}`,
    ]),
    `CREATE TABLE ${t}_i (id SERIAL PRIMARY KEY, at TIMESTAMP NULL, h INT AS (HOUR(at)), KEY (h))`,
    `INSERT INTO ${t}_i (at) SELECT at FROM ${t}`,
    `CREATE VIEW ${t}_v AS SELECT id, UNIX_TIMESTAMP(at) AS instant FROM ${t}`,
    `CREATE VIEW ${t}_iv AS SELECT h, COUNT(*) AS n FROM ${t}_i FORCE INDEX (h) GROUP BY h`,
  ],
  modes: (t, n) => [
    `CREATE TABLE ${t} (id INT PRIMARY KEY, c CHAR(9), at DATETIME(6), padded INT AS (LENGTH(c)) STORED, whole DATETIME AS (at) STORED)`,
    `INSERT INTO ${t} (id, c, at) VALUES (1, '${n(999)}', '2026-01-01 00:00:00.9')`,
  ],
  characters: (t, n) => [
    `CREATE TABLE ${t} (id INT PRIMARY KEY, v VARCHAR(20) DEFAULT 'é' COMMENT 'ü', e ENUM('é', 'a''b'), g VARCHAR(30) AS (CONCAT(v, 'é')) STORED, f FLOAT DEFAULT 1.2345678, CHECK (v <> 'ü')) COLLATE ${['latin1_german2_ci', 'gbk_bin', 'utf8mb3_general_ci', 'utf8mb4_bin'][n(4)]} COMMENT 'é'`,
    `INSERT INTO ${t} (id, v, e) VALUES (1, DEFAULT, 1), (2, 'a\\b ', 2)`,
  ],
  constraints: (t, n) => [
    `CREATE TABLE ${t} (id INT PRIMARY KEY, up INT, FOREIGN KEY (up) REFERENCES ${t} (id), CONSTRAINT ${t}_positive CHECK (id > 0) ${['', 'NOT ENFORCED'][n(2)]})`,
    `CREATE TABLE ${t}_child (id INT, CONSTRAINT ${t}_parent FOREIGN KEY (id) REFERENCES ${t} (id) ON DELETE CASCADE)`,
    `INSERT INTO ${t} VALUES (1, NULL), (2, 1)`,
    `INSERT INTO ${t}_child VALUES (2), (2)`,
  ],
};

/** Endless. Every kind of step occurs once in each round, in a seeded order. All names start with `gen_`. */
export function* ordinarySql(
  seed: number,
  { isAdministrator = false, hasFragile = false } = {},
): Generator<string[], never> {
  let state = seed;
  const n = (below) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * below);
  };
  for (let count = 0; ;) {
    const round = Object.values({
      ...STEPS,
      ...(isAdministrator && ADMINISTRATIVE),
      ...(hasFragile && FRAGILE),
    });
    while (round.length > 0) {
      count += 1;
      yield round.splice(n(round.length), 1)[0](`gen_${seed}_${count}`, n);
    }
  }
}

/**
 * The definitions and rows of everything that the generator has created in a schema.
 * @param rows runs a statement and resolves to its rows
 */
export async function contentOf(rows, schema: string, { isAdministrator = false } = {}) {
  const content: Record<string, unknown> = {};
  // The definition of a view depends on the current schema.
  await rows(`USE ${schema}`);
  const listed = async (columns, view, column, order) => {
    const where = `${column} = '${schema}' AND ${order} LIKE 'gen\\_%'`;
    content[view] = await rows(
      `SELECT ${columns} FROM information_schema.${view} WHERE ${where} ORDER BY ${order}`,
    );
    return content[view];
  };
  await listed(
    'ROUTINE_NAME, ROUTINE_DEFINITION, ROUTINE_COMMENT, SQL_MODE, DEFINER',
    'ROUTINES',
    'ROUTINE_SCHEMA',
    'ROUTINE_NAME',
  );
  await listed('TRIGGER_NAME, ACTION_STATEMENT', 'TRIGGERS', 'TRIGGER_SCHEMA', 'TRIGGER_NAME');
  await listed('EVENT_NAME, INTERVAL_VALUE, EVENT_COMMENT', 'EVENTS', 'EVENT_SCHEMA', 'EVENT_NAME');
  for (const { name } of await listed(
    'TABLE_NAME AS name',
    'TABLES',
    'TABLE_SCHEMA',
    'TABLE_NAME',
  )) {
    const table = `${schema}.${name}`;
    const definition = Object.values((await rows(`SHOW CREATE TABLE ${table}`))[0])[1];
    const text = String(definition).replace(/ AUTO_INCREMENT=\d+/, '');
    const search = `SELECT id FROM ${table} WHERE MATCH (v) AGAINST ('db' IN BOOLEAN MODE)`;
    content[name] = [
      text,
      await rows(`SELECT * FROM ${table} ORDER BY 1`),
      text.includes('FULLTEXT') && (await rows(search)),
    ];
  }
  const users =
    "SELECT User, HEX(authentication_string) AS hash FROM mysql.user WHERE User LIKE 'gen\\_%' ORDER BY 1";
  for (const { User, hash } of isAdministrator ? await rows(users) : [])
    content[`account ${User}`] = [hash, await rows(`SHOW GRANTS FOR ${User}`)];
  return JSON.parse(JSON.stringify(content));
}
