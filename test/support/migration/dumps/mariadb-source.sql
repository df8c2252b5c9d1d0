-- Two applications that MySQL can hold, and one (`ledger`) that it cannot.
SET NAMES utf8mb4;
CREATE DATABASE clinic CHARACTER SET utf8mb4 COLLATE utf8mb4_uca1400_ai_ci;
USE clinic;
CREATE TABLE owner (
  id INT UNSIGNED AUTO_INCREMENT PRIMARY KEY,
  token UUID NOT NULL DEFAULT uuid() UNIQUE,
  name VARCHAR(80) NOT NULL COMMENT 'ENGINE=Aria; it''s text',
  nick VARCHAR(20) COLLATE utf8mb4_uca1400_as_cs,
  city VARCHAR(20) COLLATE utf8mb4_uca1400_swedish_ai_ci,
  street VARCHAR(20) COLLATE utf8mb4_uca1400_german2_ai_ci,
  code CHAR(4) CHARACTER SET latin1 COLLATE latin1_swedish_nopad_ci,
  old VARCHAR(9) CHARACTER SET utf8mb3 COLLATE utf8mb3_uca1400_as_cs,
  last_ip INET6 DEFAULT '::1',
  first_ip INET4,
  settings JSON DEFAULT '{}',
  note TEXT DEFAULT 'none',
  rank_ TINYINT DEFAULT -1,
  joined DATE DEFAULT curdate(),
  expires DATETIME DEFAULT (now() + INTERVAL 1 YEAR),
  changed TIMESTAMP(3) NOT NULL DEFAULT current_timestamp(3) ON UPDATE current_timestamp(3),
  CONSTRAINT named CHECK (name <> '')
);
CREATE TABLE cat (
  id INT AUTO_INCREMENT PRIMARY KEY,
  owner_id INT UNSIGNED NOT NULL,
  name VARCHAR(40) NOT NULL,
  grams INT CHECK (grams > 0),
  kilos DECIMAL(6,3) AS (grams / 1000) VIRTUAL,
  label VARCHAR(40) AS (upper(name)) PERSISTENT,
  photo BLOB,
  flags BIT(9) DEFAULT b'1',
  secret INT INVISIBLE DEFAULT 7,
  KEY by_label (label),
  CONSTRAINT cat_owner FOREIGN KEY (owner_id) REFERENCES owner (id) ON DELETE CASCADE,
  CONSTRAINT named CHECK (name <> ''),
  CHECK (grams < 20000)
);
CREATE TABLE dog (
  id INT AUTO_INCREMENT PRIMARY KEY,
  owner_token UUID,
  name VARCHAR(40) NOT NULL,
  size ENUM('small', 'big') DEFAULT 'small',
  story TEXT COMPRESSED,
  home POINT,
  KEY by_name (name) IGNORED,
  FOREIGN KEY (owner_token) REFERENCES owner (token),
  CONSTRAINT named CHECK (name <> ''),
  CHECK (id2 IS NULL OR id2 > 0),
  id2 INT
) PAGE_COMPRESSED=1;
CREATE TABLE batch (id INT PRIMARY KEY, code INT, KEY (code));
CREATE TABLE dose (
  batch_code INT NOT NULL,
  n INT NOT NULL,
  PRIMARY KEY (batch_code, n),
  FOREIGN KEY (batch_code) REFERENCES batch (code)
);
CREATE TABLE audit (id BIGINT AUTO_INCREMENT PRIMARY KEY, message VARCHAR(200), FULLTEXT (message))
  ENGINE=Aria TRANSACTIONAL=1;
CREATE TABLE visit (id INT AUTO_INCREMENT, day DATE NOT NULL, PRIMARY KEY (id, day))
  PARTITION BY RANGE (year(day)) (PARTITION p0 VALUES LESS THAN (2020), PARTITION p1 VALUES LESS THAN MAXVALUE);
CREATE TABLE empty_one (id INT AUTO_INCREMENT PRIMARY KEY) AUTO_INCREMENT=50;

INSERT INTO owner (id, token, name, nick, city, street, code, old, last_ip, first_ip, settings) VALUES
  (1, '123e4567-e89b-12d3-a456-426614174000', 'Zoë 🐬', 'Z', 'Åre', 'Straße', 'ä', 'é', '2001:db8::ff00:42:8329', '192.0.2.1', '{"b": 1,  "a": [1.0, "x\\\\y"]}'),
  (5, 'f47ac10b-58cc-4372-a567-0e02b2c3d479', 'It''s; me\r\n', NULL, NULL, NULL, NULL, NULL, '::ffff:192.0.2.128', NULL, NULL);
INSERT INTO cat (id, owner_id, name, grams, photo, flags, secret) VALUES
  (3, 1, 'Mia', 4200, 0x00FF275C0D0A1A22E4, b'100100111', 9), (2, 5, 'Tom', NULL, '', NULL, 7);
INSERT INTO dog (owner_token, name, story, home) VALUES
  ('123e4567-e89b-12d3-a456-426614174000', 'Rex', repeat('Woof. ', 100), POINT(1.5, 2));
INSERT INTO batch VALUES (1, 7), (2, 7);
INSERT INTO dose VALUES (7, 2), (7, 1);
INSERT INTO audit (message) VALUES ('opened');
INSERT INTO visit (day) VALUES ('2019-05-01'), ('2024-02-29');

CREATE VIEW pets AS SELECT owner_id, name FROM cat UNION ALL SELECT NULL, name FROM dog;
CREATE VIEW a_count AS SELECT count(*) AS n FROM pets WHERE name <> ANY (SELECT name FROM owner);
DELIMITER //
CREATE TRIGGER cat_added AFTER INSERT ON cat FOR EACH ROW
BEGIN
  INSERT INTO audit (message) VALUES (concat('cat; ', NEW.name));
END//
CREATE FUNCTION greeting(who VARCHAR(40)) RETURNS VARCHAR(60) DETERMINISTIC RETURN concat('Hello, ', who)//
CREATE FUNCTION token_of(who INT) RETURNS UUID READS SQL DATA
BEGIN
  DECLARE found UUID;
  SELECT token INTO found FROM owner WHERE id = who;
  RETURN found;
END//
CREATE PROCEDURE count_cats(IN who UUID, OUT n INT)
BEGIN
  SELECT count(*) INTO n FROM cat JOIN owner ON owner.id = owner_id WHERE token = who;
END//
CREATE EVENT purge_audit ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01' DO DELETE FROM audit WHERE id < 0//
DELIMITER ;

CREATE DATABASE forum CHARACTER SET latin1;
USE forum;
CREATE TABLE topic (
  id MEDIUMINT(8) UNSIGNED ZEROFILL AUTO_INCREMENT PRIMARY KEY,
  title VARCHAR(100) NOT NULL DEFAULT '',
  posted DATETIME NOT NULL DEFAULT '0000-00-00 00:00:00',
  score DOUBLE,
  CONSTRAINT named CHECK (title <> '')
) ENGINE=MyISAM ROW_FORMAT=FIXED DELAY_KEY_WRITE=1;
CREATE TABLE tag (name VARCHAR(20) NOT NULL, uses INT, PRIMARY KEY (name)) ENGINE=Aria;
INSERT INTO topic VALUES (4, 'Köln', '0000-00-00 00:00:00', 0.1), (9, 'b', '2020-01-01 10:00:00', 1e100);
INSERT INTO tag VALUES ('z', 1), ('a', 2);

CREATE DATABASE ledger;
USE ledger;
CREATE SEQUENCE invoice_no START WITH 1000;
CREATE TABLE invoice (no BIGINT PRIMARY KEY DEFAULT nextval(invoice_no), total INT);
CREATE TABLE price (id INT PRIMARY KEY, cents INT) WITH SYSTEM VERSIONING;
CREATE TABLE lease (id INT PRIMARY KEY, a DATE, b DATE, PERIOD FOR term (a, b));
CREATE TABLE page (id INT PRIMARY KEY, url TEXT, UNIQUE (url));
CREATE TABLE line (invoice INT, n INT AUTO_INCREMENT, PRIMARY KEY (invoice, n)) ENGINE=MyISAM;
CREATE TABLE positive (id INT AUTO_INCREMENT PRIMARY KEY, seen DATETIME, due DATETIME AS (now()) VIRTUAL);
CREATE VIEW pretty AS SELECT json_detailed('{}') AS j FROM page;
INSERT INTO invoice (total) VALUES (5);
INSERT INTO price VALUES (1, 100);
UPDATE price SET cents = 120;
DELIMITER //
CREATE PROCEDURE loop_it() BEGIN FOR i IN 1..3 DO SELECT i; END FOR; END//
DELIMITER ;
