/** The session on the primary of the running cluster. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type ByteConnection, listSchemas, SqlError } from '@radondb/mysql/client';
import { printable, quoteName, SERVER_MODES, textLiteral } from '@radondb/mysql/sql';
import { NotDoneError } from '@radondb/runtime/command';
import type { Definition } from '../dump/definitions.ts';
import { Catalog } from '../import/catalog.ts';
import { readServerFacts } from '../import/server.ts';
import type { Destination } from './plan.ts';
import { programOf } from './rewrite.ts';
import { PROBE, type Staging } from './staging.ts';

const LOCK = "'radondb restore'";
/** Clients queue behind a statement that waits for a metadata lock, so it waits only briefly. */
const SETTINGS = `SET NAMES utf8mb4, character_set_results = binary, sql_mode = '', time_zone = '+00:00', sql_quote_show_create = 1, show_gipk_in_create_table_and_information_schema = 1, explicit_defaults_for_timestamp = 1, restrict_fk_on_non_standard_key = 0, foreign_key_checks = 0, lock_wait_timeout = 2, optimizer_switch = 'use_invisible_indexes=on'`;
/** Not strict, so that zero and invalid dates load; 0 stays 0 in an AUTO_INCREMENT column. */
const LOAD_MODES = ['NO_AUTO_VALUE_ON_ZERO', 'ALLOW_INVALID_DATES', 'NO_ENGINE_SUBSTITUTION'];
const NO_SUCH_DEFINER = '1449';
const LOCK_ATTEMPTS = 15;
const LOCK_PAUSE_MS = 2_000;
/** Lock wait timeout and deadlock. */
const LOCK_ERRORS = [1205, 1213];
/** The member has become read-only, as during a switchover. */
const READ_ONLY_ERRORS = [1290, 1836];
const SILENCE_SECONDS = 30;

/** Another restore holds the lock, or a transaction holds a table. It can succeed later. */
export class BusyError extends NotDoneError {}

/**
 * One restore at a time uses the scratch cluster and the staging schemas. The server releases the
 * lock with the session, so whatever its holder finds there was left by a run that has ended.
 */
export async function takeTurn(live: ByteConnection): Promise<void> {
  if ((await live.value(`SELECT GET_LOCK(${LOCK}, 5)`)) === '1') return await resetSession(live);
  const holder = await live.value(`SELECT IS_USED_LOCK(${LOCK})`);
  throw new BusyError(
    `Another restore of tables is running in session ${holder}. Wait for it, or run KILL ${holder} if its command has ended`,
  );
}

/** The last statement of a killed process can outlast the session that held its turn. */
export async function takeSwapTurn(live: ByteConnection): Promise<void> {
  await limitSilence(live);
  if ((await live.value(`SELECT GET_LOCK('radondb swap', ${SILENCE_SECONDS + 5})`)) !== '1')
    throw new BusyError('A statement of an interrupted restore is still running');
}

export async function isTurnTaken(live: ByteConnection): Promise<boolean> {
  return (await live.value(`SELECT IS_FREE_LOCK(${LOCK})`)) === '0';
}

/** The server then ends the session and releases its locks if the client freezes or vanishes. */
export async function limitSilence(live: ByteConnection): Promise<void> {
  await live.run(`SET wait_timeout = ${SILENCE_SECONDS}`);
}

export async function resetSession(live: ByteConnection): Promise<void> {
  await live.run(SETTINGS);
}

/** Creates the schema if it is missing. A consumer's replicate_do_db filters DDL by the current one. */
export async function enter(
  live: ByteConnection,
  schema: string,
  collation: string,
): Promise<void> {
  if (!(await listSchemas(live)).has(schema))
    await live.rows(`CREATE DATABASE ${quoteName(schema)} COLLATE ${collation}`);
  await live.rows(`USE ${quoteName(schema)}`);
}

export async function prepareToLoad(live: ByteConnection): Promise<void> {
  await live.run(`SET sql_mode = CONCAT('${LOAD_MODES}', ${SERVER_MODES})`);
}

/** @throws NotDoneError */
export async function requireWritable(live: ByteConnection, schema: string): Promise<void> {
  const options = await live.value(
    `SELECT OPTIONS FROM information_schema.SCHEMATA_EXTENSIONS WHERE SCHEMA_NAME = ${textLiteral(schema)}`,
  );
  if (!options.includes('READ ONLY=1')) return;
  const name = printable(quoteName(schema));
  throw new NotDoneError(
    `The database ${name} is read-only. Run: ALTER DATABASE ${name} READ ONLY = 0`,
  );
}

/** Whether MySQL has rejected a statement for what it says. The statement had no effect. */
export function isRejection(error: unknown): error is SqlError {
  return error instanceof SqlError && !isInterruption(error);
}

/** Whether the server was lost or is no longer the primary, so that another attempt can succeed. */
export function isInterruption(error: unknown): boolean {
  if (!(error instanceof SqlError)) return error instanceof Error && isInterruption(error.cause);
  return error.errno === null || isReadOnly(error);
}

export function isReadOnly(error: unknown): boolean {
  return error instanceof SqlError && READ_ONLY_ERRORS.includes(error.errno ?? 0);
}

/** Runs a statement that needs metadata locks on tables that are in use. */
export async function patiently(live: ByteConnection, sql: string, signal?: AbortSignal) {
  return await retryLocked(() => live.rows(sql), signal);
}

export async function retryLocked<T>(work: () => Promise<T>, signal?: AbortSignal): Promise<T> {
  for (let attempt = 0; attempt < LOCK_ATTEMPTS; attempt += 1) {
    signal?.throwIfAborted();
    try {
      return await work();
    } catch (error) {
      if (!isRejection(error) || !LOCK_ERRORS.includes(error.errno ?? 0)) throw error;
      await sleep(LOCK_PAUSE_MS);
    }
  }
  throw new BusyError(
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
  };
}

/** Creates a view or stored program in `schema`. Resolves to a warning if its definer is missing. */
export async function createProgram(
  live: ByteConnection,
  schema: string,
  definition: Definition,
  verb: 'CREATE' | 'CREATE OR REPLACE' = 'CREATE',
): Promise<string[]> {
  const { mode, zone, charset, collation } = definition.program;
  await live.rows(`USE ${quoteName(schema)}`);
  await live.run(
    `SET sql_mode = '${mode}', time_zone = '${zone}', character_set_client = ${charset}, collation_connection = ${collation}`,
  );
  try {
    const { sql, definer } = programOf(definition);
    const { hasWarnings } = await live.run(sql.replace(/^CREATE/, verb));
    const warnings = hasWarnings ? await live.rows('SHOW WARNINGS') : [];
    if (!warnings.some(([, code]) => code === NO_SUCH_DEFINER)) return [];
    return [
      `The definer ${definer} of the ${definition.kind.toLowerCase()} ${quoteName(definition.name)} does not exist. What runs with its privileges fails until you create that account.`,
    ];
  } finally {
    // In a character set such as ucs2, the values of the other settings would be misread.
    await live.run('SET NAMES utf8mb4');
    await resetSession(live);
  }
}

/** Finds out whether the server accepts a routine, or a trigger on its staged table. */
export async function tryProgram(
  live: ByteConnection,
  staging: Staging,
  definition: Definition,
  advice = '',
): Promise<void> {
  const { kind, table } = definition;
  const probe = { ...definition, name: PROBE, ...(table && { table: staging.staged(table).name }) };
  const drop = `DROP ${kind} IF EXISTS ${quoteName(staging.schema, PROBE)}`;
  if (kind !== 'TRIGGER') await live.rows(drop);
  await createProgram(live, staging.schema, probe).catch((error: unknown) => {
    throw isRejection(error) ? new NotDoneError(cannotCreate(definition, error) + advice) : error;
  });
  await live.rows(drop);
}

export function cannotCreate({ kind, name }: Definition, { message }: Error): string {
  return printable(`Cannot create the ${kind.toLowerCase()} ${quoteName(name)}: ${message}`);
}
