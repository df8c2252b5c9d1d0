import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CONFIG_MAPS, NETWORK_POLICIES, SERVICES, STATEFUL_SETS } from '@radondb/kube/resources';
import { isWorthWriting } from '../../../../src/kinds/cluster/reconcile.ts';
import { aRunningCluster, condition, restarts } from '../support/a-running-cluster.ts';
import { converge } from '../support/reconcile-once.ts';
import { dataOf } from '../support/world.ts';

const ON = { binlog: { endpoint: true } };
const configOf = (world) =>
  JSON.parse(dataOf(world.get(CONFIG_MAPS, 'demo-config'), 'cluster.json'));

test('the endpoint is enabled and disabled without a restart', async () => {
  const world = await aRunningCluster({ networkPolicy: { clients: [{ podSelector: {} }] } });
  const [config, set] = [configOf(world), world.get(STATEFUL_SETS, 'demo').spec];
  const isAdmitted = () =>
    JSON.stringify(world.get(NETWORK_POLICIES, 'demo').spec).includes('6449');
  assert.equal(isAdmitted(), false);

  world.spec({ ...ON, routing: { binlog: { type: 'NodePort', annotations: { team: 'data' } } } });
  await converge(world);
  const { spec, metadata } = world.get(SERVICES, 'demo-binlog');
  const { selector } = world.get(SERVICES, 'demo-primary').spec;
  assert.deepEqual(spec.selector, { ...selector, 'app.kubernetes.io/instance': 'demo' });
  assert.deepEqual([spec.type, metadata.annotations.team], ['NodePort', 'data']);
  assert.deepEqual([spec.ports[0].port, spec.ports[0].targetPort], [3306, 6449]);
  assert.deepEqual([configOf(world).binlogEndpoint, isAdmitted()], [true, true]);
  assert.ok(world.writes.includes('configure demo-0'));
  assert.deepEqual(world.get(STATEFUL_SETS, 'demo').spec, set);
  const { status } = world.cluster;
  assert.equal(status.endpoints.binlog, 'demo-binlog.shop.svc:3306');
  assert.equal(condition(status, 'BinlogEndpointReady'), 'Unknown EndpointStarting');
  assert.equal(condition(status, 'Ready'), 'True AllMembersReady');

  world.spec({ binlog: { endpoint: false } });
  await converge(world);
  assert.deepEqual([world.get(SERVICES, 'demo-binlog'), isAdmitted()], [undefined, false]);
  assert.deepEqual(configOf(world), config);
  assert.deepEqual(restarts(world), []);
});

test('a Service of that name that the cluster does not own is kept', async () => {
  const world = await aRunningCluster(ON);
  world.edit(SERVICES, 'demo-binlog', { metadata: { ownerReferences: null } });
  world.spec({ binlog: null });
  await converge(world);
  assert.ok(world.get(SERVICES, 'demo-binlog'));
});

test("a consumer's progress waits for the periodic write of the status", () => {
  const consumer = { user: 'cdc', serverId: 7, connected: true, position: 'a', lagSeconds: 0 };
  const isWritten = (change, isDue = false) => {
    const cluster = { status: { binlogConsumers: [consumer] } };
    return isWorthWriting(cluster, { binlogConsumers: [{ ...consumer, ...change }] }, isDue);
  };
  const progress = { position: 'b', lagSeconds: 9, transactionsBehind: 4 };
  assert.deepEqual([isWritten(progress), isWritten(progress, true)], [false, true]);
  assert.deepEqual([isWritten({ connected: false }), isWritten({ error: 'gone' })], [true, true]);
});
