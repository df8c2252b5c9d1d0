/** A snapshot of the source's rows, together with the definitions that belong to it. */
import { type ByteConnection, findCorrections } from '@radondb/mysql/client';
import { nullIfDropped, showCreateTable, withoutCounter } from '@radondb/mysql/rows';
import { type SchemaSelection, textLiteral } from '@radondb/mysql/sql';
import { CopyError } from './copy-error.ts';
import { openSnapshot, type SnapshotRequest } from './snapshot.ts';
import {
  fingerprint,
  readDefiners,
  readSourceSchema,
  type SourceSchema,
  type SourceTable,
} from './source-schema.ts';
import { type WasReplaced, watchTableIds } from './table-ids.ts';

/** Each attempt may lock the source's tables. */
const MAX_ATTEMPTS = 5;

type Sessions = Pick<SnapshotRequest, 'login' | 'control' | 'readers'>;
type Report = (schema: SourceSchema, waitingFor?: string) => void;

interface SnapshotOptions {
  readonly signal: AbortSignal;
  readonly schemas?: SchemaSelection | undefined;
  readonly snapshotTimeoutMs?: number | undefined;
}

/** @throws CopyError */
export async function takeSnapshot(sessions: Sessions, options: SnapshotOptions, report: Report) {
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
    // An object that is dropped while it is read counts as a changed definition, not an error.
    const snapshot = await trySnapshot(sessions, options, report).catch(nullIfDropped);
    if (snapshot !== null) return snapshot;
  }
  throw new CopyError(
    'SOURCE_CHANGED',
    `Cannot take a snapshot of the source: its definitions have changed during each of ${MAX_ATTEMPTS} attempts. Pause its DDL.`,
  );
}

/**
 * Definitions that are the same before and after the snapshot began are those of the snapshot.
 * @returns null if they differ, so that the caller tries again
 */
async function trySnapshot(
  { login, control, readers }: Sessions,
  { signal, schemas, snapshotTimeoutMs: timeoutMs = 600_000 }: SnapshotOptions,
  report: Report,
) {
  const before = await readSourceSchema(control, schemas);
  report(before);
  // Null selects all tables of a schema.
  const everything = new Map([...before.databases.keys()].map((name) => [name, null]));
  // SHOW CREATE TABLE prints some defaults and ENUM or SET members inexactly. These repair them.
  const corrections = await findCorrections(control, everything, 'read-only');
  const definers = await readDefiners(control, schemas);
  const wasReplaced = await watchTableIds(control, before.series);
  const onWait = (cause: string): void => report(before, cause);
  const { tables } = before;
  const gtids = await openSnapshot({ login, control, readers, tables, signal, timeoutMs, onWait });
  // A reader rolls back to this savepoint to release its metadata locks and keep its snapshot.
  await Promise.all(readers.map((reader) => reader.run('SAVEPOINT unlocked')));
  const schema = await readSourceSchema(control, schemas);
  if (fingerprint(schema) !== fingerprint(before)) return null;
  const isUnchanged = async (table: SourceTable): Promise<boolean> =>
    (await isSameTable(control, table, wasReplaced).catch(nullIfDropped)) === true;
  return { schema, corrections, definers, gtids, isUnchanged };
}

async function isSameTable(control: ByteConnection, table: SourceTable, wasReplaced: WasReplaced) {
  const create = await showCreateTable(control, table);
  const createdAt = await control.value(
    `SELECT CREATE_TIME FROM information_schema.TABLES WHERE TABLE_SCHEMA = ${textLiteral(table.schema)} AND TABLE_NAME = ${textLiteral(table.name)}`,
  );
  const isSame = withoutCounter(create) === withoutCounter(table.create);
  return isSame && createdAt === table.createdAt && !(await wasReplaced(table));
}
