/** The current command restores a table of a cluster whose operator and agents are those of 0.4.0. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { CURRENT_ROOT, FIFTH_RELEASE, releasedRoot } from '../../../compatibility/released.ts';
import { findArchived, startWithBackup } from '../../../support/backup/restore-demo.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();

test('with older agents, the command restores a table itself', {
  skip: 'reason' in found && found.reason,
}, async (t) => {
  const demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
  t.after(() => demo.close());
  demo.main = join(await releasedRoot(FIFTH_RELEASE), 'cli/src/main.ts');
  await startWithBackup(demo, { replicas: 1 });
  await demo.sql('TRUNCATE t; CREATE TRIGGER later BEFORE INSERT ON t FOR EACH ROW SET NEW.id = 2');
  const point = ['--before-gtid', (await findArchived(demo, 'TRUNCATE t')).gtid];
  demo.main = join(CURRENT_ROOT, 'cli/src/main.ts');
  const { code, out, err } = await demo.run(
    'restore',
    'demo',
    '--table',
    'app.t',
    '--overwrite',
    ...point,
  );
  assert.equal(code, 0, err);
  assert.match(err, /runs in this command.*A Job requires a newer agent/);
  assert.match(out, /Restored 1 table and 1 row/);
  assert.equal(await demo.sql('INSERT INTO t VALUES (9); SELECT id FROM t ORDER BY id'), '1\n2');
});
