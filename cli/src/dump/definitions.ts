/** Reads the definitions of views and stored programs, and writes them as SQL in byte strings. */
import { NotDoneError } from '../exit-codes.ts';
import { type ByteConnection, SqlError } from '../transfer/connection.ts';
import { quoteName, textLiteral, toBytes } from '../transfer/names.ts';
import { inDependencyOrder } from './selection.ts';

export interface Named {
  readonly schema: string;
  readonly name: string;
}

export interface Definition extends Named {
  readonly kind: string;
  readonly sql: string;
  /** A view that refers to something that no longer exists. Its `sql` is commented out. */
  readonly isInvalid?: boolean;
}

export interface Schema {
  readonly name: string;
  readonly collation: string;
}

const VIEW_INVALID = 1356;

/** Routines and events, as [kind, name]. */
export async function listPrograms(connection: ByteConnection, schema: string) {
  const name = textLiteral(schema);
  return [
    ...(await connection.rows(
      `SELECT ROUTINE_TYPE, ROUTINE_NAME FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA = ${name} ORDER BY 1, 2`,
    )),
    ...(await connection.rows(
      `SELECT 'EVENT', EVENT_NAME FROM information_schema.EVENTS WHERE EVENT_SCHEMA = ${name} ORDER BY 2`,
    )),
  ];
}

/** Triggers in the order in which they fire, as [kind, name, table]. */
export async function listTriggers(connection: ByteConnection, schema: string) {
  return await connection.rows(
    `SELECT 'TRIGGER', TRIGGER_NAME, EVENT_OBJECT_TABLE FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA = ${textLiteral(schema)} ORDER BY 3, EVENT_MANIPULATION, ACTION_TIMING, ACTION_ORDER`,
  );
}

/** A routine, trigger or event, with the session settings that it was created under. */
export async function readProgram(
  connection: ByteConnection,
  schema: Schema,
  [kind = '', name = '']: readonly string[],
): Promise<Definition> {
  const qualified = quoteName(schema.name, name);
  const [[, mode, ...rest] = []] = await connection.rows(
    `SHOW CREATE ${kind} ${qualified}`,
    'latin1',
  );
  const zone = kind === 'EVENT' ? rest.shift() : '+00:00';
  const [create = '', charset, collation, schemaCollation] = rest;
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
  return { kind, schema: schema.name, name, sql };
}

/** The views, each after those that it selects from. */
export async function readViews(connection: ByteConnection, views: readonly Named[]) {
  const definitions = new Map<string, Definition>();
  for (const view of views)
    definitions.set(quoteName(view.schema, view.name), await readView(connection, view));
  const usage = await connection.rows(
    'SELECT VIEW_SCHEMA, VIEW_NAME, TABLE_SCHEMA, TABLE_NAME FROM information_schema.VIEW_TABLE_USAGE',
  );

  return inDependencyOrder([...definitions.values()], ({ schema, name }) =>
    usage
      .filter((row) => row[0] === schema && row[1] === name)
      .flatMap((row) => definitions.get(quoteName(...row.slice(2))) ?? []),
  );
}

async function readView(connection: ByteConnection, { schema, name }: Named): Promise<Definition> {
  // The server omits the current schema from names, which lets the dump load under another name.
  await connection.rows(`USE ${quoteName(schema)}`);
  const view = quoteName(name);
  const [[, create, charset, collation] = []] = await connection.rows(
    `SHOW CREATE VIEW ${view}`,
    'latin1',
  );
  const isInvalid = await connection.rows(`SELECT 1 FROM ${view} LIMIT 0`).then(
    () => false,
    (error: unknown) => {
      if (error instanceof SqlError && error.errno !== null) return error.errno === VIEW_INVALID;
      throw error;
    },
  );
  const sql = isInvalid
    ? `-- Invalid view: ${create?.replaceAll(/[\r\n]/g, '\n-- ')};\n`
    : `${toBytes(`DROP VIEW IF EXISTS ${view};`)}\nSET sql_mode = '', character_set_client = ${charset}, collation_connection = ${collation};\n${create};\nSET NAMES utf8mb4;\n`;
  return { kind: 'VIEW', schema, name, sql, isInvalid };
}
