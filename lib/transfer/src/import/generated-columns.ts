/**
 * mariadb-dump writes values for generated columns, which MySQL rejects. These rules put DEFAULT in
 * their place, and MySQL computes them again. Pure.
 */
import {
  type Dialect,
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
  /** The first keyword of its type. */
  readonly type: string;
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
      type: rest[0]?.key ?? '',
    };
  });
}

/** Whether a CREATE TABLE has a generated column, a functional index or a CHECK constraint. */
export function hasExpressions(create: Statement): boolean {
  return tableElements(create).some((element) =>
    /\b(AS|CHECK) \(|[(,] \(/.test(element.map(({ key }) => key || '?').join(' ')),
  );
}

export function defaultGeneratedValues(insert: Statement, columns: readonly Column[]): Rewrite[] {
  const edits: Edit[] = [];
  let seen = 0;
  for (const { column, start, end } of valuesOf(insert, columns)) {
    if (column?.isGenerated) edits.push({ start, end, text: 'DEFAULT' });
    // Other dumps name only the ordinary columns, so their further rows need not be read.
    else if (edits.length === 0 && ++seen > columns.length) break;
  }
  if (edits.length === 0) return [];
  return [{ kind: 'generated', detail: insert.targets[0]?.name ?? '', edits }];
}

export interface Value {
  readonly column: Column | undefined;
  readonly start: number;
  readonly end: number;
  readonly tokens: readonly Token[];
}

/** The values in the rows of an INSERT. There are none if it has a query or a SET clause. */
export function* valuesOf({ sql, dialect }: Statement, all: readonly Column[]): Generator<Value> {
  const rest = tokenize(sql, dialect);
  const columns = readColumnList(rest, dialect, all);
  if (columns === null) return;
  let [position, start] = [0, 0];
  let tokens: Token[] = [];
  for (const token of rest) {
    const { key, depth } = token;
    if (depth === 0 && token.kind === 'word') return;
    if (depth > 1 || (depth === 1 && key !== ',')) {
      tokens.push(token);
      continue;
    }
    if (tokens.length > 0) yield { column: columns[position], start, end: token.start, tokens };
    [position, start, tokens] = [depth === 0 ? 0 : position + 1, token.end, []];
  }
}

/** Reads up to VALUES. Null if the statement has no such clause. */
function readColumnList(tokens: Iterator<Token>, dialect: Dialect, all: readonly Column[]) {
  const named: (Column | undefined)[] = [];
  for (let next = tokens.next(); !next.done; next = tokens.next()) {
    const { key, kind, depth } = next.value;
    if (key === 'SELECT' || key === 'SET') return null;
    if (depth === 0 && (key === 'VALUES' || key === 'VALUE')) break;
    const name = unquote(next.value, dialect).toLowerCase();
    if (depth === 1 && kind !== 'symbol') named.push(all.find((it) => it.name === name));
  }
  return named.length > 0 ? named : all.filter((it) => !it.isInvisible);
}
