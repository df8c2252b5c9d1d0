/** Wrong clocks of the members and of the controller. */
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { suite, test } from 'node:test';
import { SECRETS } from '@radondb/kube/resources';
import { planMysqlCluster } from '../../../src/kinds/cluster/plan.ts';
import { aRunningCluster } from './support/a-running-cluster.ts';
import { converge, reconcileOnce } from './support/reconcile-once.ts';
import { dataOf, type World } from './support/world.ts';

const DAY_MS = 86_400_000;
const skewOf = ({ status }) => status.conditions.find(({ type }) => type === 'ClockSkew');

/** @param takesMs how long each answer is under way */
function setClocks(world: World, aheadMs: Record<string, number>, takesMs = 0): void {
  world.members.status = async ({ member }) => {
    const clockMs = world.nowMs + (aheadMs[member] ?? 0);
    world.nowMs += takesMs;
    return { ...world.report(member), clockMs };
  };
}

function assertAllValid(world: World): void {
  const certificates = ['demo-ca', 'demo-tls'].flatMap((secret) => {
    const found = world.get(SECRETS, secret);
    const names = Object.keys(found['data']).filter((name) => name.endsWith('.crt'));
    return names.map((name) => [name, dataOf(found, name)]);
  });
  assert.ok(certificates.length >= 6);
  for (const [name, pem] of certificates) {
    const { validFromDate, validToDate } = new X509Certificate(pem);
    assert.ok(+validFromDate <= world.nowMs && world.nowMs < +validToDate, name);
  }
}

suite('ClockSkew', () => {
  test('names the members whose clocks differ, until they are nearly right again', async () => {
    const world = await aRunningCluster();
    assert.equal(skewOf(await reconcileOnce(world)), undefined, 'earlier agents report no time');
    setClocks(world, { 'demo-1': 45_000, 'demo-2': -3_000 });
    const { reason, message } = skewOf(await reconcileOnce(world));
    assert.equal(reason, 'ClocksDiffer');
    assert.match(message, /demo-1 is 45 s ahead, demo-2 is 3 s behind/);
    setClocks(world, { 'demo-1': 1_500 });
    assert.ok(skewOf(await reconcileOnce(world)));
    setClocks(world, { 'demo-1': 500 });
    assert.equal(skewOf(await reconcileOnce(world)), undefined);
    setClocks(world, { 'demo-1': 1_500 });
    assert.equal(skewOf(await reconcileOnce(world)), undefined);
  });

  test('does not mistake a slow answer for a wrong clock', async () => {
    const world = await aRunningCluster();
    setClocks(world, {}, 5_000);
    assert.equal(skewOf(await reconcileOnce(world)), undefined);
  });
});

suite('certificates', () => {
  for (const [days, what] of [
    [300, 'renewed'],
    [2_600, 'renewed together with a next CA'],
    [4_000, 'replaced together with their CA'],
  ] as const)
    test(`that a clock ${days} days ahead has ${what} are replaced when it is corrected`, async () => {
      const world = await aRunningCluster();
      const authority = () => dataOf(world.get(SECRETS, 'demo-ca'), 'ca.crt');
      const before = authority();
      world.nowMs += days * DAY_MS;
      await reconcileOnce(world);
      world.nowMs -= days * DAY_MS;
      await converge(world);
      assertAllValid(world);
      assert.equal(authority() === before, days < 3_650);
    });

  test('are left alone by a controller whose clock differs from that of the API server', async () => {
    const world = await aRunningCluster();
    const apiServerMs = world.nowMs;
    for (const days of [300, 4_000, -2]) {
      world.nowMs = apiServerMs + days * DAY_MS;
      const plan = planMysqlCluster({
        ...(await world.observe()),
        apiServerAheadMs: -days * DAY_MS,
      });
      assert.deepEqual(
        plan.actions.filter((it) => it.do === 'renew-certificates'),
        [],
      );
      assert.match(skewOf(plan).message, /the API server is \d+ d \w+.*No certificate is issued/);
    }
  });
});
