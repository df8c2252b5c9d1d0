/** What three crashes add to the time of a migration's copy, and its peak memory. See README.md. */
import assert from 'node:assert/strict';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { compareServers } from '../../lib/mysql/src/rows/index.ts';
import { LIKE_A_MEMBER, startBareServer } from '../../test/support/mysql/bare-server.ts';
import { findRealMysqld, NEVER } from '../../test/support/mysql/mysqld-sandbox.ts';

const { values } = parseArgs({
  options: {
    gigabytes: { type: 'string', default: '5' },
    pairs: { type: 'string', default: '1' },
    'writes-per-second': { type: 'string', default: '100' },
  },
});
/** The share of each table. A batch of either kind is about 5 MB of statements. */
const TABLES = [
  { name: 'events', kind: 'narrow', share: 0.6 },
  { name: 'documents', kind: 'wide', share: 0.25 },
  { name: 'orders', kind: 'narrow', share: 0.1 },
  { name: 'profiles', kind: 'wide', share: 0.05 },
] as const;
const KINDS = {
  narrow: {
    columns: 'c CHAR(128), pad VARCHAR(60), price DECIMAL(12,2), at DATETIME, KEY (k)',
    values: 'SHA2(id, 512), REPEAT(HEX(id * 7919), 4), id / 7, NOW() - INTERVAL id SECOND',
    batchRows: 23_000,
  },
  wide: {
    columns: 'body TEXT, attributes JSON, weight DOUBLE',
    values: "REPEAT(SHA2(id, 256), 13), JSON_OBJECT('n', id, 'tags', JSON_ARRAY('a', 'b')), id / 3",
    batchRows: 5_500,
  },
};
const BATCHES = Number(values.gigabytes) * 200;
const SIZES = ['--innodb-buffer-pool-size=512M', '--innodb-redo-log-capacity=512M'];

const mysqld = await findRealMysqld();
if ('reason' in mysqld) throw new Error(mysqld.reason);
const print = (line: string): void => void process.stdout.write(`${line}\n`);
const source = await startBareServer(mysqld.installation, SIZES);
const asTheAgentLoads = [...SIZES, ...LIKE_A_MEMBER, '--innodb-flush-log-at-trx-commit=0'];
const target = await startBareServer(mysqld.installation, asTheAgentLoads);
const logins = { source: await source.migrationAccount(), target: target.root };
const tables = TABLES.map((it) => ({ ...it, batches: Math.ceil(BATCHES * it.share) }));

for (const signal of ['SIGINT', 'SIGTERM'])
  process.once(signal, () => {
    void Promise.all([source.close(), target.close()]).then(() => process.exit(1));
  });

async function fill(): Promise<void> {
  await source.sql(
    'CREATE DATABASE shop',
    'USE shop',
    'SET sql_log_bin = 0, cte_max_recursion_depth = 100000',
    'ALTER INSTANCE DISABLE INNODB REDO_LOG',
    'CREATE TABLE numbers (n INT PRIMARY KEY) WITH RECURSIVE up (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM up WHERE n < 23000) SELECT n FROM up',
  );
  for (const { name, kind, batches } of tables) {
    const { columns, values: row, batchRows } = KINDS[kind];
    print(`Filling ${name} with ${batches * batchRows} rows.`);
    await source.sql(`CREATE TABLE ${name} (id BIGINT PRIMARY KEY, k INT, ${columns})`);
    for (let batch = 0; batch < batches; batch += 1)
      await source.sql(
        `INSERT INTO ${name} SELECT id, id, ${row} FROM (SELECT n + ${batch * batchRows} AS id FROM numbers WHERE n <= ${batchRows}) ids`,
      );
    await source.sql(`ANALYZE TABLE ${name}`);
  }
  await source.sql('ALTER INSTANCE ENABLE INNODB REDO_LOG', 'SET sql_log_bin = 1');
}

/** Updates rows all over the tables, also while the copy pauses. Returns a function that stops it. */
function startWriter(): () => Promise<number> {
  const periodMs = 1000 / Number(values['writes-per-second']);
  let isRunning = Number.isFinite(periodMs);
  let writes = 0;
  const done = (async () => {
    let session = await source.connect();
    while (isRunning) {
      const { name, kind, batches } = tables[writes % tables.length];
      const id = 1 + ((writes * 2_654_435_761) % (batches * KINDS[kind].batchRows));
      const due = sleep(periodMs);
      await session.query(`UPDATE shop.${name} SET k = k + 1 WHERE id = ${id}`).then(
        () => (writes += 1),
        async () => (session = await source.connect().catch(() => session)),
      );
      await due;
    }
  })();
  return async () => {
    isRunning = false;
    await done;
    return writes;
  };
}

/** One process. With `crash`, something is killed when the copy has reached `crash.percent`. */
async function attempt(crash?: { percent: number; server?: typeof source }) {
  const startedMs = performance.now();
  const child = fork(join(import.meta.dirname, 'copy-process.ts'), {
    execArgv: ['--conditions=@radondb/source', '--max-semi-space-size=2'],
    env: { ...process.env, LOGINS: JSON.stringify(logins) },
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  });
  let errors = '';
  child.stderr.on('data', (chunk) => (errors += chunk));
  let last: { peakMiB: number; result?: { gtids: string; bytes: number } };
  let killed: Promise<unknown> | undefined;
  child.on('message', (message) => {
    last = message;
    if (message.note) print(`  ${message.note}`);
    if (crash === undefined || message.phase !== 'rows' || message.percent < crash.percent) return;
    killed ??= crash.server?.kill() ?? Promise.resolve(child.kill('SIGKILL'));
  });
  await once(child, 'close');
  const seconds = (performance.now() - startedMs) / 1000;
  assert.ok(crash === undefined ? last?.result : killed, errors || 'the copy ended too early');
  await killed;
  await crash?.server?.restart();
  return { ...last, seconds, pauseSeconds: (performance.now() - startedMs) / 1000 - seconds };
}

async function measure(isInterrupted: boolean) {
  await target.sql('DROP DATABASE IF EXISTS shop');
  await target.forgetTransactions();
  const crashes = [
    { percent: 25 },
    { percent: 50, server: source },
    { percent: 75, server: target },
  ];
  const stopWriter = startWriter();
  const attempts = [];
  let writes = 0;
  try {
    for (const crash of [...(isInterrupted ? crashes : []), undefined])
      attempts.push(await attempt(crash));
  } finally {
    writes = await stopWriter();
  }
  const all = (field: string): number[] => attempts.map((it) => it[field]);
  const text = (field: string): string =>
    all(field)
      .map((it) => it.toFixed(1))
      .join(' + ');
  const { result } = attempts.at(-1);
  const peakMiB = Math.max(...all('peakMiB'));
  const what = isInterrupted
    ? `Interrupted: ${text('seconds')} s, and pauses of ${text('pauseSeconds')} s`
    : `Uninterrupted: ${(result.bytes / 1e6).toFixed(0)} MB in ${text('seconds')} s`;
  print(`${what}; ${peakMiB.toFixed(0)} MiB; ${writes} writes on the source`);
  return { seconds: all('seconds').reduce((a, b) => a + b), peakMiB, gtids: result.gtids };
}

try {
  await fill();
  const pairs = Number(values.pairs);
  const ratios: number[] = [];
  let peakMiB = 0;
  let gtids = '';
  // The order alternates, and the last copy is an interrupted one.
  for (let left = pairs; left > 0; left -= 1) {
    const first = await measure(left % 2 === 0);
    const second = await measure(left % 2 === 1);
    const [whole, interrupted] = left % 2 === 0 ? [second, first] : [first, second];
    ratios.push(interrupted.seconds / whole.seconds);
    peakMiB = Math.max(peakMiB, first.peakMiB, second.peakMiB);
    ({ gtids } = second);
  }
  const median = ratios.toSorted((a, b) => a - b)[Math.floor(pairs / 2)];
  print(`The interrupted copy takes ${median.toFixed(2)} times as long (median; target: 1.3).`);
  print(`Peak memory: ${peakMiB.toFixed(0)} MiB (target: 200 MiB).`);
  await target.follow(logins.source, gtids);
  const { verdict, differences } = await compareServers(logins, { signal: NEVER });
  assert.deepEqual([verdict, differences], ['equal', []]);
  print('The rows of the interrupted copy equal those of the source.');
} finally {
  await Promise.all([source.close(), target.close()]);
}
