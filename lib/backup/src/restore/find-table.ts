/** Decides whether a statement in the binlog changes a table. Pure. */
import { ACCEPTED_SQL, matches, type Token, toBytes, tokenize, unquote } from '@radondb/mysql/sql';

export interface TableName {
  readonly schema: string;
  readonly name: string;
}

/** The session's SQL mode is not known, and a string cannot stand where a table does. */
const DIALECT = { ...ACCEPTED_SQL, ansiQuotes: true };
/** Any name in these may be a table. DML has a text only with binlog_format=STATEMENT. */
const LISTING = ['RENAME', 'TRUNCATE', 'INSERT', 'REPLACE', 'UPDATE', 'DELETE', 'LOAD'];

/** Case is ignored, because the server may have lower_case_table_names. */
export function isSameTable(wanted: TableName, schema: string, name: string): boolean {
  return isSame(wanted.name, name) && isSame(wanted.schema, schema);
}

function isSame(a: string, b: string): boolean {
  return a.toLowerCase() === b.toLowerCase();
}

/**
 * @param schema the default schema of the session
 * @returns the statement's first word, such as `ALTER`; null if it does not change the table
 */
export function kindOfChange(text: string, schema: string, wanted: TableName): string | null {
  const tokens = [...tokenize(toBytes(text), DIALECT)];
  const [verb = '', object = ''] = tokens.map(({ key }) => key);
  const nameAt = (at: number): string => {
    const token = tokens[at];
    return token?.kind === 'word' || token?.kind === 'name' ? unquote(token, DIALECT) : '';
  };
  const isTableAt = (at: number): boolean =>
    matches(tokens, at + 1, '.')
      ? isSameTable(wanted, nameAt(at), nameAt(at + 2))
      : !matches(tokens, at - 1, '.') && isSameTable(wanted, schema, nameAt(at));
  if (verb === 'DROP' && (object === 'DATABASE' || object === 'SCHEMA'))
    return isSame(wanted.schema, nameAt(afterCondition(tokens, 2))) ? verb : null;
  return placesOfTables(tokens).some(isTableAt) ? verb : null;
}

/** The tables, or the database, whose rows a DROP, TRUNCATE or ALTER statement can have destroyed. */
export function objectsOf(text: string, schema: string): { schema: string; name?: string }[] {
  const tokens = [...tokenize(toBytes(text), DIALECT)];
  const head = tokens
    .slice(0, 2)
    .map(({ key }) => key)
    .join(' ');
  const nameAt = (at: number): string => {
    const token = tokens[at];
    return token === undefined ? '' : unquote(token, DIALECT);
  };
  if (/^DROP (DATABASE|SCHEMA)$/.test(head)) return [{ schema: nameAt(afterCondition(tokens, 2)) }];
  if (!/^(TRUNCATE |(DROP|ALTER) TABLE$)/.test(head)) return [];
  const first = afterCondition(tokens, head.endsWith(' TABLE') ? 2 : 1);
  const others =
    head === 'DROP TABLE' ? [...tokens.keys()].filter((at) => matches(tokens, at - 1, ',')) : [];
  return [first, ...others].map((at) =>
    matches(tokens, at + 1, '.')
      ? { schema: nameAt(at), name: nameAt(at + 2) }
      : { schema, name: nameAt(at) },
  );
}

function placesOfTables(tokens: readonly Token[]): readonly number[] {
  const keys = tokens.map(({ key }) => key);
  const [verb = '', object = ''] = keys;
  const after = (key: string): number[] => keys.flatMap((it, at) => (it === key ? [at + 1] : []));
  if (object === 'USER') return [];
  if (LISTING.includes(verb) || (verb === 'DROP' && object.startsWith('TABLE')))
    return [...keys.keys()].slice(1);
  if (verb === 'CREATE' && object === 'TABLE') return [afterCondition(tokens, 2)];
  if (verb === 'ALTER' && object === 'TABLE') {
    const renamed = after('RENAME').map((at) => (/^(TO|AS)$/.test(keys[at] ?? '') ? at + 1 : at));
    return [...after('TABLE'), ...renamed];
  }
  const isIndex = (verb === 'CREATE' || verb === 'DROP') && keys.slice(1, 3).includes('INDEX');
  return isIndex ? after('ON').slice(0, 1) : [];
}

function afterCondition(tokens: readonly Token[], at: number): number {
  if (matches(tokens, at, 'IF', 'NOT', 'EXISTS')) return at + 3;
  return matches(tokens, at, 'IF', 'EXISTS') ? at + 2 : at;
}
