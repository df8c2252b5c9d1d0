/** The speed of a migration's copy beside `mysqldump | mysql`, and its peak memory. See README.md. */
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { LIKE_A_MEMBER, startBareServer } from '../../test/support/mysql/bare-server.ts';
import { findRealMysqld } from '../../test/support/mysql/mysqld-sandbox.ts';

const { values } = parseArgs({
  options: {
    megabytes: { type: 'string', default: '200' },
    pairs: { type: 'string', default: '5' },
    'memory-megabytes': { type: 'string', default: '2000' },
  },
});
/** Each megabyte is 2,000 narrow rows and 600 wide ones. */
const NARROW_ROWS = 2_000;
const WIDE_ROWS = 600;
const SIZES = ['--innodb-buffer-pool-size=512M', '--innodb-redo-log-capacity=512M'];

const mysqld = await findRealMysqld();
if ('reason' in mysqld) throw new Error(mysqld.reason);
const { installation } = mysqld;
const print = (line: string): void => void process.stdout.write(`${line}\n`);
const source = await startBareServer(installation, SIZES);
const target = await startBareServer(installation, [...SIZES, ...LIKE_A_MEMBER]);
const logins = { source: await source.migrationAccount(), target: target.root };

for (const signal of ['SIGINT', 'SIGTERM'])
  process.once(signal, () => void Promise.all([source.close(), target.close()]));

let filledMegabytes = 0;
async function fill(megabytes: number): Promise<void> {
  for (; filledMegabytes < megabytes; filledMegabytes += 10) {
    const id = `n + ${filledMegabytes * NARROW_ROWS}`;
    await source.sql(
      `INSERT INTO narrow SELECT ${id}, ${id}, SHA2(${id}, 512), REPEAT(HEX(n * 7919), 4), n / 7, NOW() - INTERVAL n SECOND FROM numbers`,
      `INSERT INTO wide SELECT ${id}, REPEAT(SHA2(${id}, 256), 13), JSON_OBJECT('n', n, 'tags', JSON_ARRAY('a', 'b')), n / 3 FROM numbers LIMIT ${10 * WIDE_ROWS}`,
    );
  }
  await source.sql('ANALYZE TABLE narrow, wide');
}

async function timed<T>(load: () => Promise<T>) {
  await target.sql(
    'SET sql_log_bin = 0',
    'DROP DATABASE IF EXISTS shop',
    'DROP DATABASE IF EXISTS radondb',
  );
  const startedMs = performance.now();
  const result = await load();
  return { seconds: (performance.now() - startedMs) / 1000, ...result };
}

/** Like the copy, it loads without a binlog. */
async function withMysqldump() {
  const client = ({ file, args }, { port }, ...more: string[]) =>
    [
      file,
      [
        ...args,
        '--no-defaults',
        '-h127.0.0.1',
        `-P${port}`,
        '-uroot',
        '--ssl-mode=DISABLED',
        ...more,
      ],
    ] as const;
  const options = ['--single-transaction', '--set-gtid-purged=OFF', '--databases', 'shop'];
  const dump = spawn(...client(installation.mysqldump, source.root, ...options), {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const load = spawn(
    ...client(installation.mysql, target.root, '--init-command=SET sql_log_bin=0'),
    {
      stdio: [dump.stdout, 'inherit', 'inherit'],
    },
  );
  const codes = await Promise.all([once(dump, 'exit'), once(load, 'exit')]);
  dump.stdout.destroy();
  assert.deepEqual(
    codes.map(([code]) => code),
    [0, 0],
  );
  return {};
}

async function withCopy() {
  const { stdout, stderr } = await promisify(execFile)(
    process.execPath,
    [
      '--conditions=@radondb/source',
      '--max-semi-space-size=2',
      `--import=${join(import.meta.dirname, '../backup/peak-memory.ts')}`,
      join(import.meta.dirname, 'copy-process.ts'),
    ],
    { env: { ...process.env, LOGINS: JSON.stringify(logins) } },
  );
  const copied = { ...JSON.parse(stdout), ...JSON.parse(/usage (.*)/.exec(stderr)[1]) };
  assert.equal(copied.rows, filledMegabytes * (NARROW_ROWS + WIDE_ROWS) + 10 * NARROW_ROWS);
  return copied;
}

const describe = ({ bytes, seconds, cpuSeconds, peakMiB }): string =>
  `${(bytes / 1e6).toFixed(0)} MB in ${seconds.toFixed(1)} s, ${cpuSeconds.toFixed(1)} CPU-seconds, ${peakMiB.toFixed(0)} MiB`;

try {
  await source.sql(
    'CREATE DATABASE shop',
    'USE shop',
    'SET sql_log_bin = 0, cte_max_recursion_depth = 100000',
    'ALTER INSTANCE DISABLE INNODB REDO_LOG',
    'CREATE TABLE narrow (id INT PRIMARY KEY, k INT, c CHAR(128), pad VARCHAR(60), price DECIMAL(12,2), at DATETIME, KEY (k))',
    'CREATE TABLE wide (id BIGINT PRIMARY KEY, body TEXT, attributes JSON, weight DOUBLE)',
    `CREATE TABLE numbers (n INT PRIMARY KEY) WITH RECURSIVE up (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM up WHERE n < ${10 * NARROW_ROWS}) SELECT n FROM up`,
  );
  await fill(Number(values.megabytes));
  const ratios: number[] = [];
  for (let pair = 0; pair < Number(values.pairs); pair += 1) {
    const first = await timed(pair % 2 === 0 ? withCopy : withMysqldump);
    const second = await timed(pair % 2 === 0 ? withMysqldump : withCopy);
    const [copy, baseline] = pair % 2 === 0 ? [first, second] : [second, first];
    ratios.push(baseline.seconds / copy.seconds);
    print(`mysqldump | mysql: ${baseline.seconds.toFixed(1)} s; copy: ${describe(copy)}`);
  }
  const median = ratios.toSorted((a, b) => a - b)[Math.floor(ratios.length / 2)];
  if (median !== undefined)
    print(`The copy is ${median.toFixed(2)} times as fast (median; target: 1).`);
  if (Number(values['memory-megabytes']) > 0) {
    await fill(Number(values['memory-megabytes']));
    print(`Large copy: ${describe(await timed(withCopy))} (target: 200 MiB).`);
  }
} finally {
  await Promise.all([source.close(), target.close()]);
}
