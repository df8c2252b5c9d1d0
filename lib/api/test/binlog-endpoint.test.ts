import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { needsAttention } from '../src/condition-types.ts';
import { computeStatus } from '../src/status.ts';
import { validateMysqlCluster, validateMysqlClusterUpdate } from '../src/validate/mysql-cluster.ts';
import { validateMysqlUser } from '../src/validate/mysql-user.ts';
import { aCluster, aMemberReport, aMysqlReport, aUser, UUID } from './builders.ts';

const ON = { binlog: { endpoint: true } };
const texts = (found) => found.map(({ field, message }) => `${field} ${message}`).join('\n');

suite('validation', () => {
  const ofUser = (spec) =>
    texts(validateMysqlUser(aUser({ binlogAccess: true, ...spec })).problems);

  test("binlogAccess needs the cluster's namespace, no client certificate and no global grant option", () => {
    assert.equal(ofUser({ tls: { require: 'ssl' } }), '');
    const clusterRef = { name: 'demo', namespace: 'db' };
    assert.match(ofUser({ clusterRef }), /^spec.binlogAccess is allowed only in .* cluster, db,/);
    assert.equal(ofUser({ clusterRef, binlogAccess: false }), '');
    for (const tls of [{ require: 'x509' }, { subject: '/CN=app' }])
      assert.match(ofUser({ tls }), /^spec.binlogAccess cannot be combined with a client cert/);
    const grants = [{ privileges: ['SELECT'], schema: '*', withGrantOption: true }];
    assert.match(ofUser({ grants }), /^spec.binlogAccess cannot be combined with withGrantOption/);
  });

  test('a sidecar can have its port only while the endpoint is disabled', () => {
    const pod = { sidecars: [{ name: 'side', image: 'side', ports: [{ containerPort: 6449 }] }] };
    assert.equal(texts(validateMysqlCluster(aCluster({ pod })).problems), '');
    const { problems } = validateMysqlCluster(aCluster({ pod, ...ON }));
    assert.match(texts(problems), /^spec.pod.sidecars\[0\].ports\[0\].containerPort is 6449/);
  });

  test('settings of a Service that does not exist get a warning, and stay changeable', () => {
    const balanced = (loadBalancerClass, more) =>
      aCluster({ routing: { binlog: { type: 'LoadBalancer', loadBalancerClass } }, ...more });
    const off = validateMysqlClusterUpdate(balanced('a'), balanced('b'));
    assert.equal(texts(off.problems), '');
    assert.match(texts(off.warnings), /^spec.routing.binlog has no effect/);
    const on = validateMysqlClusterUpdate(balanced('a', ON), balanced('b', ON));
    assert.match(texts(on.problems), /^spec.routing.binlog.loadBalancerClass cannot be changed/);
  });

  test('a memory limit with little room for the endpoint gets a warning', () => {
    const warnings = (memory, config = {}, more = ON) => {
      const mysql = { config, resources: { limits: { memory } } };
      return texts(validateMysqlCluster(aCluster({ mysql, ...more })).warnings);
    };
    assert.match(
      warnings('512Mi'),
      /^spec.binlog.endpoint can cause an OOM kill.* \(about 90 MiB\)/,
    );
    assert.match(warnings('2Gi', { innodb_buffer_pool_size: '1280M' }), /leaves 86 MiB/);
    assert.deepEqual([warnings('1Gi'), warnings('2Gi'), warnings('512Mi', {}, {})], ['', '', '']);
  });
});

suite('status', () => {
  const CONSUMER = {
    user: 'cdc',
    host: '%',
    serverId: 7,
    connected: true,
    seenAtMs: 0,
    currentAtMs: 0,
    position: `${UUID}:1-4`,
    retainedAfter: '',
    lagMs: 3_600_500,
    transactionsBehind: 6,
  };
  const LISTENING = { listening: true, consumers: [CONSUMER] };

  function statusOf(binlogEndpoint, { spec = ON, primary = {}, replica = {}, ...input } = {}) {
    const member = (name, changes) => [
      name,
      changes && aMemberReport({ member: name, ...changes }),
    ];
    const asPrimary = {
      role: 'primary',
      state: 'primary',
      mysql: aMysqlReport({ readOnly: false }),
    };
    const reports = new Map([
      member('demo-0', primary && { ...asPrimary, binlogEndpoint, ...primary }),
      member('demo-1', replica),
      member('demo-2', {}),
    ]);
    const now = '2026-01-01T00:00:00Z';
    const status = computeStatus({ cluster: aCluster(spec), reports, now, ...input });
    const found = status.conditions.find(({ type }) => type === 'BinlogEndpointReady');
    const state = found && `${found.status} ${found.reason}${needsAttention(found) ? '!' : ''}`;
    return { status, state, message: found?.message };
  }

  test('the status has no condition without the endpoint', () => {
    const previous = statusOf(LISTENING).status;
    const { status, state } = statusOf(undefined, { spec: {}, previous });
    assert.deepEqual([state, status.binlogConsumers], [undefined, undefined]);
  });

  test('lists a lagging consumer, which does not affect Ready', () => {
    const { status, state } = statusOf(LISTENING);
    assert.equal(state, 'True Listening');
    assert.deepEqual(status.binlogConsumers, [
      {
        user: 'cdc',
        host: '%',
        serverId: 7,
        connected: true,
        position: `${UUID}:1-4`,
        lagSeconds: 3_600,
        transactionsBehind: 6,
      },
    ]);
    assert.equal(status.conditions.find(({ type }) => type === 'Ready').status, 'True');
  });

  test('a failover raises no warning, and keeps the consumers as disconnected', () => {
    const previous = statusOf(LISTENING).status;
    for (const [report, primary, expected] of [
      [undefined, null, 'Unknown NoPrimary'],
      [undefined, {}, 'Unknown EndpointStarting'],
      [{ listening: false, consumers: [] }, {}, 'Unknown EndpointStarting'],
    ]) {
      const { status, state } = statusOf(report, { primary, previous });
      assert.equal(state, expected);
      assert.deepEqual(status.binlogConsumers, [
        { ...previous.binlogConsumers[0], connected: false },
      ]);
    }
  });

  test('says why there is no endpoint', () => {
    const failed = statusOf({ listening: false, error: 'port 6449 is in use', consumers: [] });
    assert.equal(failed.state, 'False NotListening!');
    assert.match(failed.message, /of demo-0 is not listening: port 6449 is in use/);
    assert.equal(statusOf(undefined, { isMigrating: true }).state, 'False Migrating');
    const site = { role: 'standby', loss: null, diverged: null };
    assert.equal(
      statusOf(undefined, { primary: { site, state: 'following' } }).state,
      'False Standby',
    );
  });
});
