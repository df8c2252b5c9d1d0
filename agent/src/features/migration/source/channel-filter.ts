/** Which of the source's transactions the lead applies. Pure. */
import { OPERATOR_SCHEMA } from '@radondb/api/v1';
import { quote } from '@radondb/mysql/client';
import {
  ACCEPTED_SQL,
  isSelected,
  quoteName,
  readStatement,
  type SchemaSelection,
  type Statement,
  toBytes,
} from '@radondb/mysql/sql';

/**
 * M3: a replicated GRANT SUPER would pass the fence, and a native password would stop the applier.
 * The filter keeps the GTIDs of what it drops. It is lost when mysqld restarts, and it ends with
 * RESET REPLICA ALL, which a global filter would survive.
 *
 * MySQL rewrites the schema before it filters, but not in qualified DDL. Such DDL must therefore
 * pass the filter, and fail for lack of privileges, or it would be lost without an error.
 */
export function filterStatement(selection: SchemaSelection = {}): string {
  const { include, exclude = [], renameRadondbTo: name } = selection;
  const tablesOf = (schemas: readonly string[]): string =>
    [...new Set(schemas)].map((it) => quote(`${it.replaceAll(/[\\%_]/gu, '\\$&')}.%`)).join(', ');
  const renamed = name === undefined ? [] : [OPERATOR_SCHEMA, name];
  const ignored = ['mysql', 'sys', OPERATOR_SCHEMA, ...exclude].filter(
    (it) => !renamed.includes(it),
  );
  const rules = [
    // With only this rule, a statement that names schemas on both sides is applied, and fails.
    include === undefined
      ? `REPLICATE_WILD_IGNORE_TABLE=(${tablesOf(ignored)})`
      : `REPLICATE_WILD_DO_TABLE=(${tablesOf([...include, ...renamed])})`,
    ...(name === undefined
      ? []
      : [`REPLICATE_REWRITE_DB=((${renamed.map((it) => quoteName(it)).join(', ')}))`]),
  ];
  return `CHANGE REPLICATION FILTER ${rules.join(', ')} FOR CHANNEL ''`;
}

const DENIED = [1044, 1045, 1142, 1143, 1227, 1370, 1410, 3879];
/** An unknown database, routine or event. */
const UNKNOWN = [1049, 1305, 1539];
/** The server cuts the message off at 1,024 bytes. */
const FAILED_STATEMENT =
  /^(?:Worker \d+ failed executing transaction '[^']*' at source log [^;]*; )?Error '.*?' on query\. Default database: '(.*?)'\. Query: '(.*?)'?$/su;

/**
 * MySQL's table filters do not cover routines and events, and come after the privilege check.
 *
 * @returns `filtered` if the failed statement concerns nothing that is migrated, `not-renamed` if it
 * names the renamed schema by its old name, and null for any other failure
 */
export function classifyApplierFailure(
  { errno, message }: { readonly errno: number; readonly message: string },
  selection: SchemaSelection,
): 'filtered' | 'not-renamed' | null {
  const [, current = '', sql] = FAILED_STATEMENT.exec(message) ?? [];
  if (sql === undefined || ![...DENIED, ...UNKNOWN].includes(errno)) return null;
  const statement = readStatement(toBytes(sql), ACCEPTED_SQL);
  const { verb, kind, targets, isTemporary } = statement;
  const schemas = targets.map((it) => (kind === 'DATABASE' ? it.name : (it.schema ?? current)));
  // The filter has passed a statement on tables because one of them is migrated, and it can move rows.
  const hasNoRows = kind !== 'TABLE' || isTemporary;
  const isDefinition =
    ['CREATE', 'ALTER', 'DROP'].includes(verb) && hasNoRows && schemas.length > 0;
  if (isDefinition && schemas.every((it) => it !== '' && !isSelected(it, selection)))
    return 'filtered';
  if (changesNoData(statement)) return 'filtered';
  return selection.renameRadondbTo !== undefined && DENIED.includes(errno) ? 'not-renamed' : null;
}

/** Accounts are imported at the cutover. A renamed schema that is created again already exists. */
function changesNoData({ tokens }: Statement): boolean {
  const head = tokens.slice(0, 6).map(({ key, text }) => key || text.toUpperCase());
  return /^((GRANT|REVOKE|ANALYZE|OPTIMIZE|FLUSH|(CREATE|ALTER|DROP|RENAME) (USER|ROLE)) |CREATE (DATABASE|SCHEMA) IF NOT EXISTS `?RADONDB`?$)/u.test(
    head.join(' '),
  );
}
