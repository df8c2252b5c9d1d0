/** The parts of the cluster harness that need no cluster, and checks with their faults put in. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkVerifications } from './rehearse/checks.ts';
import { Profile } from './support/cluster/profile.ts';
import { unexcusedWarnings } from './support/cluster/starvation.ts';
import { testSeed } from './support/seed.ts';
import { waiting } from './support/wait.ts';
import { SteadyWriter } from './support/workloads/steady-writer.ts';

test('a wait ends at an error unless it retries, and explains its timeout', async () => {
  const until = waiting({ withinMs: 5, explain: () => ({ ready: 2 }) });
  const broken = () => Promise.reject(new Error('refused'));
  assert.equal(await until('a value', () => 7), 7);
  await assert.rejects(until('a login', broken), { message: 'refused' });
  const message = 'Timed out after 5 ms waiting for: a login\nLast error: refused\n{"ready":2}';
  await assert.rejects(until('a login', broken, { retry: true }), { message });
});

test('the production settings win over a sample, and a test wins over them', () => {
  const profile = new Profile({}, { RADONDB_TEST_SETTINGS: 'production' });
  const own = { ha: { failover: { delay: '77s' } } };
  assert.deepEqual(profile.spec(own).ha, { ...profile.spec().ha, ...own.ha });
  assert.deepEqual(profile.over({ spec: own }).spec, profile.spec());
  assert.deepEqual(Object.keys(profile.spec()).sort(), ['ha', 'mysql', 'routing', 'tls']);
  assert.equal(new Profile({}, {}).spec(own), own);
  const released = new Profile({ settings: 'production', lacksProxy: true });
  assert.deepEqual(Object.keys(released.spec()).sort(), ['ha', 'mysql', 'tls']);
  assert.throws(() => new Profile({}, { RADONDB_TEST_SETTINGS: 'prod' }), /not prod/);
  assert.throws(() => new Profile({}, { RADONDB_TEST_SYNC_MS: '2ms' }), /must be a number/);
});

test("a test's own seed variable wins over that of the runner", () => {
  const given = [{}, { RADONDB_TEST_SEED: '5' }, { RADONDB_TEST_SEED: '5', SEED: '0' }];
  assert.deepEqual(
    given.map((env) => testSeed('SEED', env)),
    [1, 5, 0],
  );
});

test('the writer notices a lost row, unless its write has failed', async () => {
  const connection = { on: () => connection, destroy() {}, async end() {} };
  const write = async (_, n) => assert.notEqual(n, 2);
  const writer = new SteadyWriter({ connect: async () => connection, write, pauseMs: 1 });
  await writer.writes(3);
  const { acknowledged } = await writer.stop();
  assert.deepEqual(acknowledged.slice(0, 3), [1, 3, 4]);
  writer.assertStored(acknowledged.join('\n'));
  assert.throws(() => writer.assertStored(acknowledged.slice(1).join('\n')), /lacks the rows 1\./);
});

test('only starvation at that time excuses a lost lease', () => {
  const lost = { level: 40, time: 9_000, msg: 'the primary lost contact with the quorum' };
  const log = [lost, { level: 30, time: 9_100, pausedMs: 200 }];
  const starved = (toMs) => [{ pid: 1, fromMs: toMs - 100, toMs, waitedMs: 300 }];
  for (const waits of [[], starved(5_000), starved(12_000)])
    assert.deepEqual(unexcusedWarnings(log, waits), [lost]);
  assert.deepEqual(unexcusedWarnings(log, starved(8_900)), []);
  const stall = { ...lost, msg: 'event loop stalled', stoodStillMs: 900 };
  assert.deepEqual(unexcusedWarnings([stall], starved(8_900)), [stall]);
  assert.equal(unexcusedWarnings([{ ...lost, msg: 'disk full' }], starved(8_900)).length, 1);
});

test('a rehearsal fails for a requested verification that is missing or has failed', async () => {
  const check = (spec, verification?) => {
    const backup = { metadata: { name: 'manual' }, spec, status: { id: 'a', verification } };
    return checkVerifications({ list: async () => [backup] }, 0);
  };
  await check({ verify: false });
  await check({}, { outcome: 'Verified' });
  await assert.rejects(check({}), /every requested verification\nmanual/);
  await assert.rejects(check({}, { outcome: 'Failed' }), /manual: .*Failed/);
});

test('a rehearsal repeats an incomplete verification once, and then requires it to pass', async () => {
  const check = (outcome) => {
    const status = { id: 'a', verification: { outcome: 'Incomplete', request: '' } };
    const list = async () => [{ metadata: { name: 'manual' }, spec: {}, status }];
    const patch = async (_path, { metadata }) => {
      status.verification = { outcome, request: metadata.annotations['radondb.com/verify'] };
    };
    return checkVerifications({ list, patch });
  };
  await check('Verified');
  await assert.rejects(check('Incomplete'), /manual: .*Incomplete/);
});

test('the durability of a profile yields to the test and to the production settings', () => {
  const of = (settings, own) =>
    new Profile({ settings, durability: 'standard' }).spec(own).ha.durability;
  assert.equal(of('default', {}), 'standard');
  assert.equal(of('default', { ha: { durability: 'strict' } }), 'strict');
  assert.equal(of('production', {}), 'strict');
});
