/** After an upgrade of the operator, the current Job backs up members that keep the released agent. */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { pino } from 'pino';
import { preparePrograms } from '../../../../local-runtime/src/programs.ts';
import { releasedRoot } from '../../../compatibility/released.ts';
import { backupJobsOf } from '../../../support/backup/backup-job.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found && found.reason;

test('members with the released agent get format 1, which they restore', { skip }, async (t) => {
  const demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
  t.after(() => demo.close());
  demo.main = join(await releasedRoot(), 'cli/src/main.ts');
  const manifest = join(import.meta.dirname, '../../../support/cluster/one-voter.yaml');
  await demo.ok('up', '--detach', '--timeout', '180s', '--file', manifest);
  await demo.sql('CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (7)');

  const folder = join(demo.folder, 'current');
  await mkdir(folder);
  const { worker } = await preparePrograms(folder, pino({ level: 'silent' }));
  const jobs = await backupJobsOf(demo, worker);
  const task = { kind: 'backup', owner: { name: 'one', uid: 'one' }, verify: false };
  const store = join(demo.data, 'backups');
  const job = await jobs.start(
    { store: { volume: {} }, task },
    { RADONDB_STORE_VOLUME_DIR: store },
  );
  const { code, log, backup } = await job.done;
  assert.equal(code, 0, log);
  const [stored] = globSync(join(store, `**/${backup.id}/manifest.json`));
  assert.equal(JSON.parse(readFileSync(stored, 'utf8')).formatVersion, 1);

  await demo.ok('restore', 'demo', '--into', 'copy', '--backup', backup.id);
  assert.equal(await demo.ok('mysql', 'copy', '--', '-Ne', 'SELECT id FROM t'), '7\n');
});
