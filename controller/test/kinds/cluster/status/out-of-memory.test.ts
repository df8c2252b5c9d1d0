import assert from 'node:assert/strict';
import { test } from 'node:test';
import { objectKey } from '@radondb/kube/clusters';
import { PODS } from '@radondb/kube/resources';
import { Registry } from 'prom-client';
import { cachedPart } from '../../../../src/cached-objects.ts';
import { registerConditionMetrics } from '../../../../src/kinds/cluster/status/metrics.ts';
import { outOfMemory, withOomCauses } from '../../../../src/kinds/cluster/status/out-of-memory.ts';

const time = (seconds: number): string => new Date(seconds * 1_000).toISOString();
const KILLED = { reason: 'OOMKilled', exitCode: 137, startedAt: time(10), finishedAt: time(100) };

function plan({ terminated, report = null, status = {}, nowMs = 101_000 }) {
  const containerStatuses = [{ name: 'mysql', state: {}, lastState: { terminated } }];
  const pod = cachedPart(PODS)({ metadata: {}, status: { containerStatuses } });
  const objects = new Map([[objectKey('Pod', 'demo-0'), pod]]);
  const reports = new Map([['demo-0', report]]);
  return outOfMemory({ cluster: { status }, objects, reports, nowMs });
}

for (const [killed, seen] of [
  ['container', { terminated: KILLED }],
  ['mysqld', { report: { oomKilledAtMs: 100_000 } }],
])
  test(`a killed ${killed} gives one event, and a condition for an hour`, () => {
    const { fields, events, conditions } = plan(seen);
    assert.deepEqual(fields.oomKills, [{ member: 'demo-0', at: time(100), killed }]);
    assert.match(events[0].note, /^demo-0 ran out of memory/);
    for (const later of [seen, {}])
      assert.deepEqual(plan({ ...later, status: fields }), { fields, conditions, events: [] });
    assert.deepEqual(plan({ ...seen, status: fields, nowMs: 3_700_000 }), { fields });
  });

test('a container that ended for another reason is not reported', () => {
  for (const other of [{ reason: 'Error' }, { exitCode: 1 }, { finishedAt: null }])
    assert.deepEqual(plan({ terminated: { ...KILLED, ...other } }), {});
  const status = plan({ report: { oomKilledAtMs: 50_000 } }).fields;
  assert.deepEqual(plan({ terminated: KILLED, status }).fields, status);
});

test('the alert has its series', async () => {
  const cluster = { metadata: { name: 'demo' }, status: plan({ terminated: KILLED }) };
  const registry = new Registry();
  registerConditionMetrics(registry, { of: () => ({ store: [cluster] }) });
  assert.match(await registry.metrics(), /condition="OutOfMemory",reason="OOMKilled"} 1/);
});

test('only the failover that the kill caused names it, and only once', () => {
  const failover = { kind: 'failover', from: 'demo-0', noticedAt: time(99), cause: 'exited' };
  const others = [
    { from: 'demo-1' },
    { kind: 'switchover' },
    { noticedAt: time(110) },
    { noticedAt: time(30) },
  ];
  const status = withOomCauses({
    ...plan({ terminated: KILLED }).fields,
    failovers: [{ unavailableMs: 1 }, ...others].map((it) => ({ ...failover, ...it })),
    lastFailover: { cause: 'exited' },
  });
  const named = 'exited (demo-0 ran out of memory)';
  assert.deepEqual(
    status.failovers.map(({ cause }) => cause),
    [named, ...others.map(() => 'exited')],
  );
  assert.equal(status.lastFailover.cause, named);
  assert.deepEqual(withOomCauses(status), status);
});

test('a failover names the kill that ended a long stall', () => {
  const failovers = [{ kind: 'failover', from: 'demo-0', noticedAt: time(80), cause: 'silent' }];
  const status = withOomCauses({ ...plan({ terminated: KILLED }).fields, failovers });
  assert.equal(status.failovers[0].cause, 'silent (demo-0 ran out of memory)');
});
