import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { requireRoom, watchSpace } from '../../lib/transfer/src/tables/room.ts';
import { describeChildren } from '../../lib/transfer/src/tables/surprises.ts';
import { wantedOf } from '../../lib/transfer/src/tables/wanted.ts';
import { isolate } from '../src/restore/tables/isolation.ts';

const GIB = 2 ** 30;
const service = (selector, targetPort = 3306) => ({
  metadata: { name: 'db' },
  spec: { selector, ports: [{ port: 1, targetPort }] },
});
const isolated = (pod, services) =>
  isolate({ pod }, { metadata: { name: 'demo' }, spec: { pod } }, 'demo-scratch', services);

test('the space check counts the logs and a reserve', () => {
  const check = (rows, indexes, more = {}) =>
    requireRoom(
      { spec: { storage: { size: '10Gi', ...more } }, status: { storage: { usedPercent: 80 } } },
      { rowBytes: rows * GIB, indexBytes: indexes * GIB },
    );
  check(0.4, 0.2);
  assert.throws(() => check(0.6, 0), /binary and relay logs.*Increase spec.storage/);
  assert.throws(() => check(0, 1.8), /as a reserve/);
  check(4, 0, { expand: { maximum: '1Ti' } });
});

test('the copy stops when a volume becomes low on space, but not when the API fails', async (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  const conditions = [
    { type: 'DiskSpace', status: 'False', reason: 'DiskNearlyFull', message: 'Low.' },
  ];
  const answers = [{}, null, { status: { conditions } }];
  using space = watchSpace({}, async () => answers.shift() ?? assert.fail('unreachable'));
  while (answers.length > 0) {
    assert.equal(space.signal.aborted, false);
    t.mock.timers.tick(2_000);
    await setImmediate();
  }
  assert.match(space.signal.reason.message, /low on space. Low/);
});

test('the scratch pod has nothing that attracts clients or displaces live pods', () => {
  const affinity = (matchLabels) => ({
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [{ labelSelector: { matchLabels } }],
    },
  });
  const labels = { tier: 'db', team: 'shop' };
  const pod = { labels, sidecars: [{}], priorityClassName: 'high', affinity: affinity(labels) };
  const services = [service({ tier: 'db', 'radondb.com/role': 'primary' }), service({ team: 'x' })];
  assert.deepEqual(isolated(pod, services).spec.pod, {
    labels: { team: 'shop' },
    affinity: affinity({ 'radondb.com/cluster': 'demo-scratch' }),
  });
  const blind = isolated(pod, undefined);
  assert.deepEqual(blind.spec.pod.labels, {});
  assert.match(blind.warnings.join(), /permission to list Services.*without the label tier/);
});

test('a Service for the clients of every cluster stops the restore', () => {
  const all = { 'app.kubernetes.io/name': 'mysql' };
  for (const port of [3306, 'primary-proxy'])
    assert.throws(() => isolated(undefined, [service(all, port)]), /Service db would send clients/);
  const own = ['demo', 'demo-scratch'].map((it) => service({ 'radondb.com/cluster': it }));
  assert.deepEqual(
    isolated(undefined, [service(all, 9104), service(undefined), ...own]).warnings,
    [],
  );
});

test('children are named as far as a cascade reaches', () => {
  const keys = [
    'a t CASCADE',
    'b a SET NULL',
    'a b CASCADE',
    'c t RESTRICT',
    'd c CASCADE',
    'e a RESTRICT',
  ].map((text) => {
    const [child, parent] = text.split(' ').map((name) => ({ schema: 's', name }));
    return { child, parent, actions: `ON DELETE ${text.slice(4)} ON UPDATE NO ACTION` };
  });
  const named = (options) =>
    describeChildren(wantedOf(options), keys)
      .map((it) => /\.`(\w)/.exec(it)[1])
      .join('');
  assert.equal(named({ table: ['s.t'] }), 'acba');
  assert.equal(named({ table: ['s.t', 's.a', 's.b'] }), 'ce');
  assert.equal(named({ table: ['s.t'], as: 'copy' }) + named({ database: 's' }), '');
});
