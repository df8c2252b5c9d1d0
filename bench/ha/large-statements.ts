/** Statements that replicas need a long time to apply. */
import { query } from '../load/subjects.ts';
import type { Login } from '../load/sysbench.ts';

export interface Sizes {
  readonly rows: number;
  readonly megabytes: number;
  readonly indexSeconds: number;
}

export interface LargeStatement {
  readonly sql: string;
  /** A query whose column `done` is 1 if the server has the effect of the statement. */
  readonly check: string;
}

/** Creates the data that the statement needs. */
type Prepare = (primary: Login, sizes: Sizes) => Promise<LargeStatement>;

const BATCH_ROWS = 100_000;
/** It hashes a megabyte for each row, so a small table suffices for a long index build. */
const EXPENSIVE = 'SHA2(REPEAT(v, 32768), 256)';
const SAMPLE_ROWS = 50;

/** A SELECT of `columns`, in which `i` runs from `first`, for `count` rows. */
function series(columns: string, first: number, count: number): string {
  return `WITH RECURSIVE s(i) AS (SELECT ${first} UNION ALL SELECT i + 1 FROM s WHERE i < ${first + count - 1})
    SELECT /*+ SET_VAR(cte_max_recursion_depth = 4000000000) */ ${columns} FROM s`;
}

async function createKeyless(primary: Login, rows: number): Promise<void> {
  await query(primary, 'CREATE TABLE keyless (id INT, state INT, note VARCHAR(32))');
  // The replicas apply one batch while the primary inserts the next.
  for (let done = 0; done < rows; done += BATCH_ROWS) {
    const batch = series(
      "i, 0, CONCAT('row number ', i)",
      done + 1,
      Math.min(BATCH_ROWS, rows - done),
    );
    await query(primary, `INSERT INTO keyless ${batch}`);
  }
}

async function createHashed(primary: Login, seconds: number): Promise<void> {
  await query(primary, 'CREATE TABLE hashed (id INT PRIMARY KEY, v VARBINARY(32))');
  const insert = (first: number, count: number) =>
    query(primary, `INSERT INTO hashed ${series("i, LPAD(i, 32, '0')", first, count)}`);
  await insert(1, SAMPLE_ROWS);
  const samplesMs: number[] = [];
  for (let sample = 0; sample < 5; sample += 1) {
    const beganMs = performance.now();
    await query(primary, `SELECT MAX(${EXPENSIVE}) FROM hashed`);
    samplesMs.push(performance.now() - beganMs);
  }
  const rows = Math.round((seconds * 1_000 * SAMPLE_ROWS) / Math.min(...samplesMs));
  if (rows > SAMPLE_ROWS) await insert(SAMPLE_ROWS + 1, rows - SAMPLE_ROWS);
}

export const LARGE_STATEMENTS: Readonly<Record<string, Prepare>> = {
  delete: async (primary, { rows }) => {
    await createKeyless(primary, rows);
    return {
      sql: 'DELETE FROM keyless WHERE id % 2 = 0',
      check: `SELECT COUNT(*) = ${Math.ceil(rows / 2)} AS done FROM keyless`,
    };
  },
  update: async (primary, { rows }) => {
    await createKeyless(primary, rows);
    return {
      sql: 'UPDATE keyless SET state = 1 WHERE id % 2 = 0',
      check: `SELECT SUM(state) = ${Math.floor(rows / 2)} AS done FROM keyless`,
    };
  },
  transaction: async (primary, { megabytes }) => {
    await query(primary, 'CREATE TABLE big (id INT PRIMARY KEY, v VARBINARY(500))');
    const rows = Math.ceil(megabytes * 2_000);
    return {
      sql: `INSERT INTO big ${series('i, RANDOM_BYTES(490)', 1, rows)}`,
      check: `SELECT COUNT(*) = ${rows} AS done FROM big`,
    };
  },
  index: async (primary, { indexSeconds }) => {
    await createHashed(primary, indexSeconds);
    return {
      sql: `CREATE INDEX slow ON hashed ((${EXPENSIVE}))`,
      check: `SELECT COUNT(*) AS done FROM information_schema.statistics
        WHERE table_name = 'hashed' AND index_name = 'slow'`,
    };
  },
};
