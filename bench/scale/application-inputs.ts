/**
 * A second set of inputs, shaped as applications have them. See inputs.ts for what each must provide.
 * Its objects cost more, so it makes half as many tables, triggers, routines, partitions and schemas.
 */
import { createHash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import type { Schema } from './inputs.ts';

const BATCH = 200;
const times = <T>(count: number, make: (at: number) => T): T[] =>
  Array.from({ length: Math.ceil(count) }, (_, at) => make(at));
const digest = (seed: number): string => createHash('sha256').update(String(seed)).digest('hex');
const numbers = (from: number, to: number): string =>
  `WITH RECURSIVE n AS (SELECT ${from} i UNION ALL SELECT i + 1 FROM n WHERE i < ${to})`;

const USERS = {
  name: 'users',
  create:
    'CREATE TABLE users (id BIGINT UNSIGNED AUTO_INCREMENT PRIMARY KEY, email VARCHAR(190) NOT NULL UNIQUE, visits INT NOT NULL)',
  values: "(1,'ana@example.com',0),(2,'李@example.com',0)",
};
const WRITE = 'UPDATE users SET visits = visits + 1 WHERE id = 1';

/** Every other table refers to `users`, and some have a CHECK constraint or a generated column. */
function model(at: number): typeof USERS {
  const name = `${['billing_invoice', 'cms_PageRevision', 'shop_order_line_discount'][at % 3]}_${at}`;
  const elements = [
    'id BIGINT UNSIGNED AUTO_INCREMENT PRIMARY KEY',
    'user_id BIGINT UNSIGNED NOT NULL',
    "state ENUM('draft','open','closed') NOT NULL DEFAULT 'draft' COMMENT 'See the model; not NULL'",
    'title VARCHAR(255)',
    'updated_at TIMESTAMP(6) NULL ON UPDATE CURRENT_TIMESTAMP(6)',
    at % 11 === 1 && 'slug VARCHAR(255) AS (LOWER(title)) VIRTUAL',
    at % 7 === 2 && `CONSTRAINT has_title_${at} CHECK (title <> '')`,
    at % 2 === 0 &&
      `CONSTRAINT fk_${digest(at).slice(0, 16)} FOREIGN KEY (user_id) REFERENCES users (id) ON DELETE CASCADE`,
  ];
  const values = times(at % 4 === 3 ? 0 : 1 + (at % 20), (row) => {
    const slug = at % 11 === 1 ? ',DEFAULT' : '';
    return `(${row + 1},${1 + (row % 2)},'open','Größe ${row}','2026-03-29 01:30:00.25'${slug})`;
  });
  const create = `CREATE TABLE ${name} (${elements.filter(Boolean).join(', ')})`;
  return { name, create, values: values.join() };
}

const filled = ({ name, create, values }: typeof USERS): string[] =>
  values === '' ? [create] : [create, `INSERT INTO ${name} VALUES ${values}`];

/** After the backup, a release has altered a tenth of the tables, and a cascade has deleted rows. */
export function tables(count: number): Schema {
  const models = times(count / 2, model);
  const altered = models.filter((_, at) => at % 10 === 0);
  const change = [
    ...altered.map(({ name }) => `ALTER TABLE ${name} ADD archived_at DATETIME`),
    'DELETE FROM users WHERE id = 2',
  ];
  return { create: [USERS, ...models].flatMap(filled), change, write: WRITE };
}

/** Each table has one trigger for each event and time, and all of them write to one audit table. */
export function triggers(count: number): Schema {
  const models = [USERS, ...times(count / 12 - 1, (at) => model(2 * at + 1))];
  const audits = models.flatMap(({ name }) =>
    ['BEFORE', 'AFTER'].flatMap((time) =>
      ['INSERT', 'UPDATE', 'DELETE'].map(
        (event) => `CREATE TRIGGER ${name}_${time}_${event} ${time} ${event} ON ${name} FOR EACH ROW
          BEGIN
            -- The application's batch jobs set this variable; they keep their own log.
            IF @skip_audit IS NULL THEN
              INSERT INTO audit (entry) VALUES (JSON_OBJECT('table', '${name}', 'by', USER(), 'id', ${event === 'DELETE' ? 'OLD' : 'NEW'}.id));
            END IF;
          END`,
      ),
    ),
  );
  const audit = 'CREATE TABLE audit (id SERIAL PRIMARY KEY, entry TEXT)';
  return { create: [audit, ...models.flatMap(filled), ...audits], change: [WRITE], write: WRITE };
}

/** One for each day, with rows in the last hundred. The oldest is dropped after the backup. */
export function partitions(count: number): Schema {
  const days = Math.max(2, Math.ceil(count / 2));
  const day = (at: number): string =>
    String(Temporal.PlainDate.from('2024-01-01').add({ days: at }));
  const list = times(days, (at) => `PARTITION p${at} VALUES LESS THAN ('${day(at + 1)}')`);
  const create = [
    ...filled(USERS),
    `CREATE TABLE visits (id BIGINT, at DATETIME, path VARCHAR(200), PRIMARY KEY (id, at), KEY (path)) PARTITION BY RANGE COLUMNS (at) (${list})`,
    `INSERT INTO visits ${numbers(1, 500)} SELECT i, '${day(days - 1)}' - INTERVAL i % 100 DAY, CONCAT('/item/', i) FROM n`,
  ];
  return { create, change: ['ALTER TABLE visits DROP PARTITION p0'], write: WRITE };
}

/** Procedures with a handler and a transaction, and chains of five views on views. */
function programs(count: number): string[] {
  return times(count / 2, (at) => {
    const source = at % 20 === 0 ? 'users' : `report_${count - at + 4}`;
    return at % 4 === 0
      ? `CREATE VIEW report_${count - at} AS SELECT id, email, visits + 1 AS visits FROM ${source}`
      : `CREATE PROCEDURE visit_${at}(IN who VARCHAR(190), OUT total INT) COMMENT 'Zählt Besuche'
        BEGIN
          DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN ROLLBACK; RESIGNAL; END;
          START TRANSACTION;
          ${"/* Don't count robots; see the ticket. */ UPDATE users SET visits = visits + 1 WHERE email = who;\n".repeat(1 + (at % 15))}
          SELECT SUM(visits) INTO total FROM users;
          COMMIT;
        END`;
  });
}

export function routines(count: number): Schema {
  return { create: [...filled(USERS), ...programs(count)], write: WRITE };
}

/** One for each tenant, all with the same two tables. */
export function schemas(count: number): Schema {
  const create = times(count / 2, (at) => {
    const name = `\`bench-tenant-${digest(at).slice(0, 8)}\``;
    return [`CREATE DATABASE ${name}`, `USE ${name}`, ...[USERS, model(0)].flatMap(filled)];
  });
  return { create: create.flat() };
}

const ORDER_COLUMNS = `id BINARY(16) NOT NULL, customer BIGINT UNSIGNED NOT NULL, status ENUM('new','paid','shipped') NOT NULL,
  total DECIMAL(19,4), weight DOUBLE, is_gift BIT(1), town VARCHAR(40) CHARACTER SET latin1, note VARCHAR(500), attributes JSON,
  created_at TIMESTAMP(6) NULL`;
const ORDER_KEYS = ['PRIMARY KEY (id)', 'KEY (customer, created_at)'];

/** Random UUIDs as keys, many short values and NULLs, JSON in a quarter, and small transactions. */
export function rows(count: number): Schema {
  const batches = times(
    count / BATCH,
    (at) => `INSERT INTO orders ${numbers(at * BATCH + 1, Math.min(count, (at + 1) * BATCH))}
      SELECT UNHEX(LEFT(SHA2(i, 256), 32)), FLOOR(SQRT(i * 7919 % 1000)), 1 + i % 3, i / 13, SQRT(i), i % 9 = 0, ELT(1 + i % 4, 'Köln', 'Leeds', 'São Paulo'),
        IF(i % 5 = 0, REPEAT('玄関の前に置いてください 🎁\\r\\n', 1 + i % 7), NULL),
        IF(i % 4 = 0, JSON_OBJECT('coupon', CONCAT('"', i, '"'), 'lines', JSON_ARRAY(JSON_OBJECT('sku', i, 'price', i / 8e0))), NULL),
        FROM_UNIXTIME(1767225600 + i * 1.000001) FROM n`,
  );
  return { create: [`CREATE TABLE orders (${ORDER_COLUMNS}, ${ORDER_KEYS})`, ...batches] };
}

export const mistake = 'DELETE FROM orders';

/** A JSON document with an object for each kilobyte, as a cache of a product catalog has it. */
export function value(kilobytes: number): Schema {
  const product = JSON.stringify({
    sku: 4711,
    price: 19.99,
    tags: ['new', 'größe'],
    html: '<p class="text">A short description.</p>\n'.repeat(21),
  });
  const document = `CONCAT('[', REPEAT('${product.replaceAll('\\', '\\\\')},', ${kilobytes}), 'null]')`;
  const create = 'CREATE TABLE cache (name VARCHAR(190) PRIMARY KEY, body JSON)';
  return { create: [create, `INSERT INTO cache VALUES ('catalog', ${document})`] };
}

const mysqldump = (file: string, parts: readonly string[]): Promise<void> =>
  writeFile(
    file,
    `-- MySQL dump 10.13  Distrib 8.0.40, for Linux (x86_64)
/*!50503 SET NAMES utf8mb4 */;
/*!40103 SET TIME_ZONE='+00:00' */;
/*!40014 SET @OLD_FOREIGN_KEY_CHECKS=@@FOREIGN_KEY_CHECKS, FOREIGN_KEY_CHECKS=0 */;
/*!40101 SET @OLD_SQL_MODE=@@SQL_MODE, SQL_MODE='NO_AUTO_VALUE_ON_ZERO' */;
${parts.join('\n')}
-- Dump completed on 2026-01-01  3:00:00
`,
  );

const dumped = (name: string, create: string, inserts: readonly string[]): string => `
DROP TABLE IF EXISTS ${name};
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!50503 SET character_set_client = utf8mb4 */;
${create};
/*!40101 SET character_set_client = @saved_cs_client */;
LOCK TABLES ${name} WRITE;
/*!40000 ALTER TABLE ${name} DISABLE KEYS */;
${inserts.map((it) => `${it};\n`).join('')}/*!40000 ALTER TABLE ${name} ENABLE KEYS */;
UNLOCK TABLES;`;

const dumpedModel = (it: typeof USERS): string => dumped(it.name, it.create, filled(it).slice(1));

/** In alphabetical order, so the children precede their parent. */
export function tablesScript(file: string, count: number): Promise<void> {
  const models = times(count / 2, model).toSorted((a, b) => a.name.localeCompare(b.name));
  return mysqldump(file, [...models, USERS].map(dumpedModel));
}

export function routinesScript(file: string, count: number): Promise<void> {
  const parts = programs(count).map(
    (create) => `/*!50003 SET @saved_sql_mode = @@sql_mode */ ;
/*!50003 SET sql_mode = 'STRICT_TRANS_TABLES,NO_ENGINE_SUBSTITUTION' */ ;
DELIMITER ;;
${create} ;;
DELIMITER ;
/*!50003 SET sql_mode = @saved_sql_mode */ ;`,
  );
  return mysqldump(file, [dumpedModel(USERS), ...parts]);
}

const ORDER_NAMES =
  '(id, customer, status, total, weight, is_gift, town, note, attributes, created_at)';
const ORDER_BYTES = 330;

function order(at: number): string {
  const note = `'${String.raw`玄関の前に置いてください (it\'s a gift);\r\n`.repeat(at % 7)}'`;
  const attributes = at % 4 === 0 ? String.raw`'{\"lines\": [{\"sku\": ${at}}]}'` : 'NULL';
  return `(0x${digest(at).slice(0, 32)}, ${at % 997}, 'paid', ${at}.5000, ${Math.sqrt(at)}, b'0', 'Köln', ${note}, ${attributes}, '2026-01-01 12:00:00.000001')`;
}

/** As phpMyAdmin exports: 50 kB in a statement, a line for each row, and an index after the rows. */
export function rowsScript(file: string, kilobytes: number): Promise<void> {
  const perStatement = Math.floor(50_000 / ORDER_BYTES);
  const inserts = times(kilobytes / 50, (at) => {
    const values = times(perStatement, (row) => order(at * perStatement + row));
    return `INSERT INTO orders ${ORDER_NAMES} VALUES\n${values.join(',\n')}`;
  });
  const statements = [
    ...['SET SQL_MODE = "NO_AUTO_VALUE_ON_ZERO"', 'START TRANSACTION', 'SET time_zone = "+00:00"'],
    ...[
      '/*!40101 SET NAMES utf8mb4 */',
      `CREATE TABLE orders (${ORDER_COLUMNS}, ${ORDER_KEYS[0]})`,
    ],
    ...[...inserts, `ALTER TABLE orders ADD ${ORDER_KEYS[1]}`, 'COMMIT'],
  ];
  return writeFile(file, `-- phpMyAdmin SQL Dump\n${statements.join(';\n\n')};\n`);
}

/** As mysqldump writes it with --skip-extended-insert, --complete-insert, --replace and --hex-blob. */
export function singleRowsScript(file: string, count: number): Promise<void> {
  const parts = ['orders', 'orders_2024', 'orders_2025'].map((name) => {
    const inserts = times(
      count / 3,
      (at) => `REPLACE INTO ${name} ${ORDER_NAMES} VALUES ${order(at)}`,
    );
    return dumped(name, `CREATE TABLE ${name} (${ORDER_COLUMNS}, ${ORDER_KEYS})`, inserts);
  });
  return mysqldump(file, parts);
}

/** A generated migration, with a long CASE and a long IN list in one statement. */
export function blockScript(file: string, count: number): Promise<void> {
  const cases = times(count, (at) => `WHEN ${at} THEN 'user-${at}@example.com' -- ticket ${at}`);
  const update = `UPDATE users SET email = CASE users.id\n${cases.join('\n')}\nELSE email END WHERE users.id IN (${times(count, (at) => at)})`;
  return writeFile(file, `SET NAMES utf8mb4;\n${[...filled(USERS), update].join(';\n')};\n`);
}

/** The clusters of a whole company in one file, with 200 keys each and comments between them. */
export function manifest(file: string, keys: number): Promise<void> {
  const annotations = times(
    200,
    (at) => `      # Owner ${at}\n      example.com/key-${at}: '{"team": "${at}"}'\n`,
  ).join('');
  const clusters = times(
    keys / 200,
    (at) =>
      `apiVersion: mysql.radondb.com/v1alpha1\nkind: MysqlCluster\nmetadata:\n  name: old-${at}\nspec:\n  podPolicy:\n    annotations:\n${annotations}`,
  );
  return writeFile(file, clusters.join('---\n'));
}

/** Readers, writers, and accounts that run migrations. */
export function grants(account: number) {
  const all = ['SELECT', 'INSERT', 'UPDATE', 'DELETE', 'CREATE', 'ALTER', 'INDEX', 'DROP'];
  return [{ schema: 'bench', privileges: all.slice(0, [1, 4, 8][account % 3]) }];
}

export const query = 'SELECT * FROM orders WHERE customer = 7 ORDER BY created_at DESC LIMIT 10';

/** The joins of an ORM. The same 18 run in every minute, and two change with each daily release. */
export function statements(minute: number): string[] {
  return times(20, (at) => {
    const release = at < 2 ? Math.floor(minute / 1_440) : 0;
    const columns = times(2 + at, (it) => `\`o${release}\` . \`field_${it}\` AS \`col_${it}_0_\``);
    return `SELECT ${columns.join(' , ')} FROM \`orders\` \`o${release}\` LEFT JOIN \`users\` \`u\` ON \`u\` . \`id\` = \`customer\` WHERE \`u\` . \`id\` IN (...) LIMIT ?`;
  });
}
