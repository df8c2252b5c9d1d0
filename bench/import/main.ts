/** The speed of `radondb import` beside `mysql < file`, and its peak memory. See README.md. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { findRealMysqld } from '../../test/support/mysql/mysqld-sandbox.ts';
import { CLI, finish, openSingleServer } from '../../test/support/mysql/single-server.ts';
import { writeDump } from './dump-file.ts';

const TARGET_SHARE = 0.8;
const TARGET_MIB = 200;

const { values } = parseArgs({
  options: {
    megabytes: { type: 'string', default: '100' },
    pairs: { type: 'string', default: '5' },
    'memory-megabytes': { type: 'string', default: '1000' },
  },
});
const [megabytes, pairs, memoryMegabytes] = (
  ['megabytes', 'pairs', 'memory-megabytes'] as const
).map((name) => {
  assert.match(values[name], /^\d+$/, `--${name} must be a whole number`);
  return Number(values[name]);
}) as [number, number, number];

const mysqld = await findRealMysqld();
if ('reason' in mysqld) throw new Error(mysqld.reason);
const { installation } = mysqld;
const server = await openSingleServer(installation, [
  'innodb-buffer-pool-size=512M',
  'innodb-redo-log-capacity=512M',
]);
const file = join(server.directory, 'dump.sql');
const print = (line: string): boolean => process.stdout.write(`${line}\n`);

/** Times one load into an empty database, from the start of the process to its exit. */
async function timed(rows: number, load: () => Promise<void>): Promise<number> {
  await server.sql('DROP TABLE IF EXISTS shop.orders');
  const startedMs = performance.now();
  await load();
  const seconds = (performance.now() - startedMs) / 1000;
  assert.deepEqual(await server.sql('SELECT COUNT(*) FROM shop.orders'), [[rows]]);
  return seconds;
}

async function withMysql(rows: number): Promise<number> {
  return await timed(rows, async () => {
    assert.ok(installation.mysql !== null, 'The mysql client is not installed beside mysqld');
    const input = openSync(file, 'r');
    const args = [...installation.mysql.args, `--defaults-file=${server.clientFile}`];
    const child = spawn(installation.mysql.file, args, { stdio: [input, 'inherit', 'inherit'] });
    closeSync(input);
    assert.deepEqual(await once(child, 'close'), [0, null]);
  });
}

async function withImport(rows: number) {
  let usage = { peakMiB: 0, cpuSeconds: 0 };
  const seconds = await timed(rows, async () => {
    const preload = `--import=${import.meta.resolve('./usage.ts')}`;
    const args = [preload, ...CLI, 'import', 'demo', file, '--data', server.data];
    const { code, err } = await finish(spawn(process.execPath, args), '');
    assert.equal(code, 0, err);
    usage = JSON.parse(/^usage (.*)$/m.exec(err)?.[1] ?? '');
  });
  const text = `${seconds.toFixed(2)} s (CPU ${usage.cpuSeconds.toFixed(2)} s, peak ${usage.peakMiB.toFixed(0)} MiB)`;
  return { ...usage, seconds, text };
}

function judge(figure: string, target: string, isMet: boolean): void {
  print(`${figure}; target ${target}: ${isMet ? 'met' : 'MISSED'}`);
  if (!isMet) process.exitCode = 1;
}

function judgeMemory(size: number, peakMiB: number): void {
  const figure = `Peak memory at ${size} MB: ${peakMiB.toFixed(0)} MiB`;
  judge(figure, `${TARGET_MIB} MiB`, peakMiB <= TARGET_MIB);
}

async function compareSpeed(): Promise<void> {
  const rows = await writeDump(file, megabytes * 1e6);
  const shares: number[] = [];
  let peakMiB = 0;
  for (let pair = 1; pair <= pairs; pair += 1) {
    const first = pair % 2 === 1 ? await withMysql(rows) : null;
    const ours = await withImport(rows);
    const theirs = first ?? (await withMysql(rows));
    shares.push(theirs / ours.seconds);
    peakMiB = Math.max(peakMiB, ours.peakMiB);
    print(`Pair ${pair}: mysql ${theirs.toFixed(2)} s, import ${ours.text}`);
  }
  shares.sort((a, b) => a - b);
  const median = ((shares[(pairs - 1) >> 1] ?? 0) + (shares[pairs >> 1] ?? 0)) / 2;
  const percent = (share = 0): string => `${(share * 100).toFixed(0)} %`;
  judge(
    `Speed at ${megabytes} MB: ${percent(median)} of mysql (${percent(shares[0])} to ${percent(shares.at(-1))})`,
    percent(TARGET_SHARE),
    median >= TARGET_SHARE,
  );
  judgeMemory(megabytes, peakMiB);
}

try {
  print(`MySQL ${installation.version}, Node ${process.versions.node}`);
  // Fills the compile cache, which a user's earlier commands have done.
  await server.radondb(['import', 'demo', '-'], 'DO 1;');
  if (pairs > 0) await compareSpeed();
  if (memoryMegabytes > 0) {
    const { text, peakMiB } = await withImport(await writeDump(file, memoryMegabytes * 1e6));
    print(`Import of ${memoryMegabytes} MB: ${text}`);
    judgeMemory(memoryMegabytes, peakMiB);
  }
} finally {
  await server.close();
}
