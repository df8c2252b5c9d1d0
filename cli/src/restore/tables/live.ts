/** The session on the primary of the running cluster. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type ByteConnection, SqlError } from '@radondb/mysql/client';
import { quoteName, textLiteral } from '@radondb/mysql/sql';
import type { Definition } from '../../dump/definitions.ts';
import { NotDoneError } from '../../exit-codes.ts';
import { Catalog } from '../../import/catalog.ts';
import { readServerFacts } from '../../import/server.ts';
import type { Destination } from './plan.ts';
import { programOf } from './rewrite.ts';

const LOCK = "'radondb restore'";
/** Clients queue behind a statement that waits for a metadata lock, so it waits only briefly. */
const SETTINGS = `SET NAMES utf8mb4, character_set_results = binary, sql_mode = '', sql_quote_show_create = 1, foreign_key_checks = 0, lock_wait_timeout = 2`;
const LOCK_ATTEMPTS = 15;
const LOCK_PAUSE_MS = 2_000;
/** Lock wait timeout and deadlock. */
const LOCK_ERRORS = [1205, 1213];

/**
 * One restore at a time uses the scratch cluster and the staging schemas. The server releases the
 * lock with the session, so whatever its holder finds there was left by a run that has ended.
 */
export async function takeTurn(live: ByteConnection): Promise<void> {
  if ((await live.value(`SELECT GET_LOCK(${LOCK}, 5)`)) === '1') return await resetSession(live);
  const holder = await live.value(`SELECT IS_USED_LOCK(${LOCK})`);
  throw new NotDoneError(
    `Another restore of tables is running in session ${holder}. Wait for it, or run KILL ${holder} if its command has ended`,
  );
}

export async function resetSession(live: ByteConnection): Promise<void> {
  await live.run(SETTINGS);
}

/** Whether MySQL has rejected a statement, which then had no effect. */
export function isRejection(error: unknown): error is SqlError {
  return error instanceof SqlError && error.errno !== null;
}

/** Runs a statement that needs metadata locks on tables that are in use. */
export async function patiently(live: ByteConnection, sql: string, signal?: AbortSignal) {
  for (let attempt = 0; attempt < LOCK_ATTEMPTS; attempt += 1) {
    signal?.throwIfAborted();
    try {
      return await live.rows(sql);
    } catch (error) {
      if (!isRejection(error) || !LOCK_ERRORS.includes(error.errno ?? 0)) throw error;
      await sleep(LOCK_PAUSE_MS);
    }
  }
  throw new NotDoneError(
    'Timed out waiting for a metadata lock: a long transaction uses the table, or one that is related to it by a foreign key',
  );
}

export async function readCatalog(live: ByteConnection): Promise<Catalog> {
  return new Catalog((await readServerFacts(live)).inventory);
}

export async function readDestination(live: ByteConnection, schema: string): Promise<Destination> {
  const name = textLiteral(schema);
  const constraints = await live.rows(
    `SELECT CONSTRAINT_TYPE, CONSTRAINT_NAME, TABLE_NAME FROM information_schema.TABLE_CONSTRAINTS WHERE TABLE_SCHEMA = ${name} AND CONSTRAINT_TYPE IN ('FOREIGN KEY', 'CHECK')`,
  );
  const triggers = await live.rows(
    `SELECT 'TRIGGER', TRIGGER_NAME, EVENT_OBJECT_TABLE FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA = ${name}`,
  );
  return {
    catalog: await readCatalog(live),
    attached: [...constraints, ...triggers].map(([kind = '', name = '', table = '']) => ({
      kind,
      name,
      table,
    })),
    account: await live.value('SELECT CURRENT_USER()'),
  };
}

/** Creates a view or stored program in `schema`, with the application account as its definer. */
export async function createProgram(
  live: ByteConnection,
  schema: string,
  definition: Definition,
  verb: 'CREATE' | 'CREATE OR REPLACE' = 'CREATE',
): Promise<void> {
  const { mode, zone, charset, collation } = definition.program;
  await live.rows(`USE ${quoteName(schema)}`);
  await live.run(
    `SET sql_mode = '${mode}', time_zone = '${zone}', character_set_client = ${charset}, collation_connection = ${collation}`,
  );
  try {
    await live.run(programOf(definition).sql.replace(/^CREATE/, verb));
  } finally {
    await resetSession(live);
  }
}
