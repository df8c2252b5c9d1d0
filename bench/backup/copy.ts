/** Compares the copy Job with `rclone copy` between two S3 servers. See README.md. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { JOB_NODE_ARGS, JOB_VARIABLES, storeVariables } from '../../lib/api/src/backup/index.ts';
import { openStore } from '../../lib/backup/src/store/index.ts';
import { FOLDER, TIMELINE } from '../../lib/backup/test/archiver/an-archive.ts';
import { bundleProgram } from '../../lib/binaries/src/bundle/index.ts';
import { AGENT } from '../../scripts/src/images/product.ts';
import { startMinio } from '../../test/support/backup/minio.ts';
import { fillStore } from '../../test/support/backup/second-store.ts';

const TARGET = { ratio: 0.7, mib: 300 };
const SEGMENT_BYTES = 4e6;
const { values } = parseArgs({
  options: { size: { type: 'string', default: '1' }, pairs: { type: 'string', default: '5' } },
});
const [bytes, pairs] = [Number(values.size) * 1e9, Number(values.pairs)];
assert.ok(bytes > 0 && pairs >= 1, '--size is a number of gigabytes, and --pairs at least 1');
const run = promisify(execFile);
const print = (line: string) => process.stdout.write(`${line}\n`);
print((await run('rclone', ['version'])).stdout.split('\n')[0]);

const folder = await mkdtemp(join(tmpdir(), 'radondb-copy-'));
const [first, second] = [await startMinio(), await startMinio()];
const source = await openStore(first.settings, first.mounts);
const target = await openStore(second.settings, second.mounts);
const common = { PATH: process.env['PATH'], HOME: folder, AWS_EC2_METADATA_DISABLED: 'true' };

/** Of the child processes that have ended. */
async function childrenCpuSeconds(): Promise<number> {
  const fields = (await readFile('/proc/self/stat', 'utf8')).split(') ')[1].split(' ');
  return (Number(fields[13]) + Number(fields[14])) / 100;
}

/** From the start of the process to its exit. Afterwards, the copy is checked and removed. */
async function measure(file: string, args: readonly string[], env: object) {
  await run('sync', ['--file-system', folder]);
  const [startedMs, cpuBefore] = [performance.now(), await childrenCpuSeconds()];
  const running = run(file, args, { env: { ...common, ...env } });
  let mib = 0;
  const sample = async () => {
    const status = await readFile(`/proc/${running.child.pid}/status`, 'utf8').catch(() => '');
    mib = Math.max(mib, Number(/^VmHWM:\s+(\d+)/m.exec(status)?.[1] ?? 0) / 1024);
  };
  const sampling = setInterval(() => void sample(), 50);
  await running.finally(() => clearInterval(sampling));
  const seconds = (performance.now() - startedMs) / 1_000;
  const cpuSeconds = (await childrenCpuSeconds()) - cpuBefore;
  const copied = new Map(await Array.fromAsync(target.list(FOLDER), (it) => [it.key, it.bytes]));
  for await (const it of source.list(FOLDER)) assert.equal(copied.get(it.key), it.bytes, it.key);
  for (const key of copied.keys()) await target.delete(key);
  return { seconds, cpuSeconds, mib };
}

function job() {
  const task = { kind: 'copy', source: first.settings, windowMs: 86_400_000, isComplete: true };
  return measure(process.execPath, [...JOB_NODE_ARGS, join(folder, 'worker.mjs'), 'backup-job'], {
    ...second.env,
    [storeVariables('source').credentialsDir]: first.mounts.credentialsDir,
    [JOB_VARIABLES.request]: JSON.stringify({ store: second.settings, timeline: TIMELINE, task }),
    [JOB_VARIABLES.resultFile]: join(folder, 'result'),
    RADONDB_LISTEN_HOST: '127.254.0.92',
  });
}

function rclone() {
  const remote = (name: string, { endpoint, credentials }) => ({
    [`RCLONE_CONFIG_${name}_TYPE`]: 's3',
    [`RCLONE_CONFIG_${name}_PROVIDER`]: 'Minio',
    [`RCLONE_CONFIG_${name}_ENDPOINT`]: endpoint,
    [`RCLONE_CONFIG_${name}_ACCESS_KEY_ID`]: credentials.accessKeyId,
    [`RCLONE_CONFIG_${name}_SECRET_ACCESS_KEY`]: credentials.secretAccessKey,
  });
  const env = { ...remote('FIRST', first), ...remote('SECOND', second) };
  return measure('rclone', ['copy', `first:${first.bucket}`, `second:${second.bucket}`], env);
}

try {
  const program = AGENT.programs.find(({ file }) => file === 'worker.mjs');
  const { code } = await bundleProgram(join(import.meta.dirname, '../..'), program);
  await writeFile(join(folder, 'worker.mjs'), code);
  // A backup has up to 80 parts of at least 32 MiB, which compress to about a third.
  const parts = Math.min(80, Math.ceil((bytes * 0.9) / 11e6));
  const segments = Math.ceil((bytes * 0.1) / SEGMENT_BYTES);
  const partBytes = Math.ceil((bytes * 0.9) / parts);
  await fillStore(source, { parts, partBytes, segments, segmentBytes: SEGMENT_BYTES });
  print(`${values.size} GB: a backup of ${parts} parts, and ${segments} segments`);
  const [ratios, peaks] = [[], []];
  const described = ({ seconds, cpuSeconds, mib }) =>
    `${seconds.toFixed(1)} s, ${cpuSeconds.toFixed(1)} s of CPU time, ${mib.toFixed(0)} MiB`;
  for (let pair = 0; pair < pairs; pair += 1) {
    const early = pair % 2 === 0 ? await rclone() : null;
    const [ours, theirs] = [await job(), early ?? (await rclone())];
    ratios.push(theirs.seconds / ours.seconds);
    peaks.push(ours.mib);
    print(
      `Job: ${described(ours)}; rclone: ${described(theirs)}; ratio ${ratios.at(-1).toFixed(2)}`,
    );
  }
  const [median, peak] = [ratios.toSorted((a, b) => a - b)[(pairs - 1) >> 1], Math.max(...peaks)];
  const [isFast, isSmall] = [median >= TARGET.ratio, peak <= TARGET.mib];
  const verdict = (isMet: boolean) => (isMet ? 'met' : 'MISSED');
  print(`Speed against rclone: ${median.toFixed(2)}, at least ${TARGET.ratio}: ${verdict(isFast)}`);
  print(`Peak memory: ${peak.toFixed(0)} MiB, at most ${TARGET.mib}: ${verdict(isSmall)}`);
  if (!isFast || !isSmall) process.exitCode = 1;
} finally {
  for (const store of [source, target]) store.close();
  for (const server of [first, second]) await server.stop();
  await rm(folder, { recursive: true, force: true });
}
