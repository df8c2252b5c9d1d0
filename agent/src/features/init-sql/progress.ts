/** The record of how far `spec.initSql` has come. It replicates together with the script's work. */
import type { InitSqlReport } from '@radondb/api/agent-protocol';
import { INIT_SQL_SCHEMA } from '@radondb/api/v1';
import type { Session } from '@radondb/mysql/client';
import { textLiteral } from '@radondb/mysql/sql';

export const PROGRESS = `${INIT_SQL_SCHEMA}.progress`;

export interface Progress extends InitSqlReport {
  /** The statements before this index are committed. */
  readonly next: number;
  /** `Statement.after` of that statement. */
  readonly prefix: string;
  /** Whether that statement had started, so that it may be committed too. */
  readonly started: number;
  /** Digest of the table that it alters, from before it started. */
  readonly definition: string;
  /** Digest of the file that failed. */
  readonly script: string;
}

export const CREATE_PROGRESS = [
  `CREATE SCHEMA IF NOT EXISTS ${INIT_SQL_SCHEMA}`,
  `CREATE TABLE IF NOT EXISTS ${PROGRESS} (
    id TINYINT NOT NULL PRIMARY KEY,
    state VARCHAR(8) NOT NULL,
    message VARCHAR(1000) NOT NULL,
    next INT NOT NULL DEFAULT 0,
    prefix CHAR(64) NOT NULL DEFAULT '',
    started TINYINT NOT NULL DEFAULT 0,
    definition CHAR(64) NOT NULL DEFAULT '',
    script CHAR(64) NOT NULL DEFAULT ''
  ) ENGINE=InnoDB CHARSET=utf8mb4 COMMENT='progress of spec.initSql, written by the operator'`,
];

/** Null: the script has never started. */
export async function readProgress(session: Session): Promise<Progress | null> {
  const tables = await session.rows(
    `SELECT 1 FROM information_schema.tables WHERE table_schema = '${INIT_SQL_SCHEMA}' AND table_name = 'progress'`,
  );
  if (tables.length === 0) return null;
  const [row] = await session.rows(`SELECT * FROM ${PROGRESS}`);
  return (row as Progress | undefined) ?? null;
}

/** Texts are written in hexadecimal, which no `sql_mode` or character set of the script changes. */
export async function writeProgress(session: Session, fields: Partial<Progress>): Promise<void> {
  const assignments = Object.entries(fields).map(
    ([name, value]) => `${name} = ${typeof value === 'number' ? value : textLiteral(value)}`,
  );
  await session.execute(`UPDATE ${PROGRESS} SET ${assignments.join(', ')} WHERE id = 1`);
}
