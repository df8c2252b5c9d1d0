/** One session that writes without pause: every kind of statement whose rewind was proven, and some that must be refused. */
import type { Connection } from 'mysql2/promise';
import type { Random } from '../checker/random.ts';

/** Tables and schemas of the trials; made before the first. */
export const SCHEMA: readonly string[] = [
  'CREATE DATABASE IF NOT EXISTS trial',
  'CREATE TABLE IF NOT EXISTS trial.t (id BIGINT AUTO_INCREMENT PRIMARY KEY, writer INT NOT NULL, n INT NOT NULL, v LONGTEXT, KEY (n)) ENGINE=InnoDB',
  'CREATE TABLE IF NOT EXISTS trial.m (id BIGINT AUTO_INCREMENT PRIMARY KEY, n INT NOT NULL) ENGINE=MyISAM',
];

interface Moment {
  readonly random: Random;
  readonly writer: number;
  /** Grows with each statement of this writer in this trial. */
  readonly n: number;
  /** Unique to this statement. */
  readonly name: string;
}

type Statements = (moment: Moment) => readonly string[];

const big = (bytes: number): string => `REPEAT('x', ${bytes})`;
const insert = ({ writer, n }: Moment, value = "'small'"): string =>
  `INSERT INTO trial.t (writer, n, v) VALUES (${writer}, ${n}, ${value})`;

/** Weight and statements by kind. Those of several make and use an object, so that later kinds find what earlier ones left. */
export const KINDS: Readonly<Record<string, readonly [number, Statements]>> = {
  insert: [30, (m) => [insert(m)]],
  update: [
    8,
    (m) => [
      `UPDATE trial.t SET v = 'changed', n = n + 1 WHERE writer = ${m.writer} ORDER BY id DESC LIMIT 5`,
    ],
  ],
  delete: [5, (m) => [`DELETE FROM trial.t WHERE writer = ${m.writer} ORDER BY id LIMIT 2`]],
  'several rows': [
    8,
    (m) => [
      'BEGIN',
      insert(m),
      insert(m),
      `UPDATE trial.t SET n = 0 WHERE writer = ${m.writer} LIMIT 3`,
      'COMMIT',
    ],
  ],
  'row of 1 MB': [3, (m) => [insert(m, big(m.random.integer(100_000, 1_000_000)))]],
  'row of 16 MB': [1, (m) => [insert(m, big(16_000_000))]],
  tagged: [
    6,
    (m) => [
      "SET SESSION gtid_next = 'AUTOMATIC:trial'",
      insert(m),
      "SET SESSION gtid_next = 'AUTOMATIC'",
    ],
  ],
  compressed: [
    8,
    (m) => [
      'SET SESSION binlog_transaction_compression = ON',
      insert(m, big(5_000)),
      'SET SESSION binlog_transaction_compression = OFF',
    ],
  ],
  'statement format': [
    4,
    (m) => [
      "SET SESSION binlog_format = 'STATEMENT'",
      insert(m),
      "SET SESSION binlog_format = 'ROW'",
    ],
  ],
  'create and drop table': [
    4,
    (m) => [
      `CREATE TABLE trial.${m.name} (id INT PRIMARY KEY, v INT)`,
      `INSERT INTO trial.${m.name} VALUES (1, 1)`,
      `DROP TABLE trial.${m.name}`,
    ],
  ],
  'truncate and rename': [
    3,
    (m) => [
      `CREATE TABLE trial.${m.name} LIKE trial.t`,
      `INSERT INTO trial.${m.name} (writer, n) VALUES (1, 1)`,
      `TRUNCATE TABLE trial.${m.name}`,
      `RENAME TABLE trial.${m.name} TO trial.r_${m.name}`,
      `DROP TABLE trial.r_${m.name}`,
    ],
  ],
  alter: [
    3,
    (m) => [
      `CREATE TABLE trial.${m.name} (id INT PRIMARY KEY, v INT)`,
      ...['INSTANT', 'INPLACE', 'COPY'].map(
        (how, i) => `ALTER TABLE trial.${m.name} ADD COLUMN c${i} INT, ALGORITHM=${how}`,
      ),
      `ALTER TABLE trial.${m.name} ADD INDEX (v)`,
      `DROP TABLE trial.${m.name}`,
    ],
  ],
  'create table select': [
    2,
    (m) => [
      `CREATE TABLE trial.${m.name} SELECT id, n FROM trial.t LIMIT 5`,
      `DROP TABLE trial.${m.name}`,
    ],
  ],
  database: [
    2,
    (m) => [
      `CREATE DATABASE ${m.name}`,
      `CREATE TABLE ${m.name}.t (id INT PRIMARY KEY)`,
      `DROP DATABASE ${m.name}`,
    ],
  ],
  account: [
    2,
    (m) => [
      `CREATE USER ${m.name}@'%' IDENTIFIED BY 'x'`,
      `GRANT SELECT ON trial.* TO ${m.name}@'%'`,
      `DROP USER ${m.name}@'%'`,
    ],
  ],
  'view, routine, trigger': [
    2,
    (m) => [
      `CREATE VIEW trial.v_${m.name} AS SELECT id FROM trial.t`,
      `CREATE PROCEDURE trial.p_${m.name}() SELECT 1`,
      `CREATE TABLE trial.${m.name} (id INT PRIMARY KEY)`,
      `CREATE TRIGGER trial.g_${m.name} BEFORE INSERT ON trial.${m.name} FOR EACH ROW SET NEW.id = NEW.id + 1`,
      `DROP TABLE trial.${m.name}`,
      `DROP PROCEDURE trial.p_${m.name}`,
      `DROP VIEW trial.v_${m.name}`,
    ],
  ],
  // Left for whoever comes: the session is free again after XA PREPARE (xa_detach_on_prepare).
  'XA PREPARE': [
    3,
    (m) => [
      `XA START '${m.name}','p',3`,
      insert(m),
      `XA END '${m.name}','p',3`,
      `XA PREPARE '${m.name}','p',3`,
    ],
  ],
  'XA and commit': [
    4,
    (m) => [
      `XA START '${m.name}'`,
      insert(m),
      `XA END '${m.name}'`,
      `XA PREPARE '${m.name}'`,
      `XA COMMIT '${m.name}'`,
    ],
  ],
  'XA and rollback': [
    2,
    (m) => [
      `XA START '${m.name}','b',7`,
      insert(m),
      `XA END '${m.name}','b',7`,
      `XA PREPARE '${m.name}','b',7`,
      `XA ROLLBACK '${m.name}','b',7`,
    ],
  ],
  'XA in one phase': [
    2,
    (m) => [
      `XA START '${m.name}'`,
      insert(m),
      `XA END '${m.name}'`,
      `XA COMMIT '${m.name}' ONE PHASE`,
    ],
  ],
  MyISAM: [1, ({ n }) => [`INSERT INTO trial.m (n) VALUES (${n})`]],
};

/**
 * Writes until its connection breaks, which is how every trial ends for it. An error of MySQL's (a lock, a table that another trial left)
 * ends that group of statements only.
 */
export async function writeUntilCut(
  connection: Connection,
  options: {
    readonly random: Random;
    readonly writer: number;
    readonly prefix: string;
    readonly kinds: readonly string[];
  },
): Promise<void> {
  const { random, writer, prefix, kinds } = options;
  const bag = kinds.flatMap((kind) => Array.from({ length: KINDS[kind]?.[0] ?? 0 }, () => kind));
  for (let n = 0; ; n += 1) {
    const make = KINDS[random.pick(bag)]?.[1];
    if (make === undefined) throw new Error('a kind without statements');
    for (const statement of make({ random, writer, n, name: `${prefix}_${writer}_${n}` })) {
      try {
        await connection.query(statement);
      } catch (error) {
        if (!isStatementError(error)) return;
        await reset(connection);
        break;
      }
    }
  }
}

/** After a deadlock, say. Left in statement format, the session would go on with DELETE … LIMIT, which is not the same on every member. */
async function reset(connection: Connection): Promise<void> {
  for (const statement of [
    'ROLLBACK',
    "SET SESSION gtid_next = 'AUTOMATIC'",
    "SET SESSION binlog_format = 'ROW'",
    'SET SESSION binlog_transaction_compression = OFF',
  ])
    await connection.query(statement).catch(() => undefined);
}

function isStatementError(error: unknown): boolean {
  return (
    error instanceof Error &&
    'sqlState' in error &&
    'errno' in error &&
    error.errno !== 1053 &&
    error.errno !== 1927
  );
}
