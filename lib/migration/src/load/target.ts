/** Creates the source's definitions on the target. Nothing is written to its binlog. */
import type { AccountName } from '@radondb/mysql/accounts';
import {
  ByteConnection,
  quote,
  quoteAccount,
  type ServerLogin,
  SqlError,
} from '@radondb/mysql/client';
import { displayName, executedGtids, withUnsignedMode } from '@radondb/mysql/rows';
import { type Named, quoteName, withoutObsoleteModes } from '@radondb/mysql/sql';
import { CopyError } from './copy-error.ts';
import type { Program, SourceSchema, SourceTable, View } from './source-schema.ts';
import { createProgram, createTable } from './target-statements.ts';

/** Not strict, so that zero and invalid dates load; 0 stays 0 in an AUTO_INCREMENT column. */
const LOAD_SETTINGS = `SET NAMES utf8mb4, sql_log_bin = 0, transaction_read_only = 0,
  sql_mode = ${withUnsignedMode('NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES')}, time_zone = '+00:00',
  foreign_key_checks = 0, innodb_strict_mode = 0, explicit_defaults_for_timestamp = 1,
  sql_require_primary_key = 0, sql_generate_invisible_primary_key = 0,
  restrict_fk_on_non_standard_key = 0, long_query_time = 3600`;
const STAND_IN = 'stands in for a definer during the copy';

/**
 * Waits until the session with this number of an earlier attempt has ended: the server may still
 * be running its last statement.
 */
export async function openLoader(login: ServerLogin, number: number, signal: AbortSignal) {
  const connection = await ByteConnection.open(login, signal);
  await connection.run(LOAD_SETTINGS);
  // Without gap locks, threads that delete rows rarely wait for each other.
  await connection.run('SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED');
  await connection.run(`DO GET_LOCK('radondb copy ${number}', -1)`);
  return connection;
}

/** A server with transactions is never overwritten. */
export async function assertNoTransactions(target: ByteConnection): Promise<void> {
  const gtids = await executedGtids(target);
  if (gtids !== '')
    throw new CopyError(
      'TARGET_NOT_EMPTY',
      `Cannot copy into a server that has executed transactions (${gtids}).`,
    );
}

export async function createTableOn(target: ByteConnection, table: SourceTable, series: number) {
  await target.rows(`USE ${quoteName(table.schema)}`);
  await target.run(createTable(table.create, series)).catch(failure('table', table));
}

export async function createPrograms(
  target: ByteConnection,
  { databases, series }: SourceSchema,
  programs: readonly Program[],
): Promise<void> {
  for (const program of programs) {
    const { schema, schemaCollation, mode, zone } = program;
    const collate = async (to = ''): Promise<void> => {
      if (schemaCollation !== databases.get(schema))
        await target.rows(`ALTER DATABASE ${quoteName(schema)} COLLATE ${quote(to)}`);
    };
    // Parameters and variables without a character set take the database's at creation.
    await collate(schemaCollation);
    const settings = `sql_mode = ${quote(withoutObsoleteModes(mode))}, time_zone = ${quote(zone)}`;
    const create = createProgram(program, series);
    await createAs(target, { ...program, create }, settings).catch(failure(program.kind, program));
    await collate(databases.get(schema));
  }
}

/**
 * MySQL 5.7 does not say which views a view uses, so those that fail are tried again until no more
 * succeed. A view that also fails on the source is left out.
 */
export async function createViews(target: ByteConnection, views: readonly View[]): Promise<void> {
  const failed = new Map<View, unknown>();
  for (const view of views)
    await createAs(target, view, `sql_mode = ${withUnsignedMode('')}`).catch(
      (error) => void failed.set(view, error),
    );
  if (failed.size < views.length) return await createViews(target, [...failed.keys()]);
  for (const [view, error] of failed) if (view.errno === null) failure('view', view)(error);
}

/** A view on another view can be created only while the definer of that view exists. */
export async function withDefiners(
  target: ByteConnection,
  definers: readonly AccountName[],
  work: () => Promise<void>,
): Promise<void> {
  // An interrupted attempt may have left some.
  await dropStandIns(target);
  const existing = (await target.rows('SELECT User, Host FROM mysql.user')).map(String);
  const missing = definers
    .filter(({ user, host }) => !existing.includes(String([user, host])))
    .map(({ user, host }) => quoteAccount(user, host));
  for (const account of missing) {
    const unusable = `IDENTIFIED BY ${quote(`${crypto.randomUUID()}Aa`)} ACCOUNT LOCK COMMENT '${STAND_IN}'`;
    await target.rows(`CREATE USER ${account} ${unusable}`);
    await target.rows(`GRANT SELECT, EXECUTE ON *.* TO ${account}`);
  }
  await work();
  await dropStandIns(target);
}

async function dropStandIns(target: ByteConnection): Promise<void> {
  for (const [user = '', host = ''] of await target.rows(
    `SELECT User, Host FROM mysql.user WHERE User_attributes->>'$.metadata.comment' = '${STAND_IN}'`,
  ))
    await target.rows(`DROP USER ${quoteAccount(user, host)}`);
}

/** Runs a statement in the schema and the character set that it was first run in. */
async function createAs(target: ByteConnection, object: Program | View, settings: string) {
  const { schema, charset, collation, create } = object;
  await target.rows(`USE ${quoteName(schema)}`);
  try {
    await target.run(
      `SET ${settings}, character_set_client = ${quote(charset)}, collation_connection = ${quote(collation)}`,
    );
    await target.run(create);
  } finally {
    // In a character set such as ucs2, the values of the other settings would be misread.
    await target.run('SET NAMES utf8mb4');
    await target.run(LOAD_SETTINGS);
  }
}

function failure(kind: string, object: Named): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof SqlError) || error.errno === null) throw error;
    throw new CopyError(
      'COPY_FAILED',
      `Cannot create the ${kind.toLowerCase()} ${displayName(object)} on the target: ${error.message}. Change or drop it on the source.`,
    );
  };
}
