import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CLUSTER_CONFIG_FILE } from '@radondb/api';
import { CONFIG_MAPS, MYSQL_CLUSTERS } from '@radondb/kube/resources';
import { differingMembers } from '../../../../src/kinds/cluster/verify/differing.ts';
import { aRunningCluster, ask, condition, operations } from '../support/a-running-cluster.ts';
import { notesOf, pass, reporting, statusOf } from '../support/passing-time.ts';

const EQUAL = {
  verdict: 'equal',
  tables: 2,
  rows: 9,
  differenceCount: 0,
  differences: [],
  skippedCount: 0,
  skipped: [],
  gtids: null,
};
const differing = (name) => ({
  ...EQUAL,
  verdict: 'different',
  differenceCount: 1,
  differences: [{ kind: 'table', name, problem: 'rows', detail: 'at least 1 row differs' }],
});

/** Agents that start a comparison when asked, and finish it when the test says so. */
async function comparing(spec = {}, report = {}) {
  const world = await aRunningCluster(spec);
  const agents = new Map(['demo-0', 'demo-1', 'demo-2'].map((name) => [name, { finished: [] }]));
  const calls = [];
  reporting(world, ({ member }) => ({ verify: agents.get(member), ...report }));
  world.members.verify = async ({ member }, { id, loadPercent, site, checkpoint }) => {
    calls.push(
      `${member} ${id} ${loadPercent}${site ? ' site' : ''}${checkpoint ? ` from ${checkpoint}` : ''}`,
    );
    agents.get(member).running = {
      id,
      member: 'demo-1',
      percent: 42,
      secondsLeft: 600,
      requestedAgoMs: 0,
    };
  };
  const finish = async (results, only?) => {
    const { running, finished } = agents.get(world.primary);
    const members = Object.entries(results).map(([member, it]) =>
      typeof it === 'string' ? { member, error: it } : { member, comparison: it },
    );
    const run = {
      id: only ? 'keys' : running.id,
      finishedAtMs: world.nowMs,
      members,
      ...('site west' in results && { activeSite: 'site east' }),
      ...(only && { only }),
    };
    agents.set(world.primary, { finished: [...finished, run] });
    await pass(world, 3);
  };
  const request = async (text) => {
    ask(world, 'verify', text);
    await pass(world, 3);
  };
  return {
    world,
    agents,
    calls,
    finish,
    request,
    state: () => condition(statusOf(world), 'DataConsistent'),
  };
}

test('a comparison shows its progress, and equal members make the condition true', async () => {
  const { world, calls, finish, request, state } = await comparing();
  await request('a load=20');
  assert.deepEqual(calls, ['demo-0 a 20']);
  assert.equal(
    operations(world)[0].message,
    'Comparing demo-1 with demo-0: 40 %, about 10 minutes left.',
  );
  assert.equal(state(), undefined);
  await finish({ 'demo-1': EQUAL, 'demo-2': EQUAL });
  assert.equal(operations(world)[0].state, 'Done');
  assert.equal(state(), 'True RowsEqual');
});

test('a comparison that has only delayed readers to compare says nothing about the rows', async () => {
  const { world, finish, request, state } = await comparing();
  await request('a');
  await finish({});
  assert.equal(operations(world)[0].state, 'Refused');
  assert.deepEqual([state(), statusOf(world).verify.comparedAt], [undefined, undefined]);
});

test('a difference is reported once with the rebuild command, and stays until the rebuild', async () => {
  const { world, finish, request, state } = await comparing();
  await request('a');
  await finish({ 'demo-1': EQUAL, 'demo-2': differing('shop.item') });
  assert.match(
    operations(world)[0].message,
    /^demo-2 differs from demo-0 in shop\.item .* rebuild demo demo-2/,
  );
  assert.ok(!world.writes.some((it) => it.startsWith('rebuild')));
  await request('b');
  await finish({ 'demo-1': EQUAL, 'demo-2': 'Cannot connect' });
  await finish({ 'demo-1': EQUAL, 'demo-2': EQUAL }, ['shop.other']);
  assert.equal(state(), 'False RowsDiffer');
  assert.equal(notesOf(world, 'MembersDiffer').length, 1);
  ask(world, 'rebuild', 'c member=demo-2');
  await pass(world, 6);
  assert.deepEqual(statusOf(world).verify.differences, []);
  assert.equal(state(), 'Unknown ComparisonIncomplete');
});

test('a switchover does not wait for a comparison, which moves to the new primary', async () => {
  const { world, calls, finish, request } = await comparing();
  await finish({ 'demo-1': differing('shop.tag'), 'demo-2': EQUAL }, ['shop.tag']);
  await request('a');
  ask(world, 'switchover', 's to=demo-1');
  await pass(world, 4);
  assert.deepEqual(calls, ['demo-0 a 5', 'demo-1 a 5']);
  const message = () =>
    statusOf(world).conditions.find(({ type }) => type === 'DataConsistent').message;
  assert.match(message(), /demo-1 is now the primary, so compare again/);
  await finish({ 'demo-0': differing('shop.tag'), 'demo-2': differing('shop.tag') });
  assert.match(message(), /^demo-0 differs from demo-1 .* demo-2 differs from demo-1 /);
});

test('a schedule starts one comparison each time, and gives way to a request', async () => {
  const { world, calls, finish, request } = await comparing({
    verify: { schedule: '0 2 * * *', loadPercent: 9 },
  });
  await pass(world, 2);
  assert.deepEqual(calls, []);
  world.nowMs = Date.parse('2027-01-16T02:00:05Z');
  await pass(world, 3);
  world.nowMs += 7_200_000;
  await pass(world, 2);
  await finish({ 'demo-1': EQUAL, 'demo-2': EQUAL });
  assert.equal(operations(world)[0].state, 'Done');
  world.nowMs = Date.parse('2027-01-17T02:10:00Z');
  await pass(world, 3);
  await request('a');
  await finish({ 'demo-1': EQUAL, 'demo-2': EQUAL });
  assert.deepEqual(calls, [
    'demo-0 schedule/2027-01-16T02:00:00Z 9',
    'demo-0 schedule/2027-01-17T02:00:00Z 9',
    'demo-0 a 5',
  ]);
  assert.deepEqual(
    operations(world).map(({ state }) => state),
    ['Done', 'Failed', 'Done'],
  );
});

test('a bad load and a single member are refused', async () => {
  for (const [spec, text, expected] of [
    [{}, 'a load=0', /load that is not between 1 and 100/],
    [{ replicas: 1 }, 'a', /demo-0 is the only member/],
  ]) {
    const world = await aRunningCluster(spec);
    ask(world, 'verify', text);
    await pass(world, 2);
    assert.deepEqual(
      operations(world).map(({ state }) => state),
      ['Refused'],
    );
    assert.match(operations(world)[0].message, expected);
  }
});

test('an automatic comparison lists a table once, until it is compared or dropped', async () => {
  const { world, agents, finish, state } = await comparing();
  await finish({ 'demo-1': 'late', 'demo-2': 'late' }, ['a.t', 'a.u']);
  await finish({ 'demo-1': 'gone', 'demo-2': 'gone' }, ['a.t']);
  assert.deepEqual(statusOf(world).verify.notCompared, [
    'a.t on demo-1, demo-2 (gone)',
    'a.u on demo-1, demo-2 (late)',
  ]);
  const droppedEarlier = { name: 'a.u', atMs: world.nowMs - 1 };
  await finish({ 'demo-1': differing('a.u'), 'demo-2': EQUAL }, ['a.u']);
  assert.deepEqual(statusOf(world).verify.notCompared, ['a.t on demo-1, demo-2 (gone)']);
  agents.get('demo-0').dropped = [droppedEarlier];
  await pass(world, 3);
  assert.equal(state(), 'False RowsDiffer');
  agents.get('demo-0').dropped = ['a.t', 'a.u'].map((name) => ({ name, atMs: world.nowMs }));
  await pass(world, 3);
  assert.equal(state(), undefined);
});

const STANDBY = {
  state: 'following',
  site: {
    role: 'standby',
    active: 'east',
    term: 1,
    lead: 'demo-0',
    token: null,
    loss: null,
    diverged: null,
  },
  link: { problem: null, peer: { role: 'active', term: 1 }, lag: null, credentialsDiffer: false },
};

test('a standby that differs from the active site says so until the sites are compared again', async () => {
  const { world, calls, finish, request, state } = await comparing({}, STANDBY);
  await request('a with=site');
  assert.deepEqual(calls, ['demo-0 a 5 site']);
  await finish({ 'site west': differing('shop.item') });
  const { message } = operations(world)[0];
  assert.match(message, /^site west differs from site east in shop\.item .* pair a new one\.$/);
  await request('b');
  await finish({ 'demo-1': EQUAL, 'demo-2': EQUAL });
  await request('c with=site');
  await finish({ 'site west': 'Cannot connect' });
  assert.equal(operations(world)[0].message, 'Not compared: site west (Cannot connect).');
  assert.equal(state(), 'False RowsDiffer');
  await request('d with=site');
  await finish({ 'site west': EQUAL });
  assert.match(operations(world)[0].message, /^No difference between site east and site west/);
  assert.equal(state(), 'True RowsEqual');
});

test('sites are compared only by a linked standby', async () => {
  const down = { ...STANDBY.link, problem: { reason: 'PeerUnreachable', message: '' } };
  for (const [report, text, refusal] of [
    [{}, 'a with=site', /^Only a standby/],
    [{ ...STANDBY, link: down }, 'a with=site', /does not replicate from east/],
    [STANDBY, 'a with=east', /has a value other than site/],
  ]) {
    const { world, calls, request } = await comparing({}, report);
    await request(text);
    assert.match(operations(world)[0].message, refusal);
    assert.deepEqual(calls, []);
  }
});

test('the status keeps the time at which a member stopped differing', async () => {
  const { world, finish } = await comparing();
  const clearedAfter = async (result) => {
    await finish({ 'demo-1': result, 'demo-2': EQUAL }, ['shop.tag']);
    return statusOf(world).verify.clearedAt;
  };
  assert.equal(await clearedAfter(differing('shop.tag')), undefined);
  const repairedMs = world.nowMs;
  const clearedAt = await clearedAfter(EQUAL);
  assert.ok(Date.parse(clearedAt) >= repairedMs);
  assert.equal(await clearedAfter(EQUAL), clearedAt);
});

test('the next primary, or a restarted one, gets the latest checkpoint', async () => {
  const { world, agents, calls, finish, request } = await comparing();
  await request('a');
  for (const checkpoint of ['one', 'two']) {
    agents.get('demo-0').running.checkpoint = checkpoint;
    await pass(world, 2);
  }
  ask(world, 'switchover', 's to=demo-1');
  await pass(world, 4);
  // An agent of 0.6.0 reports no checkpoint either.
  agents.set('demo-1', { finished: [] });
  await pass(world, 2);
  assert.deepEqual(calls, ['demo-0 a 5', 'demo-1 a 5 from two', 'demo-1 a 5 from two']);
  await finish({ 'demo-0': EQUAL, 'demo-2': EQUAL });
  assert.ok(operations(world).every((it) => it.state === 'Done' && !('checkpoint' in it)));
});

test('only a comparison that has reached every member counts as the last complete one', async () => {
  const { world, finish, request } = await comparing();
  await request('a');
  const completeAt = new Date(world.nowMs).toISOString();
  await finish({ 'demo-1': EQUAL, 'demo-2': EQUAL });
  await request('b');
  await finish({ 'demo-1': EQUAL, 'demo-2': 'Cannot connect' });
  assert.equal(statusOf(world).verify.comparedAt, completeAt);
});

test('a table that cannot be compared is reported, and blocks no restart', async () => {
  const skipped = [{ name: 'shop.log', cause: 'a query took too long' }];
  const result = { ...EQUAL, verdict: 'incomplete', skippedCount: 1, skipped };
  assert.deepEqual(await afterRestart(result), ['Unknown ComparisonIncomplete', 'Done', 'Done']);
  assert.deepEqual(await afterRestart(differing('shop.t')), [
    'False RowsDiffer',
    'Refused',
    'Running',
  ]);
});

/** The condition, and the states of a switchover, as a drain needs it, and of a rolling restart. */
async function afterRestart(result) {
  const { world, finish, request, state } = await comparing();
  await request('a');
  await finish({ 'demo-1': result, 'demo-2': result });
  const states = [state()];
  for (const name of ['switchover', 'restart']) {
    ask(world, name, 'r');
    await pass(world, 20);
    states.push(operations(world).find(({ operation }) => operation === name).state);
  }
  return states;
}

test('a difference only in generated columns is reported, and blocks no restart', async () => {
  const result = differing('shop.t');
  result.differences[0].generatedOnly = true;
  assert.deepEqual(await afterRestart(result), ['False RowsDiffer', 'Done', 'Done']);
});

test('differences in generated columns do not push another one off the list', async () => {
  const { world, finish } = await comparing();
  await finish({ 'demo-1': differing('shop.t'), 'demo-2': EQUAL }, ['shop.t']);
  const names = Array.from({ length: 20 }, (_, at) => `shop.g${at}`);
  const differences = names.map((it) => ({ ...differing(it).differences[0], generatedOnly: true }));
  await finish({ 'demo-1': { ...differing(''), differences }, 'demo-2': EQUAL }, names);
  assert.deepEqual(differingMembers(statusOf(world)), ['demo-1']);
});

test('a new cluster of several members compares weekly, from its second week on', async () => {
  const delayed = { replicas: 1, readers: { replicas: 1, delay: '1h' } };
  const weekly = ['23', '30'].map((day) => `schedule/2027-01-${day}T03:40:00Z`);
  for (const [spec, version, expected] of [
    [{}, 8, weekly],
    [{ verify: { enabled: false } }, 8, []],
    [{ verify: { enabled: false, schedule: '@hourly' } }, 8, []],
    [{ replicas: 1 }, 8, []],
    [delayed, 8, []],
    [{}, 7, []],
    [{ verify: {} }, 7, weekly],
  ]) {
    const { world, agents, finish } = await comparing(spec);
    const config = JSON.parse(world.get(CONFIG_MAPS, 'demo-config').data[CLUSTER_CONFIG_FILE]);
    const data = { [CLUSTER_CONFIG_FILE]: JSON.stringify({ ...config, defaultsVersion: version }) };
    world.edit(CONFIG_MAPS, 'demo-config', { data });
    world.edit(MYSQL_CLUSTERS, 'demo', { metadata: { creationTimestamp: '2027-01-16T02:40:00Z' } });
    // Other defaults restart the members.
    await pass(world, 20);
    for (const day of [16, 17, 20, 23, 30]) {
      world.nowMs = Date.parse(`2027-01-${day}T03:45:00Z`);
      await pass(world, 2);
      if (agents.get(world.primary).running) await finish({ 'demo-1': EQUAL, 'demo-2': EQUAL });
    }
    const started = operations(world).map(({ id }) => id);
    assert.deepEqual(started.sort(), expected, JSON.stringify([spec, version]));
  }
});
