/** The time and memory of backups and restores, with a slow store and with interruptions. See README.md. */
import assert from 'node:assert/strict';
import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { backupFolder } from '../../lib/api/src/backup/index.ts';
import { startMinio } from '../../test/support/backup/minio.ts';
import { growTables } from '../../test/support/backup/restore-demo.ts';
import { DemoCluster } from '../../test/support/cluster/radondb-command.ts';
import { findRealMysqld, openMysqldSandbox } from '../../test/support/mysql/mysqld-sandbox.ts';
import { WideArea } from '../sites/wide-area.ts';
import { openRuns, print } from './runs.ts';

const MEASUREMENTS = ['memory', 'backup', 'restore', 'latency', 'interruption'];
const LATENCY_MS = 50;

const { values } = parseArgs({
  options: {
    megabytes: { type: 'string', default: '2000' },
    pairs: { type: 'string', default: '5' },
    only: { type: 'string', default: MEASUREMENTS.join(',') },
  },
});
const [megabytes, pairs] = [Number(values.megabytes), Number(values.pairs)];
const wanted = values.only.split(',');
assert.ok(megabytes >= 200 && pairs >= 1, 'give at least 200 megabytes and one pair');
for (const name of wanted)
  assert.ok(MEASUREMENTS.includes(name), `--only takes ${MEASUREMENTS.join(',')}`);
const found = await findRealMysqld();
assert.ok('installation' in found, 'mysqld is missing');

const verdicts: string[] = [];
function judge(what: string, ratios: number[], target: { most: number } | { least: number }) {
  const median = ratios.toSorted((a, b) => a - b)[Math.floor(ratios.length / 2)];
  const isMet = 'most' in target ? median <= target.most : median >= target.least;
  const all = ratios.length > 1 ? ` (${ratios.map((it) => it.toFixed(2)).join(', ')})` : '';
  const goal = `at ${Object.entries(target)[0].join(' ')}`;
  verdicts.push(`${what}: ${median.toFixed(3)}${all}, ${goal}: ${isMet ? 'met' : 'MISSED'}`);
  if (!isMet) process.exitCode = 1;
}

/** Runs two things in pairs whose order alternates. */
async function inPairs<A, B>(one: () => Promise<A>, other: () => Promise<B>): Promise<[A, B][]> {
  const results: [A, B][] = [];
  for (let pair = 0; pair < pairs; pair += 1) {
    const early = pair % 2 === 0 ? await other() : null;
    results.push([await one(), early ?? (await other())]);
  }
  return results;
}

const demo = new DemoCluster({}, { durability: 'standard' });
const sandbox = await openMysqldSandbox(found.installation);
const minio = await startMinio();
const network = new WideArea();
try {
  const manifest = join(import.meta.dirname, '../../test/support/cluster/one-voter.yaml');
  await demo.ok('up', '--detach', '--timeout', '180s', '-f', manifest);
  const runs = await openRuns(demo, sandbox);
  const path = join(demo.folder, 'store');
  await mkdir(path);
  const volume = {
    name: 'a volume',
    settings: { volume: {} },
    env: { RADONDB_STORE_VOLUME_DIR: path },
  };
  const s3 = { name: 'S3', settings: minio.settings, env: minio.env };
  const endpoint = `http://127.0.0.1:${await network.open(minio.port)}`;
  const relayed = { ...s3, settings: { s3: { ...minio.settings.s3, endpoint } } };
  const roundTrip = async (target) => {
    const up = await runs.backup(target);
    const down = await runs.restore(target);
    await runs.clear(target, up.id);
    return { up, down };
  };

  const tenth = wanted.includes('memory') ? megabytes / 10 : 0;
  await growTables(demo, 0, tenth);
  const small = tenth > 0 ? await roundTrip(s3) : null;
  await growTables(demo, tenth, megabytes);
  if (small !== null) {
    const { up, down } = await roundTrip(s3);
    const what = 'relative to a tenth of the size';
    judge(`Memory of a backup, ${what}`, [up.peakMiB / small.up.peakMiB], { most: 1.1 });
    judge(`Memory of a restore, ${what}`, [down.peakMiB / small.down.peakMiB], { most: 1.1 });
  }
  if (wanted.includes('backup')) {
    const backUp = async () => {
      const result = await runs.backup(volume);
      await runs.clear(volume, result.id);
      return result;
    };
    const ratios = (await inPairs(backUp, runs.bareBackup)).map(([a, b]) => a.seconds / b.seconds);
    judge('Time of a backup, relative to CLONE and tar | zstd -1', ratios, { most: 1.2 });
  }
  if (wanted.includes('restore')) {
    const { id } = await runs.backup(volume);
    const stored = join(path, backupFolder(runs.timeline, id));
    const { mysql } = JSON.parse(await readFile(join(stored, 'manifest.json'), 'utf8'));
    const results = await inPairs(
      () => runs.restore(volume),
      () => runs.bareRestore(stored, mysql.settings),
    );
    await runs.clear(volume, id);
    const ratios = results.map(([a, b]) => a.seconds / b.seconds);
    judge('Time of a restore, relative to zstd -d | tar and a start', ratios, { most: 1.2 });
  }
  if (wanted.includes('latency')) {
    const withLatency = (ms: number) => () => {
      network.delayMs = ms / 2;
      return roundTrip({ ...relayed, name: `S3 with ${ms} ms` });
    };
    const results = await inPairs(withLatency(LATENCY_MS), withLatency(0));
    for (const way of ['up', 'down']) {
      const ratios = results.map(([a, b]) => b[way].transferSeconds / a[way].transferSeconds);
      judge(`Speed of the ${way}load with ${LATENCY_MS} ms of latency`, ratios, { least: 0.8 });
    }
  }
  if (wanted.includes('interruption')) {
    network.delayMs = 0;
    const target = { ...relayed, name: 'S3 after a kill' };
    const before = network.relayedBytes;
    const { id, storedBytes } = await runs.backup(target, { isKilled: true });
    const between = network.relayedBytes;
    await runs.restore(target, { isKilled: true });
    const sent = { upload: between - before, download: network.relayedBytes - between };
    await runs.clear(target, id);
    for (const [way, bytes] of Object.entries(sent))
      judge(`Share of the ${way} that a kill repeats`, [bytes / storedBytes - 1], { most: 0.1 });
  }
} finally {
  print(`\n${verdicts.join('\n')}`);
  network.close();
  await Promise.all([demo.close(), sandbox.close(), minio.stop()]);
}
