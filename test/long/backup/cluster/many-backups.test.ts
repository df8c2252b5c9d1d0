/** Velero creates many Backups again. `ADOPTED_BACKUPS` sets their number. */
import assert from 'node:assert/strict';
import { globSync, linkSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { dataObjectsOf } from '@radondb/api/backup';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { conditionOf, holds, manifest, Site } from '../../../support/sites/site.ts';
import { eventually } from '../../../support/wait.ts';

const ORIGIN = 'radondb.com/origin';
const COUNT = Number(process.env['ADOPTED_BACKUPS'] ?? 200);

function controlPlaneOf(runtime) {
  const { pid } = JSON.parse(readFileSync(join(runtime.data, 'lock'), 'utf8'));
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim().split(' ');
  return children.find((it) => readFileSync(`/proc/${it}/cmdline`, 'utf8').includes('--manifests'));
}

function usageOf(pid) {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1].split(' ');
  const [, peakKiB] = /VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'));
  const cpuSeconds = (Number(fields[11]) + Number(fields[12])) / 100;
  return { cpuSeconds, peakMiB: Math.round(peakKiB / 1_024) };
}

test('a few Jobs adopt many Backups, and find those that are lost', async (t) => {
  const runtime = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
  t.after(() => runtime.close());
  const site = new Site('demo', { runtime, spec: { replicas: 1, backup: { automatic: false } } });
  await site.up();
  await site.waitFor('the cluster is Ready', (it) => holds(it, 'Ready'));
  await site.command('backup', 'create', 'demo', '--name', 'real', '--no-verify');
  const { spec, status, metadata } = await eventually('the origin is recorded', async () => {
    const object = await site.get('backups/real');
    return JSON.parse(object.metadata.annotations[ORIGIN]).result.id && object;
  });
  const [file] = globSync(join(runtime.data, 'backups/**/manifest.json'));
  const [stored, origin] = [readFileSync(file, 'utf8'), metadata.annotations[ORIGIN]].map((json) =>
    JSON.parse(json),
  );
  const isLost = (n: number): boolean => n % 10 === 9;
  const idOf = (n: number): string => `20260101T000000Z-${String(n).padStart(8, '0')}`;

  const pid = controlPlaneOf(runtime);
  const [startedMs, before] = [performance.now(), usageOf(pid)];
  for (let n = 0; n < COUNT; n += 1) {
    const [id, name, uid] = [idOf(n), `old-${n}`, `uid-${n}`];
    const folder = join(dirname(file), '..', id);
    if (!isLost(n)) {
      mkdirSync(folder);
      for (const object of dataObjectsOf(stored))
        linkSync(join(dirname(file), object.file), join(folder, object.file));
      const own = { ...stored, id, owner: { name, uid } };
      writeFileSync(join(folder, 'manifest.json'), JSON.stringify(own));
    }
    const result = { ...origin.result, id, startedAt: new Date(n * 1_000).toISOString() };
    const backup = manifest('Backup', name, spec);
    backup.metadata.annotations = { [ORIGIN]: JSON.stringify({ ...origin, name, uid, result }) };
    await site.create(backup);
  }
  const answered = async () => {
    const all = (await site.list('backups')).filter((it) => it.metadata.name !== 'real');
    return all.every((it) => it.status?.id ?? it.status?.failure) && all;
  };
  const backups = await eventually('all are adopted', answered, {
    withinMs: 300_000,
    everyMs: 3_000,
  });
  const jobs = backups.reduce((sum, it) => sum + (it.status.jobs ?? 0), 0);
  const seconds = Math.round((performance.now() - startedMs) / 1_000);
  const after = usageOf(pid);
  t.diagnostic(`${COUNT} Backups: ${jobs} Jobs, ${seconds} s`);
  t.diagnostic(
    `control plane: ${Math.round(after.cpuSeconds - before.cpuSeconds)} CPU seconds, peak from ${before.peakMiB} to ${after.peakMiB} MiB`,
  );
  assert.ok(jobs <= 3 + COUNT / 20, `${jobs} Jobs`);
  for (const backup of backups) {
    const n = Number(backup.metadata.name.slice('old-'.length));
    assert.deepEqual(
      [conditionOf(backup, 'Ready').reason, backup.status.id, backup.status.storedBytes],
      isLost(n)
        ? ['BackupNotFound', undefined, undefined]
        : ['Completed', idOf(n), status.storedBytes],
    );
  }
});
