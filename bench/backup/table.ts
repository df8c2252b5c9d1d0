/** The speed of a table restore's copy beside `mysqldump | mysql`, and its peak memory. See README.md. */
import assert from 'node:assert/strict';
import { fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { parseArgs } from 'node:util';
import { bundleProgram } from '../../lib/binaries/src/bundle/bundle.ts';
import { STAGING } from '../../lib/transfer/src/tables/staging.ts';
import { compile } from '../../test/chaos/compile.ts';
import { type BareServer, startBareServer } from '../../test/support/mysql/bare-server.ts';
import { findRealMysqld } from '../../test/support/mysql/mysqld-sandbox.ts';
import { print } from './runs.ts';

const { values } = parseArgs({
  options: {
    megabytes: { type: 'string', default: '100' },
    pairs: { type: 'string', default: '5' },
    'memory-megabytes': { type: 'string', default: '1000' },
    plain: { type: 'boolean', default: false },
  },
});
const [megabytes, pairs, memoryMegabytes] = ['megabytes', 'pairs', 'memory-megabytes'].map((it) => {
  assert.match(values[it], /^(0|[1-9]\d*)$/, `--${it} must be a whole number`);
  return Number(values[it]);
});
/** The rows of bench/migrate: each megabyte is 2,000 narrow ones and 600 wide ones. */
const NARROW_ROWS = 2_000;
const WIDE_ROWS = 600;
const PROGRAM = { source: 'bench/backup/table-process.ts', file: 'table.mjs' };
const SIZES = ['--innodb-buffer-pool-size=512M', '--innodb-redo-log-capacity=512M'];
const MEMBER = [
  ...SIZES,
  '--plugin-load-add=semisync_source.so',
  '--plugin-load-add=semisync_replica.so',
  '--rpl-semi-sync-source-timeout=3600000',
  '--max-binlog-size=32M',
  '--replica-parallel-workers=4',
  '--binlog-transaction-dependency-history-size=3',
];

const mysqld = await findRealMysqld();
if ('reason' in mysqld) throw new Error(mysqld.reason);
const { installation } = mysqld;
const folder = await mkdtemp(join(tmpdir(), 'radondb-bench-'));
const servers: Record<string, BareServer> = {};
const close = async (): Promise<void> => {
  await Promise.all(Object.values(servers).map((it) => it.close()));
  await rm(folder, { recursive: true, force: true });
};
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void close());

async function start(): Promise<void> {
  const { code } = await bundleProgram(join(import.meta.dirname, '../..'), PROGRAM);
  await writeFile(join(folder, PROGRAM.file), code);
  servers.scratch = await startBareServer(installation, SIZES);
  if (values.plain) {
    servers.primary = await startBareServer(installation, SIZES);
    return;
  }
  const library = join(folder, 'slow-sync.so');
  await compile('slow-sync.c', library, ['-shared', '-fPIC', '-DDELAY_US=2000']);
  const env = { ...process.env, LD_PRELOAD: library };
  servers.primary = await startBareServer(installation, MEMBER, env);
  servers.replica = await startBareServer(installation, MEMBER, env);
  await servers.primary.sql('SET GLOBAL rpl_semi_sync_source_enabled = 1');
  await servers.replica.sql('SET GLOBAL rpl_semi_sync_replica_enabled = 1');
  await servers.replica.follow(servers.primary.root, '');
}

let filledMegabytes = 0;
async function fill(wanted: number): Promise<void> {
  for (; filledMegabytes < wanted; filledMegabytes += 10) {
    const id = `n + ${filledMegabytes * NARROW_ROWS}`;
    await servers.scratch.sql(
      `INSERT INTO narrow SELECT ${id}, ${id}, SHA2(${id}, 512), REPEAT(HEX(n * 7919), 4), n / 7, NOW() - INTERVAL n SECOND FROM other.numbers`,
      `INSERT INTO wide SELECT ${id}, REPEAT(SHA2(${id}, 256), 13), JSON_OBJECT('n', n, 'tags', JSON_ARRAY('a', 'b')), n / 3 FROM other.numbers LIMIT ${10 * WIDE_ROWS}`,
    );
  }
}

async function replicated(): Promise<void> {
  await servers.replica?.sql(`DO WAIT_FOR_EXECUTED_GTID_SET('${await servers.primary.gtids()}')`);
}

/** The CPU-seconds of a process so far. */
function cpuOf(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1].split(' ');
  return (Number(fields[11]) + Number(fields[12])) / 100;
}

/** `load` calls `onCopied` when the last row is committed. */
async function timed(name: string, load: (onCopied: (pid?: number) => void) => Promise<string>) {
  await servers.primary.sql(
    'DROP DATABASE IF EXISTS shop',
    `DROP DATABASE IF EXISTS \`${STAGING}\``,
  );
  await replicated();
  const before = Object.entries(servers).map(([role, { pid }]) => [role, pid, cpuOf(pid)] as const);
  const startedMs = performance.now();
  const seconds = (): number => (performance.now() - startedMs) / 1000;
  let copy = Number.NaN;
  let cpu: string[] = [];
  let applied: Promise<number> | undefined;
  const note = await load((client) => {
    copy = seconds();
    cpu = before.map(([role, pid, earlier]) => `${role} ${(cpuOf(pid) - earlier).toFixed(1)}`);
    if (client !== undefined) cpu.push(`client ${cpuOf(client).toFixed(1)}`);
    applied = replicated().then(seconds);
  });
  const times = { copy, whole: seconds(), applied: await applied };
  assert.ok(times.applied, 'The comparison was too short to be seen. Pass more --megabytes');
  const lag = values.plain ? '' : `, applied by the replica after ${times.applied.toFixed(1)} s`;
  print(
    `${name}: ${filledMegabytes} MB copied in ${copy.toFixed(1)} s (CPU-seconds: ${cpu.join(', ')})${lag}, finished after ${times.whole.toFixed(1)} s${note}`,
  );
  return times;
}

const withMysqldump = () =>
  timed('mysqldump | mysql', async (onCopied) => {
    const login = ({ args }, { root }: BareServer): string[] => [
      ...args,
      ...['--no-defaults', '-h127.0.0.1', `-P${root.port}`, '-uroot', '--ssl-mode=REQUIRED'],
    ];
    const { mysqldump, mysql } = installation;
    const options = ['--single-transaction', '--set-gtid-purged=OFF', '--databases', 'shop'];
    const dump = spawn(mysqldump.file, [...login(mysqldump, servers.scratch), ...options], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const load = spawn(mysql.file, login(mysql, servers.primary), {
      stdio: [dump.stdout, 'inherit', 'inherit'],
    });
    const exits = await Promise.all([once(dump, 'exit'), once(load, 'exit')]);
    onCopied();
    dump.stdout.destroy();
    assert.deepEqual(exits.flat(), [0, null, 0, null]);
    return '';
  });

const withRestore = () =>
  timed('restore', async (onCopied) => {
    const login = ({ root }: BareServer) => ({ ...root, tls: { mode: 'Required' } });
    const logins = { scratch: login(servers.scratch), live: login(servers.primary) };
    const child = fork(join(folder, PROGRAM.file), {
      env: { ...process.env, LOGINS: JSON.stringify(logins) },
      silent: true,
    });
    child.once('message', () => onCopied(child.pid));
    const [rows, log] = await Promise.all([text(child.stdout), text(child.stderr)]);
    assert.equal(Number(rows), filledMegabytes * (NARROW_ROWS + WIDE_ROWS), log);
    return `, peak memory ${JSON.parse(/usage (.*)/.exec(log)[1]).peakMiB.toFixed(0)} MiB`;
  });

async function compareSpeed(): Promise<void> {
  const ratios = { copy: [], whole: [], ...(!values.plain && { applied: [] }) };
  for (let pair = 0; pair < pairs; pair += 1) {
    const first = pair % 2 === 0 ? await withMysqldump() : null;
    const ours = await withRestore();
    const theirs = first ?? (await withMysqldump());
    for (const [kind, list] of Object.entries(ratios)) list.push(theirs[kind] / ours[kind]);
  }
  const labels = {
    copy: 'of the copy (target: 1.5)',
    whole: 'with the comparison',
    applied: 'until the replica has applied the rows',
  };
  for (const [kind, list] of Object.entries(ratios)) {
    const sorted = list.toSorted((a, b) => a - b).map((it) => it.toFixed(2));
    print(`Speed ${labels[kind]}: ${sorted[pairs >> 1]} (${sorted[0]} to ${sorted.at(-1)})`);
  }
}

try {
  await start();
  await servers.scratch.sql(
    'SET sql_log_bin = 0, cte_max_recursion_depth = 100000',
    'ALTER INSTANCE DISABLE INNODB REDO_LOG',
    'CREATE DATABASE other',
    `CREATE TABLE other.numbers (n INT PRIMARY KEY) WITH RECURSIVE up (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM up WHERE n < ${10 * NARROW_ROWS}) SELECT n FROM up`,
    'CREATE DATABASE shop',
    'USE shop',
    'CREATE TABLE narrow (id INT PRIMARY KEY, k INT, c CHAR(128), pad VARCHAR(60), price DECIMAL(12,2), at DATETIME, KEY (k))',
    'CREATE TABLE wide (id BIGINT PRIMARY KEY, body TEXT, attributes JSON, weight DOUBLE)',
  );
  await fill(megabytes);
  if (pairs > 0) await compareSpeed();
  else await withRestore();
  if (memoryMegabytes > 0) {
    await fill(memoryMegabytes);
    await withRestore();
  }
} finally {
  await close();
}
