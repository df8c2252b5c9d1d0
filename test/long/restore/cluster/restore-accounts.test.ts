/** Who can take over the accounts and schemas of a restored copy. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { NAMESPACES } from '@radondb/kube/resources';
import { findArchived, startWithBackup } from '../../../support/backup/restore-demo.ts';
import { declaredObjects } from '../../../support/cluster/declared-objects.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const [OLD, NEW] = ['Production-pw-1', 'Copy-pw-2'];

describe('the accounts of a copy', { skip: 'reason' in found ? found.reason : false }, () => {
  let [demo, own, tenant, printed] = Array.of();
  const unclaimed = async () =>
    (await demo.status('copy')).conditions.find(({ type }) => type === 'AccountsUnclaimed')
      ?.message;

  before(async () => {
    demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
    await startWithBackup(demo, { replicas: 1, accounts: { namespaces: { from: 'All' } } });
    const origin = declaredObjects(demo);
    const team = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'team' } };
    await origin.create(NAMESPACES, team);
    await origin.database('orders');
    await origin.user('web', OLD, { hosts: ['%', '10.0.0.0/8'] });
    await declaredObjects(demo, { namespace: 'team' }).user('guest', OLD);
    await origin.user('leaver', OLD);
    await demo.sql('CREATE TABLE last (id INT PRIMARY KEY)');
    await origin.deleteUser('leaver');
    const { gtid } = await findArchived(demo, 'TABLE last');
    const into = ['--into', 'copy', '--replicas', '1'];
    printed = await demo.ok('restore', 'demo', ...into, '--before-gtid', gtid);
    own = declaredObjects(demo, { cluster: 'copy' });
    tenant = declaredObjects(demo, { cluster: 'copy', namespace: 'team' });
  });
  after(() => demo?.close());

  it('are reported while they have no object', async () => {
    assert.match(
      printed,
      /takes them over: 'guest'@'%', 'leaver'@'%', 'web'@'%', 'web'@'10.0.0.0\/8'\./,
    );
    await demo.eventually('the condition', unclaimed);
    assert.match(await unclaimed(), /'guest'@'%' \(team\/guest\), 'web'@'%' \(default\/web\)/);
  });

  it('are locked if their MysqlUser was deleted, until there is a new one', async () => {
    await demo.eventually('the lock', async () => (await own.login('leaver', OLD)) === '3118');
    await own.user('back', NEW, { user: 'leaver' });
    assert.equal(await own.login('leaver', NEW), 'ok');
  });

  it('cannot be taken over from another namespace', async () => {
    const refusals = [
      [await tenant.user('thief', NEW, { user: 'web' }), 'default'],
      [await tenant.database('thief', { name: 'orders' }), 'default'],
      [await own.user('thief', NEW, { user: 'guest' }), 'team'],
    ];
    for (const [{ reason, message }, namespace] of refusals) {
      assert.equal(reason, 'Conflict');
      assert.match(message, new RegExp(`only an object in namespace ${namespace}`));
    }
    for (const objects of [own, tenant]) await objects.deleteUser('thief');
    await tenant.deleteDatabase('thief');
    assert.equal(await own.login('web', OLD), 'ok');
  });

  it('go to new objects of their namespace, and lose the old password at once', async () => {
    const results = [
      await own.database('copy-orders', { name: 'orders' }),
      await own.user('copy-web', NEW, { user: 'web' }),
      await tenant.user('copy-guest', NEW, { user: 'guest' }),
    ];
    for (const { status, message } of results) assert.equal(status, 'True', message);
    assert.deepEqual([await own.login('web', NEW), await own.login('web', OLD)], ['ok', '1045']);
    await demo.eventually('the condition to go', async () => (await unclaimed()) === undefined);
    assert.equal(await declaredObjects(demo).login('web', OLD), 'ok');
  });
});
