/** The speed of `radondb import` beside `mysql < file`, and its peak memory. See README.md. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { DemoCluster } from '../../test/support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../test/support/mysql/mysqld-sandbox.ts';
import { finish } from '../../test/support/mysql/single-server.ts';
import { ROW_BYTES, type Shape, writeDump } from './dump-file.ts';

const RADONDB = join(import.meta.dirname, '../../bin/radondb');
const TARGET_GROWTH = 1.5;

const { values } = parseArgs({
  options: {
    tables: { type: 'string', default: '1000' },
    rows: { type: 'string', default: '3000' },
    megabytes: { type: 'string', default: '100' },
    'memory-megabytes': { type: 'string', default: '300' },
    pairs: { type: 'string', default: '5' },
    'sync-ms': { type: 'string', default: '2' },
  },
});
function option(name: keyof typeof values): number {
  assert.match(values[name], /^\d+$/, `--${name} must be a whole number`);
  return Number(values[name]);
}
const large = (megabytes: number): Shape => ({
  tables: 1,
  rows: Math.round((megabytes * 1e6) / ROW_BYTES),
  statementBytes: 1e6,
});
const [tables, rows, megabytes] = [option('tables'), option('rows'), option('megabytes')];
const [pairs, memoryMegabytes] = [option('pairs'), option('memory-megabytes')];
const CASES: readonly [name: string, shape: Shape, target: number][] = [
  [`${tables} small tables`, { tables, rows: 20, statementBytes: 1e6 }, 2],
  [`${rows} statements of one row`, { tables: 1, rows, statementBytes: 0 }, 2],
  [`A table of ${megabytes} MB`, large(megabytes), 1],
];

const mysqld = await findRealMysqld();
if ('reason' in mysqld) throw new Error(mysqld.reason);
const { mysql, version } = mysqld.installation;
const demo = new DemoCluster({}, { settings: 'production', syncMs: option('sync-ms') });
const file = join(demo.folder, 'dump.sql');
const print = (line: string): boolean => process.stdout.write(`${line}\n`);
let databases = 0;

/** Times one load into a new database, from the start of the process to its exit. */
async function timed(shape: Shape, load: (database: string) => Promise<string>) {
  databases += 1;
  const database = `load${databases}`;
  await demo.sql(`CREATE DATABASE ${database}`);
  const startedMs = performance.now();
  const usage = await load(database);
  const endedMs = performance.now();
  await demo.whole();
  const behind = ((performance.now() - endedMs) / 1000).toFixed(1);
  const counts = Array.from({ length: shape.tables }, (_, at) => `SELECT COUNT(*) FROM t${at + 1}`);
  const counted = await demo.sql(`USE ${database}; ${counts.join(';')}`);
  assert.deepEqual(counted.split('\n').map(Number), Array(shape.tables).fill(shape.rows));
  // Dropping many tables would take as long as loading them.
  if (shape.tables === 1) await demo.sql(`DROP DATABASE ${database}`);
  await demo.whole();
  const seconds = (endedMs - startedMs) / 1000;
  return { seconds, text: `${seconds.toFixed(2)} s (replicas ${behind} s later${usage})` };
}

async function withMysql(shape: Shape) {
  return await timed(shape, async (database) => {
    assert.ok(mysql !== null, 'The mysql client is not installed beside mysqld');
    const input = openSync(file, 'r');
    const args = [...mysql.args, `--defaults-file=${demo.data}/clusters/demo/client.cnf`, database];
    const child = spawn(mysql.file, args, { stdio: [input, 'inherit', 'inherit'] });
    closeSync(input);
    assert.deepEqual(await once(child, 'close'), [0, null]);
    return '';
  });
}

async function runImport(database: string): Promise<{ peakMiB: number; cpuSeconds: number }> {
  const env = { ...process.env, NODE_OPTIONS: `--import=${import.meta.resolve('./usage.ts')}` };
  const args = ['import', 'demo', file, '--database', database, '--data', demo.data];
  const { code, err } = await finish(spawn(RADONDB, args, { env }), '');
  assert.equal(code, 0, err);
  for (const [warning] of err.matchAll(/^warning.*/gm)) print(warning);
  return JSON.parse([...err.matchAll(/^usage (.*)$/gm)].at(-1)?.[1] ?? '');
}

async function withImport(shape: Shape) {
  let peakMiB = 0;
  const result = await timed(shape, async (database) => {
    const usage = await runImport(database);
    peakMiB = usage.peakMiB;
    return `, CPU ${usage.cpuSeconds.toFixed(2)} s, peak ${peakMiB.toFixed(0)} MiB`;
  });
  return { ...result, peakMiB };
}

function judge(figure: string, target: string, isMet: boolean): void {
  print(`${figure}; target ${target}: ${isMet ? 'met' : 'MISSED'}`);
  if (!isMet) process.exitCode = 1;
}

async function compareSpeed(name: string, shape: Shape, target: number): Promise<void> {
  await writeDump(file, shape);
  const ratios: number[] = [];
  for (let pair = 1; pair <= pairs; pair += 1) {
    const first = pair % 2 === 1 ? await withMysql(shape) : null;
    const ours = await withImport(shape);
    const theirs = first ?? (await withMysql(shape));
    ratios.push(theirs.seconds / ours.seconds);
    print(`Pair ${pair}: mysql ${theirs.text}, import ${ours.text}`);
  }
  ratios.sort((a, b) => a - b);
  const median = ((ratios[(pairs - 1) >> 1] ?? 0) + (ratios[pairs >> 1] ?? 0)) / 2;
  const range = `${ratios[0]?.toFixed(2)} to ${ratios.at(-1)?.toFixed(2)}`;
  judge(`${name}: ${median.toFixed(2)} (${range}) times as fast`, `${target}`, median >= target);
}

async function compareMemory(): Promise<void> {
  const peaks: number[] = [];
  for (const size of [memoryMegabytes / 10, memoryMegabytes]) {
    await writeDump(file, large(size));
    const { text, peakMiB } = await withImport(large(size));
    print(`Import of ${size} MB: ${text}`);
    peaks.push(peakMiB);
  }
  const growth = (peaks[1] ?? 0) / (peaks[0] ?? 0);
  const figure = `Ten times the rows: ${growth.toFixed(2)} times the memory`;
  judge(figure, `${TARGET_GROWTH}`, growth <= TARGET_GROWTH);
}

try {
  print(`MySQL ${version}, Node ${process.versions.node}, ${demo.profile}`);
  await demo.ok('up', '--detach');
  await demo.whole();
  // Makes the cached bundle, which a user's earlier commands have done.
  writeFileSync(file, 'DO 1;');
  await runImport('shop');
  for (const [name, shape, target] of CASES)
    if (pairs * shape.tables * shape.rows > 0) await compareSpeed(name, shape, target);
  if (memoryMegabytes > 0) await compareMemory();
} finally {
  await demo.close();
}
