import assert from 'node:assert/strict';
import { suite, type TestContext, test } from 'node:test';
import { markUnsound } from '../../src/ha/disk/unsound.ts';
import { Observer } from '../../src/ha/member/health/observer.ts';
import { elect, gtids, revoke } from '../core/builders.ts';
import { aMember, CLOCK, eventually, type Harness, OPEN_UNDER_A } from './fakes/a-member.ts';

function observe(t: TestContext, harness: Harness, aheadMs = () => 0): void {
  const end = new AbortController();
  const clock = { ...CLOCK, monotonicMs: () => CLOCK.monotonicMs() + aheadMs() };
  const running = new Observer(
    { ...harness.context, clock },
    () => harness.member.wake(),
    async () => {},
  ).run(end.signal);
  t.after(async () => {
    end.abort();
    await running;
  });
}

async function aPrimary(t: TestContext): Promise<Harness> {
  const harness = await aMember(t, { log: [...OPEN_UNDER_A, revoke(2)] });
  await harness.reaches('closed');
  harness.raft.commit(elect(2, 'B', '1:1-9'));
  await harness.reaches('primary');
  observe(t, harness);
  return harness;
}

suite('the observer', () => {
  test('raises max_connections repeatedly while replicas cannot connect', async (t) => {
    const { server } = await aPrimary(t);
    assert.equal(server.calls('raiseMaxConnections'), 0);
    server.replicas = 0;
    await eventually('raised twice', () => server.calls('raiseMaxConnections') > 1);
  });

  test('replicas whose appliers have stopped are rebuilt in the order of their names', async (t) => {
    const harness = await aMember(t);
    const { server, file, reports } = harness;
    await harness.reaches('following');
    let aheadMs = 0;
    observe(t, harness, () => aheadMs);
    const observedTwice = async () => {
      const before = server.calls('observe');
      await eventually('observed twice', () => server.calls('observe') > before + 2);
    };
    const all = String(gtids('1:1-20'));
    const stopped = {
      findings: [],
      // It has not applied the base of the epoch, and never will.
      state: 'catching-up',
      applierStopped: '1062',
      mysql: { ioRunning: true, semiSyncReplica: true, gtidExecuted: '', gtidRetrieved: all },
    };
    reports.set('A', { findings: [], mysql: { gtidExecuted: all } } as never);
    reports.set('C', { ...stopped, state: 'cloning', mysql: null } as never);
    Object.assign(server, { applying: false, applierError: "1062: Duplicate entry 'bob'" });
    await observedTwice();
    assert.equal(harness.health().candidate, false, 'it could not apply its relay log');
    aheadMs += 11_000;
    await observedTwice();
    assert.equal(file.record.unsound ?? null, null, 'the other replica is being rebuilt');
    server.make('clone', 'hangs');
    reports.set('C', stopped as never);
    await eventually('is rebuilt', () => server.calls('clone') > 0);
    assert.match(file.record.unsound ?? '', /error 1062/u);
    assert.equal(file.record.unsoundKind.kind, 'applier');
    assert.doesNotMatch(file.record.unsound ?? '', /bob/u);
  });

  test('a clone that lacks prepared XA transactions is repeated only after ten minutes', async (t) => {
    const harness = await aMember(t, {
      record: markUnsound('clone', 'XA transactions are missing'),
    });
    const { server, file, reports, context } = harness;
    await harness.reaches('catching-up');
    const executed = String(gtids('1:1-10'));
    reports.set('A', { findings: [], mysql: { gtidExecuted: executed } } as never);
    const acknowledges = { semiSyncReplica: true, gtidExecuted: executed, gtidRetrieved: '' };
    const sound = { findings: [], state: 'following', why: '', amnesiac: false };
    reports.set('C', { ...sound, mysql: acknowledges } as never);
    server.donor = gtids('1:1-10');
    context.repair.clonedAtMs = CLOCK.monotonicMs();
    let aheadMs = 0;
    observe(t, harness, () => aheadMs);
    aheadMs = 590_000;
    const before = server.calls('observe');
    await eventually('observed twice', () => server.calls('observe') > before + 2);
    assert.equal(server.calls('clone'), 0);
    aheadMs = 601_000;
    await eventually('is sound', () => file.record.unsound === null);
    assert.equal(server.calls('clone'), 1);
  });

  test('a replica whose source has purged what it needs takes a clone', async (t) => {
    const harness = await aMember(t);
    await harness.reaches('following');
    harness.server.receiverError =
      "Got fatal error 1236 from source: 'Cannot replicate because the source purged required binary logs.'";
    observe(t, harness);
    await eventually('clones', () => harness.server.calls('clone') > 0);
  });

  test('enables semi-sync again on a voter where it was disabled manually', async (t) => {
    const harness = await aMember(t);
    const { server, reaches } = harness;
    await reaches('following');
    observe(t, harness);
    assert.ok(server.receiver !== null);
    server.receiver = { ...server.receiver, acknowledge: false };
    await eventually('acknowledges', () => server.receiver?.acknowledge === true);
  });

  test('a replica that is ahead of its source keeps its data and reports the error', async (t) => {
    const harness = await aMember(t);
    await harness.reaches('following');
    harness.server.receiverError =
      "Got fatal error 1236 from source: 'Replica has more GTIDs than the source has'";
    observe(t, harness);
    await eventually('follows again', () => harness.server.calls('follow') > 1);
    assert.equal(harness.server.calls('clone'), 0);
    const finding = harness.context.findings.get('ReplicationHealthy');
    assert.equal(finding?.reason, 'ReceiverStopped');
  });

  test('a replica that has lost a prepared XA transaction is rebuilt', async (t) => {
    const harness = await aMember(t);
    await harness.reaches('following');
    Object.assign(harness.server, {
      applying: false,
      applierError:
        "1397: Worker 2 failed executing transaction …; Error 'XAER_NOTA: Unknown XID' on query",
    });
    observe(t, harness);
    await eventually('clones', () => harness.server.calls('clone') > 0);
  });

  test('a replica whose applier times out on the lock of a client is not rebuilt', async (t) => {
    const harness = await aMember(t);
    const { server, file } = harness;
    await harness.reaches('following');
    const applierError = '1205: Lock wait timeout exceeded; try restarting transaction';
    Object.assign(server, { applying: false, applierError });
    let aheadMs = 0;
    observe(t, harness, () => (aheadMs += 3_600_000));
    const seen = server.calls('observe');
    await eventually('observed for hours', () => server.calls('observe') > seen + 3);
    assert.equal(harness.context.replicaState.stoppedApplier?.error, applierError);
    assert.deepEqual([file.record.unsound ?? null, server.calls('clone')], [null, 0]);
  });

  test('a replica that cannot create a table with a disabled engine is rebuilt', async (t) => {
    const harness = await aMember(t);
    await harness.reaches('following');
    const applierError =
      "3161: Worker 1 failed executing transaction …; Error 'Storage engine MEMORY is disabled (Table creation is disallowed).' on query";
    Object.assign(harness.server, { applying: false, applierError });
    observe(t, harness);
    await eventually('clones', () => harness.server.calls('clone') > 0);
  });

  test('an errant voter acknowledges until no commit depends on it, and is then rebuilt', async (t) => {
    const harness = await aMember(t);
    await harness.reaches('following');
    harness.server.donor = gtids('1:1-9');
    let aheadMs = 0;
    observe(t, harness, () => (aheadMs += 10_000));
    harness.server.executed = gtids('1:1-9 2:1');
    await harness.reaches('catching-up');
    assert.deepEqual([harness.health().candidate, harness.health().synced], [false, false]);
    harness.server.exit('SIGKILL');
    await eventually('acknowledges after a restart', () => harness.server.receiver?.acknowledge);
    assert.equal(harness.server.calls('clone'), 0);
    const mysql = {
      gtidExecuted: String(gtids('1:1-9')),
      gtidRetrieved: '',
      semiSyncReplica: true,
    };
    for (const name of 'AC') harness.reports.set(name, { state: 'following', findings: [], mysql });
    await eventually('clones', () => harness.server.calls('clone') > 0);
    assert.equal(harness.server.calls(`saveEvidence ${gtids('2:1').toString()}`), 1);
  });

  test('a replica that has what its primary wrote is not errant', async (t) => {
    const harness = await aMember(t);
    await harness.reaches('following');
    observe(t, harness);
    harness.server.executed = gtids('1:1-99');
    const seen = harness.server.calls('observe');
    await eventually('observed twice', () => harness.server.calls('observe') > seen + 2);
    assert.equal(harness.server.calls('clone'), 0);
  });

  test('a stopped applier is reported and started again', async (t) => {
    const harness = await aMember(t);
    await harness.reaches('following');
    Object.assign(harness.server, { applying: false, applierError: 'duplicate key' });
    observe(t, harness);
    await eventually('follows again', () => harness.server.calls('follow') > 1);
    const finding = harness.context.findings.get('ReplicationHealthy');
    assert.equal(finding?.reason, 'ApplierStopped');
  });

  test('reopens a primary whose offline_mode is unexpectedly on', async (t) => {
    const harness = await aPrimary(t);
    harness.server.offline = true;
    await eventually('open again', () => !harness.server.offline);
    await harness.reaches('primary');
    assert.equal(harness.health().serving, 2);
    assert.equal(harness.server.calls('kill'), 0);
  });

  test('reopens a replica whose offline_mode is unexpectedly on', async (t) => {
    const harness = await aMember(t);
    await harness.reaches('following');
    await eventually('readable', () => !harness.server.offline);
    observe(t, harness);
    harness.server.offline = true;
    await eventually('readable again', () => !harness.server.offline);
  });

  test('kills a primary that no longer enforces semi-sync (I1, fact 7)', async (t) => {
    for (const harm of [{ sourceActive: false }, { unacknowledged: 1 }, { wait: 0 }]) {
      const harness = await aPrimary(t);
      Object.assign(harness.server, harm);
      await eventually('killed', () => harness.server.state === 'down');
      assert.equal(harness.health().serving, null);
      const finding = harness.context.findings.get('CommitsAcknowledged');
      assert.equal(finding?.reason, 'UnacknowledgedCommits');
    }
  });

  test('does not kill a primary because of an observation from before its promotion', async (t) => {
    const { server, context } = await aPrimary(t);
    const { observe: original } = server.sql;
    let rounds = 0;
    server.sql.observe = async (deadlineMs) => {
      const seen = await original(deadlineMs);
      rounds += 1;
      if (rounds > 1) return seen;
      const { serving } = context.primaryState;
      // The member began to serve during the query.
      context.primaryState.serving = serving && { ...serving };
      return { ...seen, semiSync: { ...seen.semiSync, sourceEnabled: false, sourceActive: false } };
    };
    await eventually('observed again', () => rounds > 2);
    assert.equal(server.calls('kill'), 0);
  });

  test('a session in the commit stage is waited for only if it has something to log', async (t) => {
    const { server, context } = await aPrimary(t);
    server.committing = [7];
    await eventually('three samples', () => server.calls('isWritingBinlog') > 2);
    assert.deepEqual(
      [context.observed.commits.waiting, context.observed.commits.waitedMs],
      [[], 0],
    );
    Object.assign(server, { committing: [7, 8], logging: [8] });
    await eventually('it waits', () => context.observed.commits.waitedMs > 0);
    assert.ok(context.observed.commits.waiting.includes(8));
  });

  test('a primary reports commits that are blocked for long, until they complete', async (t) => {
    const harness = await aPrimary(t);
    const { observed } = harness.context;
    harness.server.waiting = 1;
    await eventually('seen', () => observed.blockedSinceMs !== null);
    assert.equal(harness.health().hangs, undefined, 'not for long yet');
    observed.blockedSinceMs = performance.now() - 11_000;
    assert.equal(harness.health().hangs, true);
    harness.server.executed = gtids('1:1-9 2:1-50');
    await eventually('they go through', () => harness.health().hangs === undefined);
  });
});
