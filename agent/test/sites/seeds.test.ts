import assert from 'node:assert/strict';
import { existsSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  aFolder,
  aMember,
  gtids,
  TIMELINE,
  WRITER,
} from '../../../lib/backup/test/archiver/an-archive.ts';
import { aJob, aManifest, storeBackup } from '../../../lib/backup/test/backups/a-backup.ts';
import { isOutOfSpace } from '../../src/ha/member/repair/free-disk-space.ts';
import { seedSources } from '../../src/ha/member/repair/site-seed.ts';
import { Seeds } from '../../src/ha/sites/seeds.ts';

const OTHER_UUID = 'bbbbbbbb-0000-4000-8000-000000000000';

/** A lead, and a shared store with a backup of the transactions 1 to 5. */
async function aLead(t) {
  const job = await aJob(t);
  await storeBackup(t, job, aManifest(5));
  // The worker process inherits it.
  process.env['RADONDB_STORE_VOLUME_DIR'] = job.folder;
  const config = { backup: { store: { volume: {} } }, link: { folder: aFolder(t) } };
  const ask = async () => ({ archive: TIMELINE });
  const seeds = new Seeds({ config, log: { info() {} } }, { ask });
  const writer = { ...WRITER, clusterId: TIMELINE.clusterId };
  const download = async (held, signal = t.signal, onProgress = () => {}) => {
    const context = {
      cluster: { state: { site: { role: 'standby', offered: null, writer } } },
      otherSite: { link: { seeds } },
      series: { program: '9.7' },
      file: { record: {} },
      supervisor: { hasData: held !== '' },
      server: { scan: async () => ({ binlog: gtids(held), relayLog: gtids('') }) },
    };
    const folder = aFolder(t);
    await seedSources(context, { plan: { from: 'site' }, signal }).download(folder, onProgress);
    return existsSync(join(folder, 'mysql.ibd'));
  };
  return { job, download };
}

test('a backup never replaces newer data', async (t) => {
  const { download } = await aLead(t);
  await assert.rejects(download('1-6'), /no usable backup/);
  assert.equal(await download(`1-4,${OTHER_UUID}:1`), true);
  await assert.rejects(download(''), /no usable backup/, 'a backup is tried once');
});

test('a backup is not used if a later segment of the archive is unreadable', async (t) => {
  const { job, download } = await aLead(t);
  const [segment] = await aMember(t).commit(1, 2, 3, 4, 5, 6).archive(job.store, '6');
  writeFileSync(join(job.folder, segment.key), '{');
  await assert.rejects(download(''), /unreadable/);
});

test('a backup is used after a lack of space or a cancellation', async (t) => {
  const { job, download } = await aLead(t);
  const [file] = globSync(`${job.folder}/**/manifest.json`);
  const manifest = readFileSync(file, 'utf8');
  writeFileSync(file, manifest.replace(/"diskBytes": ?\d+/, `"diskBytes":${2 ** 50}`));
  await assert.rejects(download('1'), isOutOfSpace);
  // Without old data to remove, a clone is tried instead.
  await assert.rejects(download(''), (error) => /free/.test(error.message) && !isOutOfSpace(error));
  const canceled = new AbortController();
  await assert.rejects(
    download('', canceled.signal, () => canceled.abort()),
    /aborted/,
  );
  writeFileSync(file, manifest);
  assert.equal(await download(''), true);
});
