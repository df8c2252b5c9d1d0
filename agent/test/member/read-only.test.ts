import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { SpaceGuard } from '../../src/ha/member/health/space-guard.ts';
import { readOnlyField } from '../../src/ha/member/primary/read-only.ts';
import { elect, gtids, revoke } from '../core/builders.ts';
import { aMember, eventually, OPEN_UNDER_A } from './fakes/a-member.ts';

const denyForCutover = ({ primaryState, server }, signal) =>
  primaryState.drainForCutover(() => server.sql.denyWrites(5_000, signal));

const ON = { kind: 'read-only', readOnly: true };
const OFF = { kind: 'read-only', readOnly: false };

async function aPrimary(t, log = [], config = {}) {
  const harness = await aMember(t, { log: [...OPEN_UNDER_A, ...log, revoke(2)] });
  Object.assign(harness.context.config, config);
  await harness.reaches('closed');
  harness.raft.commit(elect(2, 'B', '1:1-9'));
  await harness.reaches('primary');
  const reconcile = async () => {
    await harness.member.guardReadOnly();
    return readOnlyField(harness.context).readOnly;
  };
  return { ...harness, reconcile };
}

suite('spec.readOnly', () => {
  for (const [where, log, config] of [
    ['the cluster log', [ON], {}],
    ['only the settings', [], { readOnly: true }],
  ])
    test(`a promotion never turns read_only off if ${where} has it`, async (t) => {
      const { server } = await aPrimary(t, log, config);
      assert.deepEqual(
        [server.offline, server.clientsReadOnly, server.calls('enforceReadOnly')],
        [false, true, 0],
      );
    });

  test('is in force only when the log has it and nothing can write', async (t) => {
    const { server, raft, context, reconcile } = await aPrimary(t);
    Object.assign(context.config, { readOnly: true });
    assert.deepEqual([await reconcile(), server.clientsReadOnly], [undefined, false]);
    raft.commit(ON);
    server.readOnlyObstacle = 'XA';
    assert.deepEqual(await reconcile(), { isEnforced: false, obstacle: 'XA' });
    server.readOnlyObstacle = null;
    assert.deepEqual(await reconcile(), { isEnforced: true });

    raft.commit(OFF);
    assert.deepEqual([await reconcile(), server.clientsReadOnly], [{ isEnforced: false }, true]);
    Object.assign(context.config, { readOnly: false });
    assert.deepEqual([await reconcile(), server.clientsReadOnly], [undefined, false]);
  });

  test('is restored when somebody turns read_only off', async (t) => {
    const { server, context, reconcile } = await aPrimary(t, [ON]);
    await reconcile();
    server.clientsReadOnly = false;
    context.observed.observation = await server.sql.observe();
    await reconcile();
    assert.equal(server.clientsReadOnly, true);
  });

  test('stays in force after a canceled switchover', async (t) => {
    const { server, member, reports } = await aPrimary(t, [ON]);
    const mysql = { ioRunning: true, sqlRunning: true, gtidExecuted: `${gtids('1:1-9 2:1-200')}` };
    reports.set('C', { member: 'C', state: 'following', mysql });
    server.waiting = 1;
    const request = { to: 'C', timeoutMs: 5_000 };
    await assert.rejects(member.switchover(request, t.signal), /stayed in doubt/);
    await eventually('open again', () => server.calls('open') === 2 && !server.offline);
    assert.equal(server.clientsReadOnly, true);
  });

  test('is independent of the write stop for a full disk', async (t) => {
    const { server, member, context, raft, reconcile } = await aPrimary(t, [ON]);
    let freeBytes = 0;
    const guard = new SpaceGuard(context, async () => ({ freeBytes, totalBytes: 1e10 }));
    const withFree = async (bytes) => {
      freeBytes = bytes;
      await guard.check(member);
      await reconcile();
      return [server.readOnly, server.clientsReadOnly];
    };
    assert.deepEqual(await withFree(1), [true, true]);
    assert.deepEqual(await withFree(9e9), [false, true]);
    await withFree(1);
    raft.commit(OFF);
    assert.deepEqual(await withFree(1), [true, true]);
    assert.deepEqual(await withFree(9e9), [false, false]);
    assert.equal(await reconcile(), undefined);
  });

  test('is recorded only if every member can read it, and ended without asking them', async (t) => {
    const { cluster, raft } = await aPrimary(t);
    await assert.rejects(cluster.propose(ON, { timeoutMs: 1_000 }), /Cannot use read-only-v1/);
    raft.commit(ON);
    await cluster.propose(OFF, { timeoutMs: 1_000 });
    assert.equal(cluster.state.readOnly, undefined);
  });
});

suite('super_read_only on an open primary', () => {
  const { signal } = new AbortController();
  const failedCutover = async (context) => {
    context.server.sql.denyWrites = () => Promise.reject(new Error('abandoned'));
    await assert.rejects(denyForCutover(context, signal), /abandoned/);
  };
  for (const [when, prepare, expected] of [
    ['is reverted', () => {}, [false, false]],
    ['is reverted after a cutover has abandoned it', failedCutover, [false, false]],
    ['becomes read_only under spec.readOnly', (it) => (it.config.readOnly = true), [false, true]],
    ['stays on a full disk', (it) => (it.observed.space = 'none'), [true, true]],
    [
      'stays if a repeated cutover fails',
      (it) => denyForCutover(it, signal).then(() => failedCutover(it)),
      [true, true],
    ],
    ['stays for the cutover of a restore', (it) => denyForCutover(it, signal), [true, true]],
  ])
    test(when, async (t) => {
      const { server, context, reconcile } = await aPrimary(t);
      await prepare(context);
      Object.assign(server, { readOnly: true, clientsReadOnly: true });
      context.observed.observation = await server.sql.observe();
      await reconcile();
      assert.deepEqual([server.readOnly, server.clientsReadOnly], expected);
    });

  test('stays if the epoch ends while the agent checks it', async (t) => {
    const { server, raft, context, reconcile } = await aPrimary(t);
    server.readOnly = true;
    const seen = await server.sql.observe();
    context.observed.observation = seen;
    server.sql.observe = async () => {
      raft.commit(revoke(3));
      return seen;
    };
    await reconcile();
    assert.deepEqual([context.cluster.state.epoch, server.readOnly], [3, true]);
  });
});
