/** Queries that aggregate rows of 1 kB in memory. A join multiplies the rows of a small table. */
export const WIDE_TABLE = [
  'CREATE TABLE wide (id INT PRIMARY KEY, pad VARCHAR(1000))',
  `INSERT INTO wide WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1000)
    SELECT i + 1000 * k, REPEAT('x', 1000) FROM n, (VALUES ROW(0), ROW(1), ROW(2), ROW(3)) t (k)`,
];

/** No log or event may contain it. */
export const LITERAL = 'confidential';

const from = (rows: number): string =>
  `FROM wide a, wide b WHERE a.id <= 1000 AND b.id <= ${rows / 1_000} AND a.pad <> '${LITERAL}'`;

export const jsonAggregate = (rows: number, value = 'a.pad'): string =>
  `SELECT LENGTH(JSON_ARRAYAGG(JSON_OBJECT('id', a.id, 'pad', ${value}))) ${from(rows)}`;

export const groupConcat = (rows: number): string =>
  `SELECT /*+ SET_VAR(group_concat_max_len = 4294967295) */ LENGTH(GROUP_CONCAT(a.pad)) ${from(rows)}`;

/** `ok`, `closed`, or the server's error. */
export async function outcomeOf(query: Promise<unknown>): Promise<string> {
  return await query.then(
    () => 'ok',
    (error) => (error.fatal ? 'closed' : error.message),
  );
}
