/** Reads the definitions of views and stored programs, and writes them as SQL in byte strings. */

import { type ByteConnection, showProgram, showView, VIEW_INVALID } from '@radondb/mysql/client';
import { inDependencyOrder, type Named, quoteName, toBytes } from '@radondb/mysql/sql';
import { NotDoneError } from '@radondb/runtime/command';

export interface Definition extends Named {
  readonly kind: string;
  /** Of a trigger. */
  readonly table?: string;
  readonly sql: string;
  /** The CREATE statement alone, and the settings that it needs. */
  readonly program: Awaited<ReturnType<typeof showProgram>>;
  /** A view that refers to something that no longer exists. Its `sql` is commented out. */
  readonly isInvalid?: boolean;
  /** Whether another view selects from this view. */
  readonly hasDependents?: boolean;
}

export interface Schema {
  readonly name: string;
  readonly collation: string;
}

/** A routine, trigger or event, with the session settings that it was created under. */
export async function readProgram(
  connection: ByteConnection,
  schema: Schema,
  [kind = '', name = '', table]: readonly string[],
): Promise<Definition> {
  const qualified = quoteName(schema.name, name);
  const program = await showProgram(connection, { kind, schema: schema.name, name });
  const { create, mode, zone, charset, collation, schemaCollation } = program;
  if (create === '')
    throw new NotDoneError(
      `The application account may not read the definition of the ${kind.toLowerCase()} ${qualified}.`,
    );
  let delimiter = ';;';
  while (create.includes(delimiter)) delimiter += '$';
  // Parameters and variables without a character set take the database's at creation.
  const collate = (to: string | undefined): string =>
    schemaCollation === schema.collation ? '' : `ALTER DATABASE COLLATE ${to};\n`;
  const sql = [
    toBytes(`DROP ${kind} IF EXISTS ${quoteName(name)};\n`),
    collate(schemaCollation),
    `SET sql_mode = '${mode}', time_zone = '${zone}', character_set_client = ${charset}, collation_connection = ${collation};\n`,
    `DELIMITER ${delimiter}\n${create}\n${delimiter}\nDELIMITER ;\nSET NAMES utf8mb4;\n`,
    collate(schema.collation),
  ].join('');
  return { kind, schema: schema.name, name, sql, program, ...(table && { table }) };
}

/** The views, each after those that it selects from. */
export async function readViews(connection: ByteConnection, views: readonly Named[]) {
  const usage = await connection.rows(
    'SELECT VIEW_SCHEMA, VIEW_NAME, TABLE_SCHEMA, TABLE_NAME FROM information_schema.VIEW_TABLE_USAGE',
  );
  const used = new Set(usage.map((row) => quoteName(...row.slice(2))));
  const definitions = new Map<string, Definition>();
  for (const view of views) {
    const name = quoteName(view.schema, view.name);
    definitions.set(name, { ...(await readView(connection, view)), hasDependents: used.has(name) });
  }
  const usageOf = Map.groupBy(usage, (row) => quoteName(...row.slice(0, 2)));
  return inDependencyOrder([...definitions.values()], ({ schema, name }) =>
    (usageOf.get(quoteName(schema, name)) ?? []).flatMap(
      (row) => definitions.get(quoteName(...row.slice(2))) ?? [],
    ),
  );
}

async function readView(connection: ByteConnection, { schema, name }: Named): Promise<Definition> {
  const view = quoteName(name);
  const { create, charset, collation, errno } = await showView(connection, { schema, name });
  const isInvalid = errno === VIEW_INVALID;
  const sql = isInvalid
    ? `-- Invalid view: ${create.replaceAll(/[\r\n]/g, '\n-- ')};\n`
    : `${toBytes(`DROP VIEW IF EXISTS ${view};`)}\nSET sql_mode = '', character_set_client = ${charset}, collation_connection = ${collation};\n${create};\nSET NAMES utf8mb4;\n`;
  const program = { create, charset, collation, mode: '', zone: '+00:00', schemaCollation: '' };
  return { kind: 'VIEW', schema, name, sql, program, isInvalid };
}
