import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CONFIG_MAPS, MYSQL_CLUSTERS, PODS } from '@radondb/kube/resources';
import {
  aRunningCluster,
  ask,
  condition,
  operations,
  restarts,
} from '../support/a-running-cluster.ts';
import { notesOf, pass, reporting, statusOf } from '../support/passing-time.ts';
import { dataOf, type World } from '../support/world.ts';

const MINUTE = 60_000;
const CLOSED = { schedule: '0 2 * * *', duration: '1h' };
const prefer = (member: string) => ({ primary: { preferred: { members: [member] } } });
const placed = (world: World) => condition(statusOf(world), 'PrimaryPlaced');
const told = (world: World) =>
  JSON.parse(dataOf(world.get(CONFIG_MAPS, 'demo-config'), 'cluster.json')).election;

/** demo-0 is the primary when the spec changes. */
async function withSpec(spec: Record<string, unknown>): Promise<World> {
  const world = await aRunningCluster();
  reporting(world, () => ({}));
  world.spec(spec);
  return world;
}

function failOver(world: World, to: string): void {
  world.primary = to;
  world.epoch += 1;
}

test('the primary moves to a preferred voter that has stayed healthy for the delay', async () => {
  const world = await withSpec(prefer('demo-2'));
  await pass(world, 4, MINUTE);
  assert.equal(placed(world), 'False SwitchBackPending');
  world.behind.set('demo-2', 'receives');
  await pass(world, 1, MINUTE);
  assert.equal(placed(world), 'False PreferredUnavailable');
  world.behind.clear();
  await pass(world, 5, MINUTE);
  assert.deepEqual(restarts(world), []);
  await pass(world, 3, MINUTE);
  assert.deepEqual(restarts(world), ['switchover from demo-0 to demo-2']);
  assert.match(notesOf(world, 'Switchover').join(), /because demo-2 is preferred and healthy/);
  assert.equal(placed(world), 'True AsPreferred');
});

test('the switch back waits for the window, unless that is overridden', async () => {
  const world = await withSpec({ ...prefer('demo-2'), maintenance: CLOSED });
  await pass(world, 8, MINUTE);
  assert.equal(placed(world), 'False WaitingForWindow');
  assert.deepEqual(statusOf(world).maintenance?.pending, ['switchover to demo-2']);
  ask(world, 'maintenance', 'now');
  await pass(world, 3);
  assert.equal(world.primary, 'demo-2');
  assert.equal(operations(world)[0]?.state, 'Done');
});

test('elections avoid a voter for as long as its rows are known to differ', async () => {
  const world = await withSpec({});
  const at = new Date(world.nowMs).toISOString();
  const differing = ['demo-2'];
  const found = (differences) =>
    world.edit(MYSQL_CLUSTERS, 'demo', {
      status: { verify: { updatedAt: at, differences, notCompared: [] } },
    });
  found([{ member: 'demo-2', source: 'demo-0', object: 'app.t', detail: 'rows', foundAt: at }]);
  await pass(world, 3);
  assert.deepEqual(told(world), { preferred: [], nonPromotable: ['demo-2'], differing });
  world.spec(prefer('demo-2'));
  await pass(world, 3);
  assert.deepEqual(told(world), { preferred: [], nonPromotable: ['demo-2'], differing });
  failOver(world, 'demo-2');
  await pass(world, 3);
  assert.deepEqual(
    told(world),
    { preferred: ['demo-2'], nonPromotable: [], differing },
    'it may be right',
  );
  found([]);
  await pass(world, 3);
  assert.deepEqual(told(world), { preferred: ['demo-2'], nonPromotable: [] });
  assert.deepEqual(restarts(world), []);
});

test('the primary is not moved to a voter whose rows are known to differ', async () => {
  const world = await withSpec(prefer('demo-2'));
  const at = new Date(world.nowMs).toISOString();
  const difference = { member: 'demo-2', source: 'demo-0', object: 'app.t', detail: 'rows' };
  const verify = { updatedAt: at, differences: [{ ...difference, foundAt: at }], notCompared: [] };
  world.edit(MYSQL_CLUSTERS, 'demo', { status: { verify } });
  await pass(world, 8, MINUTE);
  assert.deepEqual(restarts(world), []);
  assert.equal(placed(world), 'False PreferredUnavailable');
});

function differ(world: World, ...members: string[]): void {
  const foundAt = new Date(world.nowMs).toISOString();
  const difference = { source: 'demo-0', object: 'app.t', detail: 'rows', foundAt };
  const differences = members.map((member) => ({ member, ...difference }));
  const verify = { updatedAt: foundAt, differences, notCompared: [] };
  world.edit(MYSQL_CLUSTERS, 'demo', { status: { verify } });
}

test('a rolling restart waits before the primary until a replica matches it', async () => {
  const world = await withSpec({});
  differ(world, 'demo-1', 'demo-2');
  ask(world, 'restart', 'r1');
  await pass(world, 20);
  assert.deepEqual([restarts(world).length, world.primary], [2, 'demo-0']);
  assert.match(operations(world)[0].message, /rebuild demo demo-1 .*rebuild demo demo-2/);
  differ(world, 'demo-0');
  await pass(world, 3);
  assert.match(operations(world)[0].message, /Compare the members again/);
  differ(world, 'demo-1');
  await pass(world, 10);
  assert.equal(restarts(world)[2], 'switchover from demo-0 to demo-2');
  assert.equal(operations(world)[0].state, 'Done');
});

test('only a switchover that names it moves the primary to a voter that differs', async () => {
  const world = await withSpec({});
  differ(world, 'demo-1', 'demo-2');
  ask(world, 'switchover', 's1');
  ask(world, 'restart-member', 'r1 member=demo-0');
  await pass(world, 3);
  const refusals = operations(world).map((it) => `${it.state} ${/same rows/.test(it.message)}`);
  assert.deepEqual(refusals, ['Refused true', 'Refused true']);
  ask(world, 'switchover', 's2 to=demo-2');
  await pass(world, 3);
  assert.equal(world.primary, 'demo-2');
});

test('each further failure of the preferred voter doubles the delay', async () => {
  const world = await withSpec(prefer('demo-2'));
  const failure = {
    kind: 'failover',
    cause: '',
    from: 'demo-2',
    noticedAtMs: world.nowMs,
    steps: [],
  };
  const failovers = [1, 2, 3].map((epoch) => ({ ...failure, epoch, to: null, openedAtMs: null }));
  reporting(world, () => ({ failovers }));
  await pass(world, 4, 5 * MINUTE);
  assert.equal(world.primary, 'demo-0');
  await pass(world, 1);
  assert.equal(world.primary, 'demo-2');
});

test('a manual switchover lasts until the next change of primary or of the selectors', async () => {
  const world = await withSpec(prefer('demo-0'));
  await pass(world, 2);
  for (const release of [() => failOver(world, 'demo-2'), () => world.spec(prefer('demo-2'))]) {
    ask(world, 'switchover', `at-${world.epoch} to=demo-1`);
    await pass(world, 4, 10 * MINUTE);
    assert.equal(world.primary, 'demo-1');
    assert.equal(placed(world), 'False ManualSwitchover');
    release();
    await pass(world, 3, 10 * MINUTE);
    assert.equal(placed(world), 'True AsPreferred');
  }
  assert.equal(world.primary, 'demo-2');
});

test('a non-promotable primary hands over at once, also outside the window', async () => {
  const primary = { nonPromotable: { members: ['demo-1'] } };
  const world = await withSpec({ primary, maintenance: CLOSED });
  await pass(world, 2);
  failOver(world, 'demo-1');
  for (const name of ['demo-0', 'demo-2']) world.behind.set(name, 'receives');
  await pass(world, 2);
  assert.equal(placed(world), 'False NonPromotablePrimary');
  assert.equal(notesOf(world, 'NonPromotablePrimary').length, 1);
  world.behind.delete('demo-2');
  await pass(world, 1);
  assert.deepEqual(restarts(world), ['switchover from demo-1 to demo-2']);

  ask(world, 'switchover', 'one to=demo-1');
  await pass(world, 1);
  assert.match(operations(world)[0]?.message ?? '', /nonPromotable selects demo-1/);
});

test('a rollout with a single promotable voter takes two switchovers', async () => {
  const world = await withSpec({ primary: { nonPromotable: { members: ['demo-1', 'demo-2'] } } });
  world.spec({ mysql: { config: { table_open_cache: 1_000 } } });
  await pass(world, 10);
  assert.deepEqual(restarts(world).slice(2), [
    'switchover from demo-0',
    'delete Pod demo-0',
    'switchover from demo-1 to demo-0',
  ]);
});

test('zones select voters, which keep their role while their pod is away', async () => {
  const primary = { preferred: { zones: ['b'] }, nonPromotable: { zones: ['c'] } };
  const world = await withSpec({ primary });
  await pass(world, 2);
  assert.equal(placed(world), 'False ZoneUnknown');
  const place = (zones: string) => {
    for (const [i, zone] of zones.split('').entries()) {
      const labels = { 'topology.kubernetes.io/zone': zone };
      world.edit(PODS, `demo-${i}`, { metadata: { labels } });
    }
  };
  place('abc');
  await pass(world, 1);
  world.remove(PODS, 'demo-2');
  await pass(world, 1);
  assert.deepEqual(told(world), { preferred: ['demo-1'], nonPromotable: ['demo-2'] });

  place('ccc');
  await pass(world, 2);
  assert.equal(placed(world), 'False NoPromotableVoter');
  assert.equal(condition(statusOf(world), 'Ready'), 'True AllMembersReady');
  assert.deepEqual(restarts(world), []);
});

test('without a label on the pod, the zone is read from the node once', async () => {
  const world = await withSpec({ primary: { preferred: { zones: ['b'] } } });
  world.edit(PODS, 'demo-0', { spec: { nodeName: 'forbidden' } });
  world.edit(PODS, 'demo-1', { spec: { nodeName: 'in-b' } });
  const asked: string[] = [];
  const list = async (_resource, { fieldSelector }) => {
    asked.push(fieldSelector);
    if (fieldSelector.endsWith('forbidden')) throw new Error('403');
    return { items: [{ metadata: { labels: { 'topology.kubernetes.io/zone': 'b' } } }] };
  };
  Object.assign(world.client, { list });
  for (let time = 0; time < 2; time += 1) {
    const { zones } = await world.observe();
    assert.deepEqual(zones, new Map([['demo-1', 'b']]));
  }
  assert.deepEqual(asked, ['metadata.name=forbidden', 'metadata.name=in-b']);
});

for (const start of ['demo-1', 'demo-2']) {
  test(`an override restarts all members and ends on the preferred voter, from ${start}`, async () => {
    const primary = { ...prefer('demo-2').primary, nonPromotable: { members: ['demo-0'] } };
    const world = await withSpec({ primary, maintenance: CLOSED });
    failOver(world, start);
    world.spec({ mysql: { config: { table_open_cache: 999, max_connections: 77 } } });
    await pass(world, 3);
    ask(world, 'maintenance', 'now');
    await pass(world, 10);
    assert.equal(restarts(world).filter((it) => it.startsWith('delete')).length, 3);
    assert.equal(world.primary, 'demo-2');
    assert.equal(operations(world)[0]?.state, 'Done');
  });
}
