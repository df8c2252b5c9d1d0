import assert from 'node:assert/strict';
import { suite, type TestContext, test } from 'node:test';
import type { DiskSpace } from '@radondb/runtime/files';
import { Lease } from '../../src/ha/cluster/lease.ts';
import { SpaceGuard } from '../../src/ha/member/health/space-guard.ts';
import { elect, gtids, open, revoke } from '../core/builders.ts';
import { aMember, CLOCK, eventually, type Harness, OPEN_UNDER_A } from './fakes/a-member.ts';

const MIB = 1024 ** 2;
const totalBytes = 10_240 * MIB;

async function aPrimary(t: TestContext): Promise<Harness> {
  const harness = await aMember(t, { log: [...OPEN_UNDER_A, revoke(2)] });
  await harness.reaches('closed');
  harness.raft.commit(elect(2, 'B', '1:1-9'));
  await harness.reaches('primary');
  return harness;
}

function inSync(member: string, ...findings: readonly string[]): never {
  const gtidExecuted = gtids('1:1-9 2:1-200').toString();
  const mysql = { ioRunning: true, sqlRunning: true, lagMs: 0, gtidExecuted };
  const found = findings.map((type) => ({ type }));
  return { member, state: 'following', why: '', mysql, findings: found } as never;
}

function guarded(harness: Harness) {
  let space: DiskSpace = { freeBytes: 9_000 * MIB, totalBytes };
  let laterMs = 0;
  const clock = { ...CLOCK, monotonicMs: () => CLOCK.monotonicMs() + laterMs };
  const guard = new SpaceGuard({ ...harness.context, clock }, async () => space);
  return async (freeMib: number, afterMs = 0) => {
    laterMs += afterMs;
    space = { freeBytes: freeMib * MIB, totalBytes };
    await guard.check(harness.member);
    return harness.context.findings.get('DiskSpace')?.reason ?? 'enough';
  };
}

suite('a full disk', () => {
  test('stops writes before mysqld would block, and resumes them when space is available', async (t) => {
    const harness = await aPrimary(t);
    const measure = guarded(harness);
    assert.equal(await measure(9_000), 'enough');
    assert.equal(await measure(400), 'DiskNearlyFull');
    assert.equal(harness.server.readOnly, false);
    assert.equal(await measure(90), 'DiskFull');
    assert.equal(harness.server.readOnly, true);
    assert.equal(await measure(150), 'DiskFull');
    assert.equal(harness.server.readOnly, true, 'resuming needs a margin');
    assert.equal(await measure(400), 'DiskNearlyFull');
    assert.equal(harness.server.readOnly, false);
    assert.equal(await measure(9_000), 'enough');
  });

  test('does not stall the writers behind a statement that rolls back for an hour', async (t) => {
    const harness = await aPrimary(t);
    const measure = guarded(harness);
    let isRollingBack = true;
    t.mock.method(harness.server.sql, 'endLongWrites', async () => isRollingBack);
    const tries = harness.server.calls('denyWrites');
    for (let minute = 0; minute < 60; minute += 1) await measure(90, 60_000);
    assert.deepEqual(
      [harness.server.calls('denyWrites'), harness.server.calls('kill')],
      [tries, 0],
    );
    isRollingBack = false;
    await measure(90);
    assert.equal(harness.server.readOnly, true);
  });

  test('stops writes again after a canceled switchover has resumed them', async (t) => {
    const harness = await aPrimary(t);
    const measure = guarded(harness);
    await measure(90);
    harness.server.readOnly = false;
    harness.context.observed.observation = await harness.server.sql.observe();
    await measure(90);
    assert.equal(harness.server.readOnly, true);
  });

  test('causes a switchover to a replica with free space', async (t) => {
    const harness = await aPrimary(t);
    harness.reports.set('A', inSync('A'));
    harness.reports.set('C', inSync('C'));
    const measure = guarded(harness);
    const isRevoked = (): boolean => harness.raft.proposed.some((e) => e.kind === 'revoke');
    await measure(90);
    assert.equal(isRevoked(), false, 'the others may be about to say that they are full too');
    harness.context.observed.observation = await harness.server.sql.observe();
    const checking = measure(90, 3_000);
    await eventually('handed over', isRevoked);
    const revoked = harness.raft.proposed.find((e) => e.kind === 'revoke');
    assert.deepEqual(revoked?.planned, { from: 'B', to: 'A' });
    await harness.ask(3);
    harness.raft.commit(elect(3, 'A', '1:1-9 2:1-200'), open(3, '1:10'));
    await checking;
    assert.equal(harness.server.calls('kill'), 0);
  });

  test('causes no switchover if no replica could acknowledge, or if failover is disabled', async (t) => {
    const harness = await aPrimary(t);
    harness.reports.set('A', inSync('A', 'DiskSpace'));
    harness.reports.set('C', inSync('C'));
    const checks = [guarded(harness)];
    const manual = await aPrimary(t);
    manual.reports.set('A', inSync('A'));
    manual.reports.set('C', inSync('C'));
    Object.assign(manual.context.config, { failover: { enabled: false, delayMs: 0 } });
    checks.push(guarded(manual));
    for (const [i, { context, server }] of [harness, manual].entries()) {
      await checks[i]?.(90);
      context.observed.observation = await server.sql.observe();
      await checks[i]?.(90, 3_000);
    }
    for (const { raft } of [harness, manual])
      assert.ok(raft.proposed.every((e) => e.kind !== 'revoke'));
  });

  test('makes a member the last to be elected', async (t) => {
    const harness = await aMember(t);
    await harness.reaches('following');
    harness.raft.commit(revoke(2));
    const before = await harness.ask(2);
    await guarded(harness)(90);
    const after = await harness.ask(2);
    assert.equal(after.candidate, true, 'if all are full it is one of them');
    assert.ok(after.priority < before.priority);
  });

  test('is only reported on a replica', async (t) => {
    const harness = await aMember(t);
    await harness.reaches('following');
    const asked = harness.server.calls('denyWrites');
    assert.equal(await guarded(harness)(90), 'DiskFull');
    assert.equal(harness.server.calls('denyWrites'), asked);
  });

  test('does not resume writes on a primary that was revoked meanwhile', async (t) => {
    const harness = await aPrimary(t);
    const measure = guarded(harness);
    await measure(90);
    const opened = harness.server.calls('allowWrites');
    harness.raft.commit(revoke(3));
    await measure(9_000);
    assert.equal(harness.server.calls('allowWrites'), opened);
    await harness.ask(3);
    await measure(9_000);
    assert.equal(harness.server.calls('allowWrites'), opened);
  });

  test('does not resume writes if the epoch ends between the measurement and the action', async (t) => {
    const harness = await aPrimary(t);
    let freeBytes = 90 * MIB;
    const guard = new SpaceGuard(harness.context, async () => ({ freeBytes, totalBytes }));
    await guard.check(harness.member);
    freeBytes = 9_000 * MIB;
    assert.equal(await guard.measure(), true, 'it would let writes go on');
    const opened = harness.server.calls('allowWrites');
    harness.raft.commit(revoke(3));
    // The member's loop has not handled the new epoch yet.
    await guard.act();
    await harness.ask(3);
    await guard.act();
    assert.equal(harness.server.calls('allowWrites'), opened);
  });

  test('delays neither fencing nor a promise while commits wait for space', async (t) => {
    for (const becomes of ['isolated', 'revoked'] as const) {
      const harness = await aPrimary(t);
      harness.server.commitsHang = true;
      const checking = guarded(harness)(90);
      await eventually('asks for the end of writes', () => harness.server.calls('denyWrites') > 0);
      if (becomes === 'revoked') {
        harness.raft.commit(revoke(3));
        await harness.ask(3);
      } else {
        harness.raft.reachable = false;
        await harness.reaches('fenced');
      }
      await checking;
      assert.equal(harness.server.readOnly, false);
    }
  });

  test('kills a primary with blocked commits if the other voters have space', async (t) => {
    const harness = await aPrimary(t);
    harness.reports.set('A', inSync('A'));
    harness.reports.set('C', inSync('C'));
    Object.assign(harness.server, { commitsHang: true, waitsForCommitsMs: 5 });
    const measure = guarded(harness);
    await measure(0);
    assert.equal(harness.server.calls('kill'), 0, 'the others may be about to say the same');
    await measure(0, 3_000);
    assert.equal(harness.server.calls('kill'), 1);
  });

  test('kills a primary after space is freed only if its commits are still blocked', async (t) => {
    for (const waits of [true, false]) {
      const harness = await aPrimary(t);
      for (const name of ['A', 'C']) harness.reports.set(name, inSync(name, 'DiskSpace'));
      Object.assign(harness.server, { commitsHang: true, waitsForCommitsMs: 5 });
      const measure = guarded(harness);
      await measure(0);
      await measure(0, 3_000);
      await measure(9_000, 5_000);
      assert.equal(harness.server.calls('kill'), 0, 'nobody else has room');
      for (const name of ['A', 'C']) harness.reports.set(name, inSync(name));
      harness.server.commitsHang = waits;
      await measure(9_000, 5_000);
      assert.equal(harness.server.calls('kill'), waits ? 1 : 0);
      assert.equal(harness.server.readOnly, false);
    }
  });

  test('kills no primary whose commits have resumed, or whose failover delay is long', async (t) => {
    const harness = await aPrimary(t);
    const late = await aPrimary(t);
    Object.assign(late.context.config, { failover: { enabled: true, delayMs: 600_000 } });
    for (const { server, reports } of [harness, late]) {
      for (const name of ['A', 'C']) reports.set(name, inSync(name));
      Object.assign(server, { commitsHang: true, waitsForCommitsMs: 5 });
    }
    const checks = [guarded(harness), guarded(late)];
    for (const measure of checks) await measure(0);
    harness.server.commitsHang = false;
    const handingOver = checks[0]?.(0, 3_000);
    await eventually('hands over', () => harness.raft.proposed.some((e) => e.kind === 'revoke'));
    await checks[1]?.(0, 3_000);
    for (const { server } of [harness, late]) assert.equal(server.calls('kill'), 0);
    await harness.ask(3);
    harness.raft.commit(elect(3, 'A', '1:1-9 2:1-200'), open(3, '1:10'));
    await handingOver;
  });

  test('causes no action on a primary without a lease', async (t) => {
    const harness = await aPrimary(t);
    const lease = new Lease({ clock: CLOCK, leaseMs: 200 });
    const space = async () => ({ freeBytes: 90 * MIB, totalBytes });
    const guard = new SpaceGuard({ ...harness.context, lease }, space);
    assert.equal(await guard.measure(), false);
    await guard.act();
    assert.equal(harness.server.readOnly, false);
  });
});
