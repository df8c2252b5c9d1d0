/** One backup or restore, by the operator's code or by standard tools. */
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { JOB_NODE_ARGS } from '../../lib/api/src/backup/index.ts';
import { withPrivateServer } from '../../lib/mysql/src/server/index.ts';
import { backupJobsOf } from '../../test/support/backup/backup-job.ts';
import { NEVER } from '../../test/support/mysql/mysqld-sandbox.ts';

const USAGE = ['--import', join(import.meta.dirname, 'peak-memory.ts')];
const USE = { what: 'benchmark', deadlineMs: 3_600_000, signal: NEVER };

/** A store, with the variables by which a process reaches it. */
export interface Target {
  readonly name: string;
  readonly settings: object;
  readonly env: Readonly<Record<string, string>>;
}

export const print = (line: string) => process.stdout.write(`${line}\n`);
const secondsSince = (startedMs: number) => (performance.now() - startedMs) / 1_000;
const peakIn = (log: string): number => JSON.parse(/^usage (.*)$/m.exec(log)?.[1] ?? '').peakMiB;
const remove = (path: string) => rm(path, { recursive: true, force: true });
const shell = (script: string, ...args: string[]) =>
  promisify(execFile)('bash', ['-o', 'pipefail', '-c', script, ...args]);

export async function openRuns(demo, sandbox) {
  const jobs = await backupJobsOf(demo);
  const recipient = await sandbox.running('recipient');
  await recipient.server.sql.allowWrites();
  const { mysqld } = recipient.config;
  const [work, folder, archive] = ['work', 'copy', 'copy.tar.zst'].map((it) =>
    join(sandbox.directory, it),
  );
  const place = { directory: work, mysqld, serverArgs: mysqld.serverArgs };
  await mkdir(work);
  // No run pays for writing back the files of the one before it.
  const settle = () => shell('sync --file-system "$0"', work);

  const bench = { jobs, recipient, work, folder, archive, place, settle };
  return { timeline: jobs.timeline, ...ownRuns(bench), ...bareRuns(bench) };
}

function ownRuns({ jobs, work, folder, place, settle }) {
  async function backup({ name, settings: store, env }: Target, { isKilled = false } = {}) {
    const task = { kind: 'backup', owner: { name: 'bench', uid: randomUUID() }, verify: false };
    const start = () => jobs.start({ store, task }, { ...env, RADONDB_DATA_DIR: work }, USAGE);
    if (isKilled) {
      const { child, done, progress } = await start();
      for (let now = null; !(now?.phase === 'Uploading' && now.bytesDone > now.bytesTotal / 2);) {
        assert.equal(child.exitCode, null, 'the Job ended before it could be killed');
        await sleep(20);
        now = await progress();
      }
      child.kill('SIGKILL');
      await done;
    }
    await settle();
    const started = performance.now();
    const { code, log, backup } = await (await start()).done;
    const seconds = secondsSince(started);
    assert.equal(code, 0, log);
    const phases = [...log.matchAll(/"time":(\d+),"phase":"(\w+)"/g)]
      .map(([, time, phase]) => ({ phase, at: (+time - performance.timeOrigin - started) / 1_000 }))
      .filter(({ phase }, index, all) => phase !== all[index - 1]?.phase);
    const upload = phases.findIndex(({ phase }) => phase === 'Uploading');
    const transferSeconds = phases[upload + 1].at - phases[upload].at;
    const sizes = `${Math.round(backup.bytes / 1e6)} MB as ${Math.round(backup.storedBytes / 1e6)} MB`;
    const steps = phases.map(({ phase, at }) => `${phase} ${at.toFixed(1)}`).join(', ');
    const peakMiB = peakIn(log);
    print(
      `Job to ${name}: ${sizes}, ${seconds.toFixed(1)} s, ${peakMiB.toFixed(0)} MiB (${steps})`,
    );
    return { seconds, transferSeconds, peakMiB, ...backup };
  }

  async function restore({ name, settings, env }: Target, { isKilled = false } = {}) {
    const run = async (killsMidway: boolean) => {
      const program = join(import.meta.dirname, 'restore.ts');
      const args = ['--conditions=@radondb/source', ...JOB_NODE_ARGS, ...USAGE, program];
      const child = spawn(process.execPath, args, { env: { ...process.env, ...env } });
      child.stdin.end(JSON.stringify({ settings, timeline: jobs.timeline, place, folder }));
      let log = '';
      for (const stream of [child.stdout, child.stderr]) {
        stream.on('data', (text) => {
          log += text;
          if (killsMidway && log.includes('isHalf')) child.kill('SIGKILL');
        });
      }
      const [code] = await once(child, 'close');
      assert.equal(code, killsMidway ? null : 0, log);
      return log;
    };
    if (isKilled) await run(true);
    await settle();
    const log = await run(false);
    await remove(folder);
    const { seconds, transferSeconds } = JSON.parse(/^{"seconds".*$/m.exec(log)?.[0] ?? '');
    const peakMiB = peakIn(log);
    print(
      `Restore from ${name}: ${seconds.toFixed(1)} s, ${peakMiB.toFixed(0)} MiB (download ${transferSeconds.toFixed(1)} s)`,
    );
    return { seconds, transferSeconds, peakMiB };
  }

  async function clear({ settings: store, env }: Target, id: string) {
    const task = { kind: 'delete', id, timelineEnded: true };
    const { code, log } = await (await jobs.start({ store, task }, env)).done;
    assert.equal(code, 0, log);
  }

  return { backup, restore, clear };
}

function bareRuns({ jobs, recipient, folder, archive, place, settle }) {
  async function bareBackup() {
    const { host, port, user, password } = await jobs.donor();
    await settle();
    const started = performance.now();
    await recipient.server.sql.write(USE, async (session) => {
      await session.execute(`SET GLOBAL clone_valid_donor_list='${host}:${port}'`);
      await session.execute(
        `CLONE INSTANCE FROM '${user}'@'${host}':${port} IDENTIFIED BY '${password}' DATA DIRECTORY='${folder}' REQUIRE SSL`,
      );
    });
    const cloned = secondsSince(started);
    await shell('tar -C "$0" -c . | zstd -1 -q -o "$1" && sync "$1"', folder, archive);
    const seconds = secondsSince(started);
    for (const path of [folder, archive]) await remove(path);
    print(`CLONE and tar | zstd -1: ${seconds.toFixed(1)} s (CLONE ${cloned.toFixed(1)} s)`);
    return { seconds };
  }

  /** @param stored the folder of a backup in a volume store */
  async function bareRestore(stored: string, settings: Record<string, string>) {
    await mkdir(folder);
    await settle();
    const started = performance.now();
    await shell('cat "$0"/data-* | zstd -d | tar -x -C "$1"', stored, folder);
    const unpacked = secondsSince(started);
    const seconds = await withPrivateServer(place, { folder, settings, signal: NEVER }, (server) =>
      server.sql.use(USE, (session) => session.rows('SELECT 1').then(() => secondsSince(started))),
    );
    await remove(folder);
    print(
      `zstd -d | tar and a start: ${seconds.toFixed(1)} s (unpacking ${unpacked.toFixed(1)} s)`,
    );
    return { seconds };
  }

  return { bareBackup, bareRestore };
}
