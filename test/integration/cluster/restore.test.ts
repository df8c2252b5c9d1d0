/** A table is dropped by mistake, and comes back first in a new cluster and then in place. */
import assert from 'node:assert/strict';
import { after, it } from 'node:test';
import { SECRETS } from '@radondb/kube/resources';
import { findArchived, startWithBackup } from '../../support/backup/restore-demo.ts';
import { declaredObjects } from '../../support/cluster/declared-objects.ts';
import { DemoCluster } from '../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;
const [PASSWORD, ROTATED] = ['Test-pw-12345', 'Test-pw-67890'];

it('restores to just before a DROP TABLE that backup find has located', { skip }, async (t) => {
  const demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
  after(() => demo.close());
  await startWithBackup(demo, { replicas: 1 });
  const objects = declaredObjects(demo);
  await Promise.all([
    objects.user('leaver', PASSWORD),
    objects.user('kept', PASSWORD, { reclaimPolicy: 'Retain' }),
    objects.user('stays', PASSWORD),
    objects.user('rotated', PASSWORD),
  ]);
  await demo.sql(
    'INSERT INTO t VALUES (2), (3); DROP TABLE t; CREATE TABLE later (id INT PRIMARY KEY)',
  );
  const { gtid } = await findArchived(demo, 'DROP TABLE');

  const tooEarly = await demo.run(
    'restore',
    'demo',
    '--into',
    'copy',
    '--to-time',
    '2020-01-01T00:00:00Z',
  );
  assert.equal(tooEarly.code, 1);
  assert.match(tooEarly.err, /The earliest point that can be restored is 20/);
  assert.match(
    await demo.ok('restore', 'demo', '--dry-run', '--before-gtid', gtid),
    /Replay: .* segment/,
  );

  const out = await demo.ok(
    'restore',
    'demo',
    '--into',
    'copy',
    '--replicas',
    '3',
    '--before-gtid',
    gtid,
  );
  assert.match(out, /Restored backup \S+ and \d+ archived transactions/);
  const sql = 'INSERT INTO t VALUES (4); SELECT GROUP_CONCAT(id ORDER BY id) FROM t; SHOW TABLES';
  assert.equal(
    await demo.ok('mysql', 'copy', '--', '--skip-column-names', '-e', sql),
    '1,2,3,4\nt\n',
  );
  const onReplica = [
    '--replica',
    '--',
    '--skip-column-names',
    '-e',
    'SELECT COUNT(*) FROM t WHERE id < 4',
  ];
  assert.equal(await demo.ok('mysql', 'copy', ...onReplica), '3\n');

  await t.test('in place, where an account that was deleted since is locked', async () => {
    const isRotated = async () => (await objects.login('rotated', ROTATED)) === 'ok';
    await objects.patch(SECRETS, 'rotated', { data: { password: btoa(ROTATED) } });
    await Promise.all(['leaver', 'kept'].map(objects.deleteUser));
    await demo.eventually('the new password', isRotated);
    const result = await demo.ok('restore', 'demo', '--in-place', '--before-gtid', gtid, '--yes');
    assert.match(result, /after that point, and are locked: 'leaver'@'%'\./);
    assert.equal(await demo.sql(sql), '1,2,3,4\nt');
    const logins = ['leaver', 'kept', 'stays'].map((user) => objects.login(user, PASSWORD));
    assert.deepEqual(await Promise.all(logins), ['3118', 'ok', 'ok']);
    await demo.eventually('the new password to return', isRotated);
    assert.equal(await objects.login('rotated', PASSWORD), '1045');
  });
});
