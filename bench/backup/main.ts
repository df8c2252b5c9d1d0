/** The time of a backup Job beside a bare CLONE and `tar | zstd -1`, and its memory. See README.md. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { backupJobsOf } from '../../test/support/backup-job.ts';
import { startMinio } from '../../test/support/minio.ts';
import { findRealMysqld, NEVER, openMysqldSandbox } from '../../test/support/mysqld-sandbox.ts';
import { DemoCluster } from '../../test/support/radondb-command.ts';

const TARGET_RATIO = 1.3;
const TARGET_MIB = 200;
const SMALL_MB = 200;
const USAGE = ['--import', join(import.meta.dirname, 'peak-memory.ts')];

const { values } = parseArgs({
  options: {
    megabytes: { type: 'string', default: '2000' },
    pairs: { type: 'string', default: '5' },
  },
});
const [megabytes, pairs] = [Number(values.megabytes), Number(values.pairs)];
assert.ok(megabytes >= SMALL_MB && pairs >= 1, 'give at least 200 megabytes and one pair');
const found = await findRealMysqld();
assert.ok('installation' in found, 'mysqld is missing');
const print = (line: string) => process.stdout.write(`${line}\n`);

const demo = new DemoCluster();
const sandbox = await openMysqldSandbox(found.installation);
const minio = await startMinio();
try {
  const manifest = join(import.meta.dirname, '../../test/long/cluster/scale/one-voter.yaml');
  await demo.ok('up', '--detach', '--timeout', '180s', '-f', manifest);
  const jobs = await backupJobsOf(demo);
  const volume = join(demo.folder, 'store');
  let tables = 0;
  const grow = async (to: number) => {
    // Four rows fill a page of 16 KiB, so 200 × 122 rows are about 100 MB.
    const rows = '(SELECT id FROM app.n LIMIT 200) a, (SELECT id FROM app.n LIMIT 122) b';
    const text = "CONCAT(HEX(RANDOM_BYTES(900)), REPEAT('lorem ipsum ', 160))";
    for (; tables < to / 100; tables += 1) {
      await demo.sql(`CREATE TABLE app.t${tables} (id INT PRIMARY KEY AUTO_INCREMENT, v VARCHAR(4000));
        INSERT INTO app.t${tables} (v) SELECT ${text} FROM ${rows}`);
    }
  };
  const backup = async (toS3 = false) => {
    await mkdir(volume);
    const task = {
      kind: 'backup',
      owner: { name: 'bench', uid: String(Math.random()) },
      verify: false,
    };
    const [store, env] = toS3
      ? [minio.settings, minio.env]
      : [{ volume: {} }, { RADONDB_STORE_VOLUME_DIR: volume }];
    const started = performance.now();
    const { code, log, backup } = await (await jobs.start({ store, task }, env, USAGE)).done;
    const seconds = (performance.now() - started) / 1_000;
    assert.equal(code, 0, log);
    await rm(volume, { recursive: true });
    const { peakMiB } = JSON.parse(/^usage (.*)$/m.exec(log)?.[1] ?? '');
    const phases = [...log.matchAll(/"time":(\d+),"phase":"(\w+)"/g)].map(
      ([, time, phase]) =>
        `${phase} ${((Number(time) - performance.timeOrigin - started) / 1_000).toFixed(1)}`,
    );
    const sizes = `${Math.round(backup.bytes / 1e6)} MB as ${Math.round(backup.storedBytes / 1e6)} MB`;
    print(
      `Job to ${toS3 ? 'S3' : 'a volume'}: ${sizes}, ${seconds.toFixed(1)} s, ${peakMiB.toFixed(0)} MiB (${phases.join(', ')})`,
    );
    return { seconds, peakMiB };
  };
  const recipient = await sandbox.running('recipient');
  await recipient.server.sql.allowWrites();
  const { host, port, user, password } = await jobs.donor();
  const bare = async () => {
    const [copy, archive] = [
      join(sandbox.directory, 'copy'),
      join(sandbox.directory, 'copy.tar.zst'),
    ];
    const started = performance.now();
    await recipient.server.sql.write(
      { what: 'clone', deadlineMs: 3_600_000, signal: NEVER },
      async (session) => {
        await session.execute(`SET GLOBAL clone_valid_donor_list='${host}:${port}'`);
        await session.execute(
          `CLONE INSTANCE FROM '${user}'@'${host}':${port} IDENTIFIED BY '${password}' DATA DIRECTORY='${copy}' REQUIRE SSL`,
        );
      },
    );
    const script = 'tar -C "$0" -c . | zstd -1 -q -o "$1" && sync "$1"';
    await promisify(execFile)('bash', ['-o', 'pipefail', '-c', script, copy, archive]);
    const seconds = (performance.now() - started) / 1_000;
    for (const path of [copy, archive]) await rm(path, { recursive: true });
    print(`CLONE and tar | zstd -1: ${seconds.toFixed(1)} s`);
    return seconds;
  };
  await demo.sql(`CREATE TABLE app.n (id INT PRIMARY KEY);
    INSERT INTO app.n WITH RECURSIVE n AS (SELECT 1 i UNION ALL SELECT i + 1 FROM n WHERE i < 200) SELECT i FROM n`);
  await grow(SMALL_MB);
  const peaks = [(await backup(true)).peakMiB];
  await grow(megabytes);
  peaks.push((await backup(true)).peakMiB);
  const ratios: number[] = [];
  for (let pair = 0; pair < pairs; pair += 1) {
    const first = pair % 2 === 0 ? await bare() : null;
    const { seconds, peakMiB } = await backup();
    ratios.push(seconds / (first ?? (await bare())));
    peaks.push(peakMiB);
  }
  const median = ratios.toSorted((a, b) => a - b)[Math.floor(pairs / 2)];
  print(`Median ratio ${median.toFixed(2)} (${ratios.map((it) => it.toFixed(2)).join(', ')})`);
  process.exitCode = median <= TARGET_RATIO && Math.max(...peaks) <= TARGET_MIB ? 0 : 1;
} finally {
  await Promise.all([demo.close(), sandbox.close(), minio.stop()]);
}
