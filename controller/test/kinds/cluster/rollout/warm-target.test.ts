/** Planned changes of primary wait for a warm replica, within a limit. */
import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import {
  aRunningCluster,
  ask,
  restarts as moves,
  operations,
} from '../support/a-running-cluster.ts';
import { pass, reporting, statusOf } from '../support/passing-time.ts';

const COLD = { percent: 37, warmingForMs: 1_000 };
const WARM = { percent: 95, warmingForMs: 1_000 };
const NO_CLIENTS = { replicas: 'accepted', clients: 'refused', cause: 'init_connect fails' };

async function aColdCluster(spec = {}) {
  const world = await aRunningCluster(spec);
  const warmth = { 'demo-1': COLD, 'demo-2': COLD };
  reporting(world, ({ member }) => (warmth[member] ? { warmth: warmth[member] } : {}));
  return { world, warmth };
}

const switchovers = (world) => moves(world).filter((it) => it.startsWith('switchover'));

suite('a requested switchover', () => {
  test('waits for its target, says so, and is then ordered once', async () => {
    const { world, warmth } = await aColdCluster();
    warmth['demo-1'] = WARM;
    ask(world, 'switchover', 'a to=demo-2 timeout=5m');
    await pass(world, 60);
    assert.deepEqual(moves(world), []);
    assert.match(operations(world)[0].message, /^Waiting until .* of demo-2 \(30% warm\) is still/);
    const members = statusOf(world).members.map((it) => `${it.warmPercent} ${it.warming}`);
    assert.deepEqual(members, ['undefined undefined', '90 undefined', '30 true']);
    warmth['demo-2'] = WARM;
    await pass(world, 5);
    assert.deepEqual(moves(world), ['switchover from demo-0 to demo-2']);
    const [{ state, waitsUntil }] = operations(world);
    assert.deepEqual([state, waitsUntil], ['Done', undefined]);
  });

  test('goes ahead when its timeout has passed', async () => {
    const { world } = await aColdCluster();
    ask(world, 'switchover', 'a timeout=20s');
    await pass(world, 19);
    assert.deepEqual(moves(world), []);
    await pass(world, 4);
    assert.equal(moves(world).length, 1);
  });

  for (const silent of ['demo-2', 'demo-0']) {
    test(`goes on waiting when one report of ${silent} is lost`, async () => {
      const { world } = await aColdCluster();
      ask(world, 'switchover', 'a to=demo-2 timeout=5m');
      await pass(world, 2);
      const usual = world.report;
      world.report = (member) => (member === silent ? null : usual(member));
      await pass(world, 1);
      world.report = usual;
      await pass(world, 2);
      assert.deepEqual(moves(world), []);
      assert.match(operations(world)[0].message, /^Waiting until/);
    });
  }

  test('does not count a warm replica that refuses logins', async () => {
    const { world, warmth } = await aColdCluster();
    warmth['demo-1'] = WARM;
    reporting(world, ({ member }) => (member === 'demo-1' ? { logins: NO_CLIENTS } : {}));
    ask(world, 'switchover', 'a');
    await pass(world, 2);
    assert.match(operations(world)[0].message, /^Waiting until .* of demo-2 /);
  });

  for (const [why, report] of [
    ['is warm', WARM],
    ['can get no warmer', { percent: 10 }],
    ['has an agent that does not warm', undefined],
  ]) {
    test(`does not wait if one replica ${why}`, async () => {
      const { world, warmth } = await aColdCluster();
      warmth['demo-2'] = report;
      ask(world, 'switchover', 'a');
      await pass(world, 1);
      assert.equal(moves(world).length, 1);
    });
  }

  for (const [why, change, message] of [
    ['it is withdrawn', (world) => ask(world, 'switchover', null), /withdrawn/],
    ['the cluster is paused', (world) => world.spec({ paused: true }), /paused/],
    ['the primary changes', (world) => (world.primary = 'demo-1'), /demo-0 stopped being/],
  ] as const) {
    test(`is refused if ${why} while it waits`, async () => {
      const { world } = await aColdCluster();
      ask(world, 'switchover', 'a');
      await pass(world, 2);
      change(world);
      await pass(world, 15);
      assert.deepEqual(moves(world), []);
      assert.equal(operations(world)[0].state, 'Refused');
      assert.match(operations(world)[0].message, message);
    });
  }
});

suite('a rolling restart', () => {
  test('does not wait while the primary refuses logins', async () => {
    const { world } = await aColdCluster();
    const isBroken = (member) => member === 'demo-0' && switchovers(world).length === 0;
    reporting(world, ({ member }) => (isBroken(member) ? { logins: NO_CLIENTS } : {}));
    world.spec({ mysql: { config: { init_connect: 'DO 1' } } });
    await pass(world, 20);
    assert.equal(switchovers(world).length, 1);
  });

  for (const [why, report] of [
    ['a replica is warm', WARM],
    ['a replica has been warming for five minutes', { ...COLD, warmingForMs: 300_000 }],
  ]) {
    test(`restarts the replicas, and switches over when ${why}`, async () => {
      const { world, warmth } = await aColdCluster();
      ask(world, 'restart', 'a');
      await pass(world, 20);
      assert.deepEqual(moves(world), ['delete Pod demo-2', 'delete Pod demo-1']);
      assert.match(operations(world)[0].message, /waiting: the buffer pool of demo-1 .* or demo-2/);
      warmth['demo-2'] = report;
      await pass(world, 10);
      assert.equal(switchovers(world).length, 1);
      assert.equal(operations(world)[0].state, 'Done');
    });
  }
});

suite('spec.primary', () => {
  test('switches back only to a warm member', async () => {
    const { world, warmth } = await aColdCluster();
    world.spec({ primary: { preferred: { members: ['demo-1'] }, switchBack: { delay: '0s' } } });
    await pass(world, 10);
    assert.deepEqual(switchovers(world), []);
    warmth['demo-1'] = WARM;
    await pass(world, 3);
    assert.deepEqual(switchovers(world), ['switchover from demo-0 to demo-1']);
  });
});
