/** Aims a table definition at a temporary table, on which it can be tried. Pure. */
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
 */
export function onTrialTable(statement: Statement): string | null {
  const { sql, verb, tokens, kindAt, targets, isTemporary } = statement;
  const nameAt = targets[0]?.at ?? -1;
  const [keyword, name] = [tokens[kindAt], tokens[nameAt]];
  const elements = tableElements(statement);
  if (keyword === undefined || name === undefined || elements.length === 0) return null;
  if (verb !== 'CREATE' && !(verb === 'ALTER' && elements.every(isSimpleClause))) return null;
  if (tokens.slice(nameAt + 1).some(reachesFurther)) return null;
  const kept = elements.filter((it) => !it.some(({ key }) => /^(FOREIGN|FULLTEXT)$/.test(key)));
  if (kept.length === 0) return verb === 'ALTER' ? '' : null;
  const partitioning = tokens.findIndex(({ key, depth }) => key === 'PARTITION' && depth === 0);
  const commas = new Map(
    tokens.flatMap((it, at) => (it.key === ',' ? [[tokens[at + 1], it]] : [])),
  );
  const gone = new Set([
    ...tokens.slice(kindAt + 1, nameAt),
    ...(partitioning < 0 ? [] : tokens.slice(partitioning)),
    ...elements.filter((it) => !kept.includes(it)).flat(),
    ...elements
      .filter((it) => it === kept[0] || !kept.includes(it))
      .flatMap(([first]) => commas.get(first) ?? []),
  ]);
  const temporary = verb === 'CREATE' && !isTemporary ? [insert(keyword.start, 'TEMPORARY ')] : [];
  return applyEdits(sql, [...temporary, ...remove([...gone]), replace(name, TRIAL_TABLE)]);
}

function isSimpleClause([first]: readonly Token[]): boolean {
  return /^(ADD|MODIFY|DROP|AUTO_INCREMENT)$/.test(first?.key ?? '');
}

/** A query, another table or a second statement. */
function reachesFurther({ key, depth }: Token): boolean {
  if (key === 'VALUES') return depth === 0;
  return /^(SELECT|TABLE|RENAME|;)$/.test(key) || (key === 'LIKE' && depth < 2);
}
