import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { UUID } from '../../../mysql/test/binlog/log-builder.ts';
import { publish } from '../../src/job/publish.ts';
import { VolumeStore } from '../../src/store/volume-store.ts';
import { TIMELINE } from '../archiver/an-archive.ts';
import { aFolder } from './chunks.ts';
import { storeInFormat1 } from './format-1.ts';

export const HOUR_MS = 3_600_000;

/** A Job whose store records its writes and deletes, and calls `before` ahead of each. */
export async function aJob(t) {
  const folder = await aFolder(t);
  const store = new VolumeStore(folder, '');
  const calls: string[] = [];
  const hooks = { before: async (_call: string) => {} };
  for (const method of ['put', 'delete'] as const) {
    const real = store[method].bind(store);
    store[method] = async (key, ...rest) => {
      const call = `${method} ${key.split('/').at(-1)}`;
      await hooks.before(call);
      calls.push(call);
      await real(key, ...rest);
    };
  }
  const { signal } = new AbortController();
  return { store, folder, timeline: TIMELINE, signal, report: () => {}, calls, hooks };
}

export const idOf = (last: number) => `20260101T000000Z-${String(last).padStart(8, '0')}`;

/** The manifest of a backup that contains the transactions 1 to `last`. */
export function aManifest(last: number, hoursAgo = 0) {
  const at = new Date(Date.now() - hoursAgo * HOUR_MS).toISOString();
  return {
    formatVersion: 1,
    id: idOf(last),
    timeline: TIMELINE,
    owner: { name: 'nightly', uid: `uid-${last}` },
    donor: 'demo-1',
    startedAt: at,
    consistentAt: at,
    gtids: `${UUID}:1-${last}`,
    historyChecked: true,
    mysql: { version: '9.7.4', settings: {} },
  };
}

async function aDataFolder(t) {
  const folder = await aFolder(t);
  await writeFile(join(folder, 'mysql.ibd'), 'pages');
  return folder;
}

/** It has format 1, whose single data object has a name that a test can predict. */
export async function storeBackup(t, job, manifest) {
  return await storeInFormat1(job, await aDataFolder(t), manifest);
}

/** Stores a backup as a Job does. @param verdicts what the primary answers, in turn */
export async function publishBackup(t, job, manifest, verdicts = ['settled']) {
  const folder = await aDataFolder(t);
  const check = async () => {
    const verdict = verdicts.shift();
    job.calls.push(verdict);
    return { verdict, donorNeeded: false };
  };
  return await publish(job, {
    folder,
    manifest: { ...manifest, formatVersion: 2 },
    source: { check },
  });
}
