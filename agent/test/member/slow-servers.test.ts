import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { unionGtids } from '@radondb/api';
import { pause } from '@radondb/runtime';
import { viewOf } from '../../src/ha/member/report/task-view.ts';
import { gtids, revoke } from '../core/builders.ts';
import { threeMembers } from './fakes/three-members.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const takes = (ms) => (signal) => pause(ms, signal);
const NONE = [0, 0, 0];

/** C is away, and A's mysqld crashes. With a tail, only A can be elected. */
async function crashWithVoterAway(t, tail, recoveryMs = HOUR) {
  const cluster = await threeMembers(t);
  const { A, C, away } = cluster;
  away.add(C);
  await cluster.pass(2_000);
  A.server.tail = gtids(tail);
  A.server.make('start', takes(recoveryMs));
  A.server.exit('SIGSEGV');
  return cluster;
}

for (const [role, tail] of [
  ['that must acknowledge the barrier', ''],
  ['that is elected', '1:11'],
]) {
  suite(`the crash recovery of a member ${role}`, () => {
    test('may take an hour, in one epoch and without a kill', async (t) => {
      const { A, B, pass, primary, count } = await crashWithVoterAway(t, tail);
      await pass(30.5 * MINUTE);
      assert.deepEqual([count('start'), count('kill')], [[1, 0, 0], NONE]);
      assert.match(A.member.why, /starting mysqld for 30 min/);
      if (tail === '') assert.match(B.member.why, /waiting for a replica to connect for 30 min/);
      await pass(30 * MINUTE, primary);
      assert.equal(primary()?.health().serving, 2);
      assert.deepEqual([count('start'), count('kill')], [[1, 0, 0], NONE]);
      assert.equal(B.member.why.includes(' min'), false);
    });

    test('continues through a new epoch, which says what it waits for', async (t) => {
      const cluster = await crashWithVoterAway(t, tail, 5 * MINUTE);
      const { A, B, C, pass, primary, coordinator } = cluster;
      await pass(10_000);
      for (const { raft } of [A, B, C]) raft.commit(revoke(3));
      await pass(3 * MINUTE);
      assert.match(coordinator.obstacle.message, /waiting for A.*starting mysqld for 3 min/);
      await pass(3 * MINUTE, primary);
      assert.equal(primary()?.health().serving, 3);
      assert.deepEqual([A.server.calls('start'), A.server.calls('kill')], [1, 0]);
    });

    test('is neither awaited nor ended once the other voter is back', async (t) => {
      const { A, away, pass, primary, count } = await crashWithVoterAway(t, tail);
      await pass(2 * MINUTE);
      away.clear();
      await pass(10_000, primary);
      assert.ok(primary());
      assert.equal(A.server.state, 'starting');
      assert.deepEqual([count('start'), count('kill')], [[1, 0, 0], NONE]);
    });

    test('does not delay the exit of its agent', async (t) => {
      const { A, pass } = await crashWithVoterAway(t, tail);
      await pass(10_000);
      await A.member.stop();
      assert.equal(A.server.state, 'down');
    });
  });
}

suite('the barrier', () => {
  test('does not wait for a member whose starts keep failing', async (t) => {
    const { A, B, pass } = await crashWithVoterAway(t, '');
    A.server.make('start', async (signal) => {
      await pause(8_000, signal);
      throw Object.assign(new Error('out of memory'), { code: 'MYSQLD_START' });
    });
    await pass(MINUTE);
    assert.ok(B.cluster.state.epoch > 2);
  });

  test('waits for a start that has outlasted a failed one', async (t) => {
    const { A, pass, primary, count } = await crashWithVoterAway(t, '');
    A.server.make('start', () => {
      A.server.make('start', takes(3 * MINUTE));
      throw Object.assign(new Error('the port is in use'), { code: 'MYSQLD_START' });
    });
    await pass(4 * MINUTE, primary);
    assert.deepEqual([primary()?.health().serving, count('kill')], [2, NONE]);
  });

  test('waits for replicas that need an hour to receive the earlier transactions', async (t) => {
    const { A, network, pass, primary, count } = await threeMembers(t);
    network.delivers = false;
    A.server.exit('SIGSEGV');
    await pass(HOUR);
    network.delivers = true;
    await pass(5_000, primary);
    assert.equal(primary()?.health().serving, 2);
    assert.deepEqual(count('kill'), NONE);
  });

  for (const [what, change] of [
    ['cannot connect', { receiverError: 'no route to host' }],
    ['has received it without an acknowledgement', { retrieved: gtids('2:1') }],
    ['has applied it without an acknowledgement', { executed: gtids('1:1-10 2:1') }],
  ]) {
    test(`keeps its deadline if a running replica ${what}`, async (t) => {
      const { A, B, C, network, pass } = await threeMembers(t);
      network.delivers = false;
      A.server.make('start', takes(HOUR));
      A.server.exit('SIGSEGV');
      await pass(3_000);
      Object.assign(C.server, change);
      await pass(25_000);
      assert.ok(B.cluster.state.epoch > 2);
    });
  }
});

suite('the relay log of the elected member', () => {
  async function failOver(t, isApplying, unapplied = '1:11') {
    const cluster = await threeMembers(t);
    for (const { server } of [cluster.B, cluster.C]) {
      server.retrieved = gtids(unapplied);
      Object.assign(server.sql, {
        startApplier: async () => {},
        isApplying: async () => isApplying,
      });
    }
    cluster.away.add(cluster.A);
    return cluster;
  }

  test('may have one transaction that takes an hour', async (t) => {
    const { B, pass, primary } = await failOver(t, true);
    await pass(HOUR);
    assert.match(B.member.why, /applying the relay log for 59 min \(transactions left: 1\)/);
    B.server.executed = unionGtids(B.server.executed, B.server.retrieved);
    await pass(5_000, primary);
    assert.equal(B.health().serving, 2);
  });

  test('may take any time while transactions commit', async (t) => {
    const { B, pass } = await failOver(t, false, '1:11-40');
    for (let last = 11; last <= 40; last += 1) {
      B.server.executed = gtids(`1:1-${last}`);
      await pass(7_000);
    }
    assert.equal(B.health().serving, 2);
  });

  test('ends the epoch if the applier is stuck on a hung disk', async (t) => {
    const { B, pass } = await failOver(t, true);
    await pass(5_000);
    B.context.findings.report({ type: 'DiskHealthy', status: 'False', reason: 'DiskHung' });
    await pass(15_000);
    assert.ok(B.cluster.state.epoch > 2);
  });

  test('ends the epoch if the applier does nothing', async (t) => {
    const { B, pass } = await failOver(t, false);
    await pass(15_000);
    assert.match(B.cluster.state.revoke.cause, /applied nothing from its relay log/);
  });
});

suite('a write on the primary that does not finish', () => {
  async function stall(t, diskIsBusy, forMs) {
    const cluster = await threeMembers(t);
    cluster.probe(cluster.A);
    cluster.A.server.diskIsBusy = diskIsBusy;
    cluster.A.server.make('ping', takes(forMs));
    return { ...cluster, isRevoked: () => cluster.B.cluster.state.epoch > 1 };
  }

  test('is reported, and causes no failover, while the disk completes other writes', async (t) => {
    const { A, pass, isRevoked } = await stall(t, true, 3 * MINUTE);
    await pass(MINUTE);
    assert.equal(isRevoked(), false);
    assert.equal(A.context.findings.get('Available')?.reason, 'DiskSaturated');
    A.server.make('ping', 'works');
    await pass(3 * MINUTE);
    assert.deepEqual([isRevoked(), A.context.findings.has('Available')], [false, false]);
  });

  test('causes a failover 5 s after the disk has stopped', async (t) => {
    const { A, pass, isRevoked } = await stall(t, true, HOUR);
    await pass(MINUTE);
    A.server.diskIsBusy = false;
    await pass(6_500);
    assert.ok(isRevoked());
  });

  test('causes a failover if the disk serves reads but has stopped writing', async (t) => {
    const { A, pass, isRevoked } = await stall(t, true, HOUR);
    await pass(15_000);
    A.context.findings.report({
      type: 'DiskHealthy',
      status: 'False',
      reason: 'DiskHung',
      message: '',
    });
    await pass(6_500);
    assert.ok(isRevoked());
  });

  test('causes a failover after 5 s on a disk that completes nothing', async (t) => {
    const { pass, isRevoked } = await stall(t, false, HOUR);
    await pass(6_500);
    assert.ok(isRevoked());
  });

  for (const eachMs of [HOUR, 40_000])
    test(`causes a failover after 5 minutes on any disk, if each takes ${eachMs} ms`, async (t) => {
      const { pass, isRevoked } = await stall(t, true, eachMs);
      assert.equal(Math.round((await pass(HOUR, isRevoked)) / MINUTE), 5);
    });
});

test('a replica that shuts down for its rebuild is not reported as running', async (t) => {
  const { C, pass } = await threeMembers(t);
  C.server.make('stop', takes(MINUTE));
  C.context.repair.requestByUser('request');
  await pass(30_000);
  assert.deepEqual([C.health().mysqld, viewOf(C.context, () => false).role()], ['down', null]);
});

suite('a complete copy', () => {
  test('does not wait for the crash recovery of data that cannot replicate', async (t) => {
    const { A, C, away, pass, primary } = await threeMembers(t);
    C.server.donor = A.server.executed;
    C.server.make('clone', takes(MINUTE));
    C.server.make('start', (signal) => pause(C.server.calls('swap') ? 1_000 : HOUR, signal));
    C.context.repair.request('BinlogsPurged', 'the binlogs are purged');
    await pass(10_000);
    away.add(A);
    await pass(70_000, primary);
    assert.ok(primary());
  });

  test('is not swapped in if its substitute fails while evidence is saved (I13)', async (t) => {
    const { A, B, C, pass } = await threeMembers(t);
    A.context.observed.record(A.server.observation());
    C.server.donor = gtids('1:1-8');
    C.server.make('clone', takes(MINUTE));
    C.context.repair.requestByUser('request');
    await pass(5_000);
    assert.deepEqual([C.server.calls('stop'), C.server.calls('kill')], [1, 0]);
    C.context.repair.useOldData();
    await pass(50_000, () => C.server.state === 'up');
    assert.equal(C.server.state, 'up');
    await pass(5_000);
    C.server.make('scan', takes(MINUTE));
    await pass(2 * MINUTE, () => C.server.state === 'down');
    B.server.make('start', takes(HOUR));
    B.server.exit('SIGSEGV');
    await pass(2 * MINUTE);
    assert.match(C.context.repair.copy?.progress, /would depend on C/);
    assert.equal(C.file.record.amnesiaSinceEpoch, null);
  });
});
