/** Rewrites a table definition so that the server can check it on a temporary table. Pure. */
import {
  applyEdits,
  insert,
  remove,
  replace,
  type Statement,
  type Token,
  tableElements,
} from '@radondb/mysql/sql';

export const TRIAL_TABLE = '`radondb import trial`';

/**
 * The CREATE TABLE or ALTER TABLE statement without what a temporary table cannot have: foreign
 * keys, FULLTEXT indexes and partitions. Empty if nothing is left, and null if it cannot be tried.
 *
 *     CREATE TABLE shop.t (a TEXT, FULLTEXT (a))
 *     becomes CREATE TEMPORARY TABLE `radondb import trial` (a TEXT)
 */
export function onTrialTable(statement: Statement): string | null {
  const { sql, verb, tokens, kindAt, targets, isTemporary } = statement;
  const nameAt = targets[0]?.at ?? -1;
  const [keyword, name] = [tokens[kindAt], tokens[nameAt]];
  const elements = tableElements(statement);
  if (keyword === undefined || name === undefined || elements.length === 0) return null;
  if (verb !== 'CREATE' && !(verb === 'ALTER' && elements.every(isSimpleClause))) return null;
  if (tokens.slice(nameAt + 1).some(reachesFurther)) return null;
  const kept = elements.filter((it) => !isUnsupported(it));
  if (kept.length === 0) return verb === 'ALTER' ? '' : null;
  const dropped = elements.filter(isUnsupported);
  // The schema and IF NOT EXISTS.
  const namePrefix = tokens.slice(kindAt + 1, nameAt);
  // The first kept element now starts the list, so it loses its comma too.
  const commas = commasBefore([...dropped, ...kept.slice(0, 1)], tokens);
  const gone = new Set([...namePrefix, ...partitionClause(tokens), ...dropped.flat(), ...commas]);
  const temporary = verb === 'CREATE' && !isTemporary ? [insert(keyword.start, 'TEMPORARY ')] : [];
  return applyEdits(sql, [...temporary, ...remove([...gone]), replace(name, TRIAL_TABLE)]);
}

function isUnsupported(element: readonly Token[]): boolean {
  return element.some(({ key }) => key === 'FOREIGN' || key === 'FULLTEXT');
}

/** From PARTITION outside parentheses to the end of the statement. */
function partitionClause(tokens: readonly Token[]): readonly Token[] {
  const start = tokens.findIndex(({ key, depth }) => key === 'PARTITION' && depth === 0);
  return start < 0 ? [] : tokens.slice(start);
}

function commasBefore(elements: readonly Token[][], tokens: readonly Token[]): readonly Token[] {
  const starts = new Set(elements.map(([first]) => first));
  return tokens.filter(({ key }, at) => key === ',' && starts.has(tokens[at + 1]));
}

function isSimpleClause([first]: readonly Token[]): boolean {
  return /^(ADD|MODIFY|DROP|AUTO_INCREMENT)$/.test(first?.key ?? '');
}

/** Detects a query, another table or a second statement. `depth` counts enclosing parentheses. */
function reachesFurther({ key, depth }: Token): boolean {
  // Inside parentheses, VALUES gives the bounds of a partition.
  if (key === 'VALUES') return depth === 0;
  // `LIKE t` and `(LIKE t)` copy a table. Any deeper, LIKE is the operator, as in a CHECK.
  if (key === 'LIKE') return depth < 2;
  return /^(SELECT|TABLE|RENAME|;)$/.test(key);
}
