/** Statements whose foreign key actions change other tables, for both foreign key modes of 9.7. */

const refers = (parent: string, action: string): string =>
  `(id INT PRIMARY KEY, p INT, FOREIGN KEY (p) REFERENCES ${parent} (id) ON DELETE ${action} ON UPDATE ${action})`;

const TABLES = {
  customer: '(id INT PRIMARY KEY, p INT)',
  purchase: refers('customer', 'CASCADE'),
  item: refers('purchase', 'CASCADE'),
  note: refers('customer', 'SET NULL'),
};
const NAMES = Object.keys(TABLES);

export const CASCADE_TABLES = Object.entries(TABLES).map(
  ([name, columns]) => `CREATE TABLE ${name} ${columns}`,
);

/** Returns one row with one text. */
export const CASCADE_ROWS = `SELECT /*+ SET_VAR(group_concat_max_len = 16M) */ CONCAT_WS(' ', ${NAMES.map(
  (name) =>
    `(SELECT CONCAT('${name}=', GROUP_CONCAT(id, ':', IFNULL(p, '') ORDER BY id)) FROM ${name})`,
).join(', ')}) AS text`;

/** Adds three customers with their rows, deletes the first and renumbers the second. */
export function cascades(round: number): string[] {
  const rows = [1, 2, 3].map((n) => `(${round}${n}, ${round}${n})`).join();
  return [
    ...NAMES.map((name) => `INSERT INTO ${name} VALUES ${rows}`),
    `DELETE FROM customer WHERE id = ${round}1`,
    `UPDATE customer SET id = ${round}9 WHERE id = ${round}2`,
  ];
}

/** Replaces the third customer of that round. It replicates only with native foreign keys. */
export const replaceParent = (round: number): string =>
  `REPLACE INTO customer VALUES (${round}3, 0)`;
