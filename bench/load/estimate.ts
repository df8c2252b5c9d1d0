// The estimated failover time beside the real outage. See README.md.
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { CheckedWriter } from './checked-writer.ts';
import { kill } from './failover.ts';
import {
  type CleanUps,
  type Product,
  query,
  runAndCleanUp,
  signalAll,
  startProduct,
  waitUntilApplied,
} from './subjects.ts';
import { prepare, run } from './sysbench.ts';

const { values } = parseArgs({
  options: {
    cases: { type: 'string', default: 'idle,load,alter,transaction' },
    'old-primary': { type: 'string', default: 'returns,stays-down' },
    rows: { type: 'string', default: '700000' },
    megabytes: { type: 'string', default: '500' },
  },
});
const print = (text: string): void => void process.stdout.write(`${text}\n`);
/** The status follows the members with this delay. */
const STATUS_MS = 1_500;
const TABLE_SIZE = 10_000;
const series = (count: number): string =>
  `WITH RECURSIVE s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < ${count})`;
const DEEP = '/*+ SET_VAR(cte_max_recursion_depth = 10000000) */';

const CASES: Record<string, (product: Product, signal: AbortSignal) => Promise<unknown>> = {
  idle: async () => await sleep(3_000),
  load: async (product, signal) => {
    const load = { workload: 'oltp_write_only', seconds: 600, tableSize: TABLE_SIZE, rate: 0 };
    // It ends with an error at the kill.
    run((await product.servers())[0], load, signal).catch(() => {});
    await sleep(20_000);
  },
  alter: async (product) => {
    const [primary] = await product.servers();
    await query(primary, 'DROP TABLE IF EXISTS wide');
    await query(
      primary,
      'CREATE TABLE wide (id INT AUTO_INCREMENT PRIMARY KEY, c CHAR(120), pad CHAR(60))',
    );
    const text = 'HEX(RANDOM_BYTES(60)), HEX(RANDOM_BYTES(30))';
    for (let rows = 0; rows < Number(values.rows); rows += 50_000)
      await query(
        primary,
        `INSERT INTO wide (c, pad) ${series(50_000)} SELECT ${DEEP} ${text} FROM s`,
      );
    await waitUntilApplied(await product.servers());
    await query(primary, 'ALTER TABLE wide ADD INDEX kc (c), ADD INDEX kp (pad), ALGORITHM=COPY');
  },
  transaction: async (product) => {
    const [primary] = await product.servers();
    await query(primary, 'DROP TABLE IF EXISTS big');
    await query(primary, 'CREATE TABLE big (id INT PRIMARY KEY, v VARBINARY(500))');
    const rows = series(Number(values.megabytes) * 2_000);
    await query(primary, `INSERT INTO big ${rows} SELECT ${DEEP} i, RANDOM_BYTES(490) FROM s`);
  },
};

async function measure(product: Product, writer: CheckedWriter, name: string, returns: boolean) {
  const stop = new AbortController();
  const writing = writer.run(stop.signal);
  const held: number[] = [];
  try {
    await CASES[name](product, stop.signal);
    await sleep(STATUS_MS);
    const { sinceKillMs, estimated } = await kill(product, writer, returns ? null : held);
    const { cause } = (await product.status()).lastFailover;
    print(
      `${name}, old primary ${returns ? 'returns' : 'stays down'}: estimated ${estimated?.fastestMs} ` +
        `to ${estimated?.slowestMs} ms, outage ${sinceKillMs} ms (${cause})`,
    );
  } finally {
    stop.abort();
    signalAll(held, 'SIGCONT');
    await writing;
  }
  const servers = await product.servers();
  await waitUntilApplied(servers);
  for (const server of servers)
    if ((await writer.missingOn(server)) > 0) throw new Error('acknowledged rows are missing');
}

async function benchmark(cleanUps: CleanUps): Promise<void> {
  const product = await startProduct({}, cleanUps);
  await prepare((await product.servers())[0], TABLE_SIZE);
  const writer = new CheckedWriter(product.endpoint);
  await writer.createTable();
  for (const name of values.cases.split(','))
    for (const way of values['old-primary'].split(','))
      await measure(product, writer, name, way === 'returns');
}

await runAndCleanUp(benchmark);
