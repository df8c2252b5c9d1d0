/**
 * Reads an index in short statements that return no row. The position is kept in user variables, so
 * that no value reaches the agent or the text of a statement.
 */
import type { HotTable } from '@radondb/api/agent-protocol';
import { only, type Session } from '@radondb/mysql/client';
import { quoteName, textLiteral } from '@radondb/mysql/sql';

/** The longest time for which a statement holds its metadata lock. The server enforces it. */
const STATEMENT_MS = 200;
/** InnoDB's name for the rows of a table without a primary key. */
const HIDDEN_KEY = 'GEN_CLUST_INDEX';
/** For an index without statistics. */
const ROWS_PER_PAGE = 100;
const PARTITION = /^(.+)#p#(?:.+#sp#)?(.+)$/su;

interface KeyPart {
  readonly column: string;
  readonly type: string;
  readonly isDescending: boolean;
}

export interface IndexSource {
  /** The FROM clause. */
  readonly from: string;
  /** The leading columns that a scan can resume from. Without any, each step starts again. */
  readonly parts: readonly KeyPart[];
  readonly rowsPerPage: number;
}

/** The chosen indexes that can be scanned. Empty if the table no longer exists. */
export async function readSources(session: Session, hot: HotTable): Promise<IndexSource[]> {
  const read = async (view: string, columns: string, table: string, rest = '') =>
    await session.rows(
      `SELECT ${columns} FROM information_schema.${view} WHERE TABLE_SCHEMA = ${textLiteral(hot.schema)} AND TABLE_NAME = ${textLiteral(table)} ${rest}`,
    );
  const [, table = hot.name, partition] = (hot.isPartition && PARTITION.exec(hot.name)) || [];
  const columns = await read('COLUMNS', 'COLUMN_NAME AS name, COLUMN_TYPE AS type', table);
  if (columns.length === 0) return [];
  const types = new Map(columns.map((row) => [row['name'], String(row['type'])]));
  const keys = await read(
    'STATISTICS',
    "INDEX_NAME AS name, COLUMN_NAME AS col, COLLATION AS dir, SUB_PART AS prefix, NON_UNIQUE AS repeats, INDEX_TYPE = 'BTREE' AND IFNULL(EXPRESSION, '') NOT LIKE 'cast(% array)' AS scans",
    table,
    'ORDER BY SEQ_IN_INDEX',
  );
  const densities = await session.rows(
    `SELECT index_name AS name, MAX(IF(stat_name LIKE 'n_diff%', stat_value, 0)) / MAX(IF(stat_name = 'n_leaf_pages', stat_value, 1)) AS density
      FROM mysql.innodb_index_stats WHERE database_name = ${textLiteral(hot.schema)} AND table_name = ${textLiteral(hot.name)} GROUP BY 1`,
  );
  const from = `${quoteName(hot.schema, table)}${partition ? ` PARTITION (${quoteName(partition)})` : ''}`;
  return hot.indexes.flatMap((index) => {
    const density = densities.find((row) => row['name'] === index)?.['density'];
    const rowsPerPage = Number(density) || ROWS_PER_PAGE;
    if (index === HIDDEN_KEY) return [{ from: `${from} USE INDEX ()`, parts: [], rowsPerPage }];
    const own = keys.filter((row) => row['name'] === index);
    if (own.length === 0 || own.some((row) => !row['scans'])) return [];
    // InnoDB appends the primary key to every other index.
    const appended = keys.filter(
      (row) =>
        own[0]?.['repeats'] &&
        row['name'] === 'PRIMARY' &&
        own.every((it) => it['col'] !== row['col']),
    );
    const parts: KeyPart[] = [];
    for (const { col, dir, prefix } of [...own, ...appended]) {
      const type = types.get(col);
      if (type === undefined || prefix !== null || type.startsWith('set(')) break;
      parts.push({ column: quoteName(col), type, isDescending: dir === 'D' });
    }
    return [{ from: `${from} FORCE INDEX (${quoteName(index)})`, parts, rowsPerPage }];
  });
}

/** All steps must use the same connection, and cursors that take turns need different names. */
export class IndexCursor {
  readonly #source: IndexSource;
  readonly #variables: readonly string[];
  #hasPosition = false;
  /** The rows already read that have the same key as the position. */
  #ties = 0;

  constructor(source: IndexSource, name: string) {
    this.#source = source;
    this.#variables = source.parts.map((_, i) => `@${name}${i}`);
  }

  /** @returns false at the end of the index */
  async advance(session: Session, rows: number): Promise<boolean> {
    const { from, parts } = this.#source;
    const variables = this.#variables;
    const values = parts.map(({ column, type }) =>
      /^(enum|bit)\(/u.test(type) ? `CAST(${column} AS UNSIGNED)` : column,
    );
    const where = this.#hasPosition ? `WHERE ${fromPosition(parts, variables)}` : '';
    const { affectedRows } = await session.execute(
      `SELECT /*+ MAX_EXECUTION_TIME(${STATEMENT_MS}) */ ${['1', ...values].join(', ')} FROM ${from} ${where}
        LIMIT 1 OFFSET ${this.#ties + rows} INTO ${['@found', ...variables.map((it) => `${it}_next`)].join(', ')}`,
    );
    if (affectedRows === 0) return false;
    const hasMoved = parts.length > 0 && (await this.#move(session));
    this.#ties = hasMoved ? 0 : this.#ties + rows;
    return true;
  }

  async #move(session: Session): Promise<boolean> {
    const variables = this.#variables;
    if (this.#hasPosition) {
      const same = variables.map((it) => `${it} <=> ${it}_next`).join(' AND ');
      if (only(await session.rows(`SELECT ${same} AS same`), 'compare keys')['same']) return false;
    }
    await session.execute(`SET ${variables.map((it) => `${it} = ${it}_next`).join(', ')}`);
    this.#hasPosition = true;
    return true;
  }
}

/** The rows at or after a position, in the form that the range optimizer understands. */
function fromPosition(parts: readonly KeyPart[], variables: readonly string[]): string {
  const equal = parts.map(({ column }, i) => `${column} <=> ${variables[i]}`);
  const later = parts.map((part, i) => [...equal.slice(0, i), after(part, variables[i] ?? '')]);
  return [...later, equal].map((terms) => `(${terms.join(' AND ')})`).join(' OR ');
}

/** NULL comes first in an ascending key, and last in a descending one. */
function after({ column, type, isDescending }: KeyPart, variable: string): string {
  const operator = isDescending ? '<' : '>';
  // An ENUM has no range access by inequality, so the later values are listed.
  const ordinals = type.startsWith('enum(') ? type.split("','").map((_, n) => n + 1) : null;
  const later = ordinals
    ? `${column} IN (${ordinals.map((n) => `IF(${n} ${operator} ${variable}, ${n}, NULL)`).join(', ')})`
    : `${column} ${operator} ${variable}`;
  const nulls = isDescending
    ? `${variable} IS NOT NULL AND ${column} IS NULL`
    : `${variable} IS NULL AND ${column} IS NOT NULL`;
  return `(${later} OR (${nulls}))`;
}
