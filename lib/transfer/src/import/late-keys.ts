/**
 * phpMyAdmin creates a table without keys and adds them after the rows. `sql_require_primary_key`
 * refuses such a table, and `sql_generate_invisible_primary_key` gives it a key that is then in the
 * way. The application account can turn off neither. So the table is created with a stand-in key,
 * the one that MySQL would generate, and the statement that adds the real key drops it. Pure.
 */
import {
  closing,
  insert,
  matches,
  type Rewrite,
  type Statement,
  splitAt,
  type Token,
  tableElements,
  unquote,
} from '@radondb/mysql/sql';
import type { DumpedTable } from './dumped-tables.ts';
import { isColumn } from './generated-columns.ts';

/** What the server does with a new table that has no primary key. */
export type KeyPolicy = 'allow' | 'generate' | 'require';

/** MySQL's own name, unless the source table had such a key too. */
const STAND_INS = ['my_row_id', 'radondb_row_id'];

/** For CREATE TABLE. */
export function addStandInKey(create: Statement, table: DumpedTable, policy: KeyPolicy): Rewrite[] {
  const { tokens, targets } = create;
  const open = tokens[(targets[0]?.at ?? 0) + 1];
  const isCopy = tokens.some(({ key, depth }) => key === 'SELECT' || (key === 'LIKE' && depth < 2));
  if (policy === 'allow' || open?.key !== '(' || isCopy) return [];
  const columns = tableElements(create).filter(isColumn);
  const names = (it: Token[][]): Set<string> => new Set(it.map(([name]) => nameOf(name, create)));
  const notNull = names(columns.filter((it) => hasClause(it, 'NOT', 'NULL')));
  // A key must include the partitioning columns, and would make them NOT NULL.
  const partitioning = partitioningColumns(create, names(columns));
  const cannotHaveOne =
    columns.some((it) => hasClause(it, 'AUTO_INCREMENT') || hasClause(it, 'SERIAL')) ||
    partitioning.some((name) => !notNull.has(nameOf(name, create)));
  const column = STAND_INS.find((name) => !names(columns).has(name));
  if (column === undefined || cannotHaveOne || definesKey(create, notNull, policy)) return [];
  table.standIn = { column, notNull };
  const key = [column, ...partitioning.map(({ text }) => text)].join(', ');
  const text = `${column} BIGINT UNSIGNED NOT NULL AUTO_INCREMENT INVISIBLE, PRIMARY KEY (${key}), `;
  return [{ kind: 'standInKey', detail: table.object.name, edits: [insert(open.end, text)] }];
}

/** For ALTER TABLE. */
export function dropStandInKey(alter: Statement, table: DumpedTable, policy: KeyPolicy): Rewrite[] {
  const name = alter.tokens[alter.targets[0]?.at ?? 0];
  const { standIn } = table;
  if (standIn === null || name === undefined) return [];
  if (!definesKey(alter, standIn.notNull, policy)) return [];
  table.standIn = null;
  // A script that was written for such a server drops the generated key itself.
  if (tableElements(alter).some((clause) => matches(clause, 0, 'DROP', 'PRIMARY'))) return [];
  const edits = [insert(name.end, ` DROP PRIMARY KEY, DROP COLUMN ${standIn.column},`)];
  return [{ kind: 'lateKey', detail: table.object.name, edits }];
}

/** `sql_require_primary_key` is also content with a unique key on whole NOT NULL columns. */
function definesKey(
  statement: Statement,
  notNull: ReadonlySet<string>,
  policy: KeyPolicy,
): boolean {
  return tableElements(statement).some((element) => {
    if (matches(element, 0, 'DROP')) return false;
    if (hasClause(element, 'PRIMARY', 'KEY')) return true;
    const isUnique = hasClause(element, 'UNIQUE');
    const isInline = statement.verb === 'CREATE' && isColumn(element);
    // In a column definition, KEY alone means PRIMARY KEY.
    if (isInline && !isUnique) return hasClause(element, 'KEY');
    if (!isUnique || policy !== 'require') return false;
    if (isInline) return notNull.has(nameOf(element[0], statement));
    const open = element.findIndex(({ key }) => key === '(');
    const list = element.slice(open + 1, closing(element, open));
    return splitAt(list, ',', list[0]?.depth ?? 0).every(
      ([name, next]) => next?.key !== '(' && notNull.has(nameOf(name, statement)),
    );
  });
}

function partitioningColumns(create: Statement, columns: ReadonlySet<string>): Token[] {
  const { tokens } = create;
  const from = tokens.findIndex(
    (it, at) => it.depth === 0 && matches(tokens, at, 'PARTITION', 'BY'),
  );
  const found = new Map<string, Token>();
  for (const [at, token] of tokens.entries()) {
    if (from < 0 || at <= from || token.depth === 0) continue;
    if (token.key === 'PARTITION') break;
    const name = nameOf(token, create);
    if (columns.has(name) && !matches(tokens, at + 1, '(')) found.set(name, token);
  }
  return [...found.values()];
}

function hasClause(element: readonly Token[], ...keys: string[]): boolean {
  return element.some((it, at) => it.depth === element[0]?.depth && matches(element, at, ...keys));
}

function nameOf(token: Token | undefined, { dialect }: Statement): string {
  return token === undefined ? '' : unquote(token, dialect).toLowerCase();
}
