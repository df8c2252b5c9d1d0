/** What `--table`, `--database`, `--as` and `--overwrite` ask for. Pure. */
import { isSystemSchema, quoteName } from '@radondb/mysql/sql';
import { UsageError } from '@radondb/runtime/command';
import { parseName } from '../dump/selection.ts';
import { HOLDING, isTransient, STAGING } from './staging.ts';

export const NAME_LENGTH = 64;

export interface Wanted {
  readonly schema: string;
  /** Null for the whole schema. */
  readonly tables: readonly string[] | null;
  readonly toSchema: string;
  /** The new name of the only table. */
  readonly toTable: string | null;
  readonly overwrite: boolean;
}

interface Options {
  readonly table?: readonly string[];
  readonly database?: string;
  readonly as?: string;
  readonly suffix?: string;
  readonly overwrite?: boolean;
}

/** One for each database. Only with `--suffix` can there be several. @throws UsageError */
export function wantedByDatabase(options: Options): Wanted[] {
  const { table, suffix } = options;
  if (suffix === undefined) return [wantedOf(options) ?? []].flat();
  if (table === undefined) throw new UsageError('--suffix requires --table');
  if (suffix === '') throw new UsageError('--suffix must not be empty');
  return [...new Set(table.map((it) => parseName(it)[0]))]
    .map((schema) => table.filter((it) => parseName(it)[0] === schema))
    .flatMap((names) => wantedOf({ ...options, table: names }) ?? [])
    .map((it) => ({ ...it, toSchema: schemaName(it.schema + suffix) }));
}

/** Null without `--table` and `--database`. @throws UsageError */
export function wantedOf({ table, database, as, overwrite = false }: Options): Wanted | null {
  if (database !== undefined) {
    const [schema, toSchema] = [schemaName(database), schemaName(as ?? database)];
    return { schema, tables: null, toSchema, toTable: null, overwrite };
  }
  if (table === undefined) {
    if (as === undefined && !overwrite) return null;
    throw new UsageError('--as and --overwrite require --table or --database');
  }
  const names = table.map(parseName);
  const schema = schemaName(names[0]?.[0] ?? '');
  const tables = names.map(([own, name]) => {
    if (name === undefined)
      throw new UsageError('--table must be DB.TABLE. For a whole database, use --database');
    if (own !== schema)
      throw new UsageError('All tables must be in the same database, unless you pass --suffix');
    return checked(name);
  });
  if (as === undefined) return { schema, tables, toSchema: schema, toTable: null, overwrite };
  if (tables.length > 1)
    throw new UsageError('--as requires a single --table. For several, use --suffix');
  const [first, second] = parseName(as);
  const toSchema = second === undefined ? schema : schemaName(first);
  return { schema, tables, toSchema, toTable: checked(second ?? first), overwrite };
}

/** Under another name, the data is a copy that must not act on the tables in use. */
export function isCopy({ schema, tables, toSchema, toTable }: Wanted): boolean {
  return toSchema !== schema || (toTable !== null && toTable !== tables?.[0]);
}

/** The names as a server with `lower_case_table_names=1` stores them. */
export function inLowerCase({ schema, tables, toSchema, toTable, overwrite }: Wanted): Wanted {
  return {
    schema: schema.toLowerCase(),
    tables: tables?.map((name) => name.toLowerCase()) ?? null,
    toSchema: toSchema.toLowerCase(),
    toTable: toTable?.toLowerCase() ?? null,
    overwrite,
  };
}

function schemaName(name: string): string {
  if (isSystemSchema(name) || [STAGING, HOLDING].includes(name.toLowerCase()))
    throw new UsageError(`The database ${quoteName(name)} is reserved and cannot be restored`);
  return checked(name);
}

function checked(name: string): string {
  if (isTransient({ name: name.toLowerCase() }))
    throw new UsageError(`The name ${quoteName(name)} is reserved`);
  if (name !== '' && name.length <= NAME_LENGTH && !/ $|[\u{10000}-\u{10ffff}]/u.test(name))
    return name;
  throw new UsageError(
    `${quoteName(name)} is not a valid name: MySQL allows 1 to ${NAME_LENGTH} characters, without a trailing space or characters such as emoji`,
  );
}
