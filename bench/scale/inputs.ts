/**
 * The inputs of the benchmark. `--inputs FILE` replaces any of these exports with its own. Each
 * takes the size of a row. SQL runs in the empty database `bench`.
 */
import { writeFile } from 'node:fs/promises';
import { ROW_BYTES, writeDump } from '../import/dump-file.ts';

export interface Schema {
  readonly create: readonly string[];
  /** What happens between a backup and its restore. */
  readonly change?: readonly string[];
  /** A write that a client repeats during a restore. */
  readonly write?: string;
}

const BATCH = 1_000;
const HEADER = '-- MySQL dump 10.13\n/*!40014 SET UNIQUE_CHECKS=0, FOREIGN_KEY_CHECKS=0 */;\n';
const times = <T>(count: number, make: (at: number) => T): T[] =>
  Array.from({ length: count }, (_, at) => make(at));
const table = (name: string, more = ''): string =>
  `CREATE TABLE ${name} (id INT AUTO_INCREMENT PRIMARY KEY, parent INT, note VARCHAR(60)${more})`;
const insert = (name: string): string => `INSERT INTO ${name} (note) VALUES ('a'), ('b'), ('c')`;
const WRITE = 'UPDATE t0 SET note = RAND() WHERE id = 1';

/** Nine of ten have a foreign key, and the counter of each advances after the backup. */
export function tables(count: number): Schema {
  const key = (at: number): string =>
    at % 10 === 0 ? '' : `, FOREIGN KEY (parent) REFERENCES t${at - 1} (id)`;
  const inserts = times(count, (at) => insert(`t${at}`));
  const creates = times(count, (at) => table(`t${at}`, key(at)));
  return { create: [...creates, ...inserts], change: inserts, write: WRITE };
}

/** Twenty for each table, of which half are newer than the backup. */
export function triggers(count: number): Schema {
  const tableCount = Math.ceil(count / 20);
  const all = times(
    count,
    (at) =>
      `CREATE TRIGGER g${at} BEFORE ${at % 3 === 0 ? 'UPDATE' : 'INSERT'} ON t${at % tableCount} FOR EACH ROW SET NEW.parent = ${at}`,
  );
  const half = Math.floor(count / 2);
  const creates = times(tableCount, (at) => table(`t${at}`));
  const create = [...creates, insert('t0'), ...all.slice(0, half)];
  return { create, change: all.slice(half), write: WRITE };
}

export function partitions(count: number): Schema {
  const create = [`${table('t0')} PARTITION BY HASH (id) PARTITIONS ${count}`, insert('t0')];
  return { create, write: WRITE };
}

/** With a view on every fifth. */
export function routines(count: number): Schema {
  const create = times(count, (at) => [
    `CREATE FUNCTION f${at}(n INT) RETURNS INT DETERMINISTIC RETURN n + ${at}`,
    ...(at % 5 === 0 ? [`CREATE VIEW v${at} AS SELECT f${at}(id) AS n FROM t0`] : []),
  ]);
  return { create: [table('t0'), insert('t0'), ...create.flat()], write: WRITE };
}

/** Their names must start with `bench`. */
export function schemas(count: number): Schema {
  const create = times(count, (at) => [`CREATE DATABASE bench${at}`, table(`bench${at}.t`)]);
  return { create: create.flat() };
}

/** The table must be named `orders`, and have the column `customer`. A row has about 250 bytes. */
export function rows(count: number): Schema {
  const batches = times(Math.ceil(count / BATCH), (at) => {
    const [from, to] = [at * BATCH + 1, Math.min(count, (at + 1) * BATCH)];
    return `INSERT INTO orders WITH RECURSIVE n AS (SELECT ${from} i UNION ALL SELECT i + 1 FROM n WHERE i < ${to})
      SELECT i, i % 5000, i / 7, CONCAT(SHA2(i, 512), REPEAT('Zoë''s ', 14)), '2026-01-01' + INTERVAL i SECOND FROM n`;
  });
  const create =
    'CREATE TABLE orders (id INT PRIMARY KEY, customer INT, total DECIMAL(10,2), note TEXT, at DATETIME, KEY (customer))';
  return { create: [create, ...batches] };
}

/** One transaction that changes each of those rows. */
export const mistake = 'UPDATE orders SET total = 0';

/** One value of this many kilobytes, in which every byte must be escaped. */
export function value(kilobytes: number): Schema {
  const row = `INSERT INTO t0 VALUES (1, REPEAT(X'00', ${kilobytes * 1_000}))`;
  return { create: ['CREATE TABLE t0 (id INT PRIMARY KEY, body LONGBLOB)', row] };
}

const script = (file: string, statements: readonly string[]): Promise<void> =>
  writeFile(file, `${HEADER}${statements.join(';\n')};\n-- Dump completed\n`);

export const tablesScript = (file: string, count: number) => script(file, tables(count).create);

export const routinesScript = (file: string, count: number) => script(file, routines(count).create);

export function rowsScript(file: string, kilobytes: number): Promise<void> {
  const count = Math.ceil((kilobytes * 1_000) / ROW_BYTES);
  return writeDump(file, { tables: 1, rows: count, statementBytes: 1_000_000 });
}

export function singleRowsScript(file: string, count: number): Promise<void> {
  const inserts = times(count, (at) => `INSERT INTO \`t0\` VALUES (${at + 1},${at},'row ${at}')`);
  return script(file, [table('`t0`'), ...inserts]);
}

/** Many statements between two delimiters, which the client sends as one. */
export function blockScript(file: string, count: number): Promise<void> {
  const updates = times(count, (at) => `UPDATE t0 SET note = '${at}' WHERE id = 1`);
  const block = `DELIMITER //\n${updates.join(';\n')}//\nDELIMITER ;`;
  return writeFile(file, `${table('t0')};\n${insert('t0')};\nBEGIN;\n${block}\nCOMMIT;\n`);
}

/** A manifest of RadonDB with this many keys in one map. */
export function manifest(file: string, keys: number): Promise<void> {
  const labels = times(keys, (at) => `      key-${at}: "${at}"\n`).join('');
  const head = 'apiVersion: mysql.radondb.com/v1alpha1\nkind: MysqlCluster\nmetadata: {name: old}';
  return writeFile(file, `${head}\nspec:\n  podPolicy:\n    labels:\n${labels}`);
}

/** The grants of one account, as in a MysqlUser. */
export const grants = (_account: number) => [{ schema: 'bench', privileges: ['SELECT', 'INSERT'] }];

/** What each session runs. */
export const query = 'SELECT COUNT(*) FROM orders WHERE customer = 7';

/** The statements of one minute of the load history. */
export function statements(minute: number): string[] {
  const columns = times(30, (at) => `\`column_${at}\``).join(' , ');
  return times(20, (at) => `SELECT ${columns} FROM \`t${10 * at + ((minute * (at + 1)) % 10)}\``);
}
