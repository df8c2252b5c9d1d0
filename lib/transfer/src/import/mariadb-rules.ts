/** MariaDB's extensions: those that MySQL can express are rewritten, and the others refused. Pure. */
import {
  closing,
  matches,
  type Rewrite,
  replace,
  type Statement,
  splitAt,
  type Token,
  tableElements,
} from '@radondb/mysql/sql';
import { isColumn } from './generated-columns.ts';

/** Dumps have these values as text, and applications read and write them as text. */
const TEXT_TYPES: ReadonlyMap<string, string> = new Map([
  ['UUID', 'CHAR(36)'],
  ['INET6', 'VARCHAR(45)'],
  ['INET4', 'VARCHAR(15)'],
]);

/** Converts the types of columns, parameters, results and variables. */
export function convertTypes(statement: Statement): Rewrite[] {
  const types = statement.kind === 'TABLE' ? columnTypes(statement) : programTypes(statement);
  return types.flatMap((token): Rewrite[] => {
    const type = TEXT_TYPES.get(token?.key ?? '');
    if (token === undefined || type === undefined) return [];
    const edits = [replace(token, `${type} CHARACTER SET ascii`)];
    return [{ kind: 'dataType', detail: `${token.key} as ${type}`, edits }];
  });
}

function columnTypes(statement: Statement): (Token | undefined)[] {
  const typeAt = (column: readonly Token[], at: number): Token | undefined =>
    isColumn(column) && !/^(SELECT|LIKE|\()$/.test(column[0]?.key ?? '') ? column[at] : undefined;
  return tableElements(statement).map((element) => {
    if (statement.verb === 'CREATE') return typeAt(element, 1);
    const clause = element[0]?.key ?? '';
    const column = element.slice(matches(element, 1, 'COLUMN') ? 2 : 1);
    if (!['ADD', 'MODIFY', 'CHANGE'].includes(clause)) return undefined;
    return typeAt(column, clause === 'CHANGE' ? 2 : 1);
  });
}

function programTypes({ tokens, kind, targets }: Statement): (Token | undefined)[] {
  const variables = tokens.flatMap(({ key }, at) => {
    if (key !== 'DECLARE') return [];
    let name = at + 1;
    while (matches(tokens, name + 1, ',')) name += 2;
    return [tokens[name + 1]];
  });
  if (kind !== 'FUNCTION' && kind !== 'PROCEDURE') return variables;
  const open = (targets[0]?.at ?? 0) + 1;
  const close = closing(tokens, open);
  const parameters = splitAt(tokens.slice(open + 1, close), ',', 1).map((it) => it.at(-1));
  const result = matches(tokens, close + 1, 'RETURNS') ? tokens[close + 2] : undefined;
  return [...parameters, result, ...variables];
}

const SYNONYMS: ReadonlyMap<string, string> = new Map([
  ['IGNORED', 'INVISIBLE'],
  ['PERSISTENT', 'STORED'],
]);

/** The keywords that follow the parentheses of an index or of a generated column. */
export function replaceSynonyms(statement: Statement): Rewrite[] {
  return tableElements(statement).flatMap((element) =>
    element.flatMap((token, at): Rewrite[] => {
      const synonym = SYNONYMS.get(token.key);
      const before = element[at - 1];
      const isOption = before?.key === ')' || before?.kind === 'string' || before?.key === 'BTREE';
      if (synonym === undefined || token.depth !== element[0]?.depth || !isOption) return [];
      const detail = `${token.key} as ${synonym}`;
      return [{ kind: 'keyword', detail, edits: [replace(token, synonym)] }];
    }),
  );
}

const SEQUENCES =
  'MySQL has no sequences. At the source, replace the sequence with an AUTO_INCREMENT column and drop it, then dump again.';
const VERSIONING =
  'MySQL has no system versioning. To load the current rows without their history, run ALTER TABLE ... DROP SYSTEM VERSIONING on a copy of the source, and dump that.';
const PERIODS =
  'MySQL has no application-time periods. Run ALTER TABLE ... DROP PERIOD at the source, then dump again.';
const PACKAGES =
  'MySQL has no packages. Rewrite the package as stored procedures and functions, or dump without --routines.';

/**
 * Why MySQL cannot run the statement, with the remedy.
 *
 * @param hasSequences whether the source has them; elsewhere, NEXTVAL() is a stored function
 */
export function missingFeatures(statement: Statement, hasSequences: boolean): string[] {
  const { tokens, verb, kindAt } = statement;
  if (!['CREATE', 'ALTER', 'DROP', 'DO', 'SELECT'].includes(verb)) return [];
  const has = (...keys: string[]): boolean => tokens.some((_, at) => matches(tokens, at, ...keys));
  const defines = (kind: string): boolean => kindAt > 0 && matches(tokens, kindAt, kind);
  const callsSequence =
    hasSequences &&
    tokens.some(
      ({ key }, at) =>
        /^(NEXT|LAST|SET)VAL$/.test(key) &&
        matches(tokens, at + 1, '(') &&
        !matches(tokens, at - 1, '.'),
    );
  const isVersioned = has('SYSTEM', 'VERSIONING') || has('FOR', 'SYSTEM_TIME');
  const hasPeriod = tableElements(statement).some((it) => it[1]?.key === 'FOR');
  return [
    defines('SEQUENCE') || callsSequence || has('NEXT', 'VALUE', 'FOR') ? SEQUENCES : [],
    isVersioned ? VERSIONING : [],
    statement.kind === 'TABLE' && hasPeriod && !isVersioned ? PERIODS : [],
    defines('PACKAGE') ? PACKAGES : [],
  ].flat();
}
