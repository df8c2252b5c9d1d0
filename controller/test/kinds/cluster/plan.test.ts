/** The controller creates the objects of a MysqlCluster, and corrects drift. */
import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { CONFIG_MAPS, SECRETS, SERVICES } from '@radondb/kube/resources';
import { planMysqlCluster } from '../../../src/kinds/cluster/plan.ts';
import { aRunningCluster, condition, restarts } from './support/a-running-cluster.ts';
import { converge, reconcileOnce } from './support/reconcile-once.ts';
import { at, dataOf, World } from './support/world.ts';

suite('a MysqlCluster is reconciled', () => {
  test('a new one becomes three members, Ready, and then there is nothing to do', async () => {
    const world = new World();
    const { status } = await converge(world);
    assert.equal(world.running().length, 3);
    assert.equal(condition(status, 'Ready'), 'True AllMembersReady');
    assert.equal(condition(status, 'Reconciling'), 'False UpToDate');
    assert.equal(condition(status, 'Stalled'), 'False Progressing');
    assert.equal(condition(status, 'ConfigApplied'), 'True AllCurrent');
    assert.equal(condition(status, 'PendingRestart'), 'False AllCurrent');
    assert.equal(condition(status, 'Paused'), 'False NotPaused');
    assert.equal(status.readyMembers, '3/3');
    assert.equal(
      status.selector,
      'app.kubernetes.io/name=mysql,radondb.com/cluster=demo,!radondb.com/reader',
    );
    assert.deepEqual(status.endpoints, {
      primary: 'demo-primary.shop.svc:3306',
      replicas: 'demo-replicas.shop.svc:3306',
    });
    assert.deepEqual(restarts(world), [], 'nobody was restarted');
    assert.deepEqual(world.events.map((it) => it.reason).sort(), [
      'CertificatesRenewed',
      'Created',
      'CredentialsGenerated',
    ]);
  });

  test('no member may bootstrap a raft log once the cluster has accepted writes', async () => {
    const world = await aRunningCluster();
    const config = () => JSON.parse(dataOf(world.get(CONFIG_MAPS, 'demo-config'), 'cluster.json'));
    assert.equal(config().bootstrap, false);
    assert.equal(config().clusterId, 'uid-of-the-cluster');
  });

  test('that takes writes is not Ready while its Service does not find the primary', async () => {
    const world = new World();
    world.labelsRefused = true;
    await converge(world);
    const ready = async () => condition((await reconcileOnce(world)).status, 'Ready');
    assert.equal(await ready(), 'True AllMembersReady', 'the label may be on its way');
    world.nowMs += 11_000;
    assert.equal(await ready(), 'False PrimaryNotLabelled');
    world.labelsRefused = false;
    world.settle();
    assert.equal(await ready(), 'True AllMembersReady');
  });

  test('the same observation gives the same plan', async () => {
    const world = new World();
    for (let turn = 0; turn < 4; turn += 1) {
      const seen = await world.observe();
      assert.deepEqual(planMysqlCluster(seen), planMysqlCluster(seen));
      await reconcileOnce(world);
      world.settle();
    }
  });

  test('a manual edit of a managed field is reverted, and an added field is kept', async () => {
    const world = await aRunningCluster();
    world.edit(SERVICES, 'demo-primary', {
      metadata: { annotations: { theirs: 'stays' } },
      spec: { selector: { 'radondb.com/role': 'replica' }, sessionAffinity: 'None' },
    });
    await converge(world);
    const service = world.get(SERVICES, 'demo-primary');
    assert.equal(at(service, 'spec', 'selector', 'radondb.com/role'), 'primary');
    assert.equal(at(service, 'metadata', 'annotations', 'theirs'), 'stays');
    assert.equal(at(service, 'spec', 'sessionAffinity'), 'None');
    assert.deepEqual(world.writes, ['apply Service demo-primary']);
  });

  test('a deleted object is recreated', async () => {
    const world = await aRunningCluster();
    world.remove(CONFIG_MAPS, 'demo-config');
    world.remove(SERVICES, 'demo-any');
    await converge(world);
    const text = dataOf(world.get(CONFIG_MAPS, 'demo-config'), 'cluster.json');
    assert.equal(JSON.parse(text).members.length, 3);
    assert.equal(JSON.parse(text).bootstrap, false);
    assert.notEqual(world.get(SERVICES, 'demo-any'), undefined);
    assert.deepEqual(restarts(world), []);
  });

  test('passwords are made once and kept, whatever else changes', async () => {
    const world = await aRunningCluster();
    const before = world.get(SECRETS, 'demo-credentials')!['data'];
    world.spec({ mysql: { config: { table_open_cache: 300 } } });
    await converge(world);
    assert.deepEqual(world.get(SECRETS, 'demo-credentials')!['data'], before);
  });
});
