/**
 * mariadb-dump writes values for generated columns, which MySQL rejects. These rules put DEFAULT in
 * their place, and MySQL computes them again. Pure.
 */
import {
  type Edit,
  matches,
  type Rewrite,
  type Statement,
  type Token,
  tableElements,
  tokenize,
  unquote,
} from '@radondb/mysql/sql';

export interface Column {
  /** In lower case. */
  readonly name: string;
  readonly isGenerated: boolean;
  readonly isInvisible: boolean;
}

const NOT_A_COLUMN = /^(PRIMARY|UNIQUE|KEY|INDEX|FULLTEXT|SPATIAL|CONSTRAINT|FOREIGN|CHECK)$/;

/** Whether an element of a table definition is a column, and not a key or a constraint. */
export function isColumn([first]: readonly Token[]): boolean {
  return first !== undefined && !NOT_A_COLUMN.test(first.key);
}

/** The columns of a CREATE TABLE statement. */
export function columnsOf(statement: Statement): Column[] {
  return tableElements(statement).flatMap(([name, ...rest]) => {
    if (name === undefined || NOT_A_COLUMN.test(name.key)) return [];
    return {
      name: unquote(name, statement.dialect).toLowerCase(),
      isGenerated: rest.some(({ depth }, at) => depth === 1 && matches(rest, at, 'AS', '(')),
      isInvisible: rest.some(({ depth, key }) => depth === 1 && key === 'INVISIBLE'),
    };
  });
}

export function defaultGeneratedValues(insert: Statement, columns: readonly Column[]): Rewrite[] {
  const { sql, dialect } = insert;
  const tokens = tokenize(sql, dialect);
  const named: string[] = [];
  for (let next = tokens.next(); !next.done; next = tokens.next()) {
    const { key, kind, depth } = next.value;
    if (key === 'SELECT' || key === 'SET') return [];
    if (depth === 0 && (key === 'VALUES' || key === 'VALUE')) break;
    if (depth === 1 && kind !== 'symbol') named.push(unquote(next.value, dialect).toLowerCase());
  }
  const generated =
    named.length > 0
      ? named.map((name) => columns.some((it) => it.name === name && it.isGenerated))
      : columns.filter((it) => !it.isInvisible).map((it) => it.isGenerated);
  const edits = generated.includes(true) ? replaceValues(tokens, generated) : [];
  if (edits.length === 0) return [];
  return [{ kind: 'generated', detail: insert.targets[0]?.name ?? '', edits }];
}

function replaceValues(rows: Iterable<Token>, generated: readonly boolean[]): Edit[] {
  const edits: Edit[] = [];
  let position = 0;
  let start = 0;
  for (const token of rows) {
    const { key, depth } = token;
    if (depth === 0 && token.kind === 'word') break;
    const endsValue = (key === ',' && depth === 1) || (key === ')' && depth === 0);
    if (endsValue && generated[position] === true && start < token.start)
      edits.push({ start, end: token.start, text: 'DEFAULT' });
    if (depth === 0) position = 0;
    else if (endsValue) position += 1;
    if (depth === 0 || endsValue) start = token.end;
  }
  return edits;
}
