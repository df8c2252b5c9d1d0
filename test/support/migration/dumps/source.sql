-- The application whose dumps are in this folder. It loads into MySQL 5.7 to 9.7 and MariaDB.
SET NAMES utf8mb4;
CREATE DATABASE store CHARACTER SET utf8mb4;
USE store;
CREATE TABLE customer (
  id INT AUTO_INCREMENT PRIMARY KEY,
  name VARCHAR(80) NOT NULL,
  town VARCHAR(40) CHARACTER SET latin1,
  note TEXT,
  photo BLOB,
  joined DATETIME NOT NULL DEFAULT CURRENT_TIMESTAMP,
  flags BIT(9),
  initial CHAR(1) AS (LEFT(name, 1)) VIRTUAL
) COMMENT 'ENGINE=MyISAM; not an option';
CREATE TABLE purchase (
  id INT AUTO_INCREMENT PRIMARY KEY,
  customer_id INT NOT NULL,
  total DECIMAL(12, 2) NOT NULL,
  details JSON,
  FOREIGN KEY (customer_id) REFERENCES customer (id)
);
CREATE TABLE audit (id INT AUTO_INCREMENT PRIMARY KEY, message VARCHAR(100))
  ENGINE=MyISAM ROW_FORMAT=FIXED CHARSET=utf8;
CREATE TABLE `odd ``name;` (`a'b` INT PRIMARY KEY) ENGINE=MEMORY;
SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO';
INSERT INTO customer (id, name, town, note, photo, joined, flags) VALUES
  (0, 'Zoë 🐬', 'Köln', 'DEFINER=`root`@`localhost` ENGINE=MyISAM;\r\nDELIMITER //\n\\! ls', X'00FF275C0D0A1A22E4', '0000-00-00', b'100100111'),
  (1, 'O''Brien', NULL, '/* -- # `store`.`customer` NO_AUTO_CREATE_USER', X'', '2020-02-29 12:00:00', NULL);
INSERT INTO purchase VALUES (1, 0, 19.99, '{"a": "x\\"y"}'), (2, 1, 5.00, NULL);
INSERT INTO audit VALUES (1, 'opened');
INSERT INTO `odd ``name;` VALUES (7);
SET sql_mode = DEFAULT;
CREATE FUNCTION gross(net DECIMAL(12, 2)) RETURNS DECIMAL(12, 2) DETERMINISTIC RETURN net * 2;
CREATE VIEW spending AS
  SELECT c.name, gross(SUM(p.total)) AS total
  FROM customer c JOIN purchase p ON p.customer_id = c.id GROUP BY c.name;
CREATE VIEW big_spender AS SELECT name FROM spending WHERE total > 20;
DELIMITER //
CREATE TRIGGER purchase_audit AFTER INSERT ON purchase FOR EACH ROW
BEGIN
  -- The customer's purchase; it is logged.
  INSERT INTO audit (message) VALUES (CONCAT('purchase; ', NEW.id));
END//
CREATE PROCEDURE count_customers(OUT n INT)
BEGIN
  /* A comment; it stays. */
  CREATE TEMPORARY TABLE ids (id INT) ENGINE=MEMORY;
  INSERT INTO ids SELECT id FROM store.customer;
  SELECT COUNT(*) INTO n FROM ids;
  DROP TEMPORARY TABLE ids;
END//
SET sql_mode = 'ANSI_QUOTES,NO_BACKSLASH_ESCAPES'//
CREATE FUNCTION backslash() RETURNS CHAR(1) DETERMINISTIC
BEGIN
  DECLARE "x" CHAR(1) DEFAULT '\';
  RETURN "x";
END//
SET sql_mode = DEFAULT//
DELIMITER ;
CREATE EVENT purge_audit ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01' DO DELETE FROM audit WHERE id < 0;
CREATE EVENT parked ON SCHEDULE EVERY 1 SECOND DISABLE DO INSERT INTO audit (message) VALUES ('parked');
