import assert from 'node:assert/strict';
import { suite, type TestContext, test } from 'node:test';
import { aborted, pause } from '@radondb/runtime';
import { retainedAfter } from '../../src/ha/core/clone.ts';
import { elect, gtids, open, revoke } from '../core/builders.ts';
import { aMember, CLOCK, eventually } from './fakes/a-member.ts';
import { threeMembers } from './fakes/three-members.ts';

const HOUR = 3_600_000;
const UNDER_C = [revoke(2), elect(2, 'C', '1:1-10'), open(2, '3:1')];
const ALL = String(gtids('1:1-10'));
const [FROM_A, FROM_C] = ['clone 1', 'clone 3'];

function aReport(member: string, change = {}) {
  const threads = { ioRunning: true, sqlRunning: true, semiSyncReplica: true };
  const mysql = { ...threads, lagMs: 0, gtidExecuted: ALL, gtidRetrieved: '', ...change };
  const log = { epoch: 1 };
  return { member, state: 'following', errant: null, findings: [], log, mysql, ...change } as never;
}

/** A is the primary, and B has begun a copy that lasts until `finish`. */
async function copying(t: TestContext, { reason = 'UserRequest', donor = {}, election = {} } = {}) {
  const b = await aMember(t);
  const { context, server, reports, member } = b;
  await b.reaches('following');
  let aheadMs = 0;
  const clock = { ...CLOCK, monotonicMs: () => CLOCK.monotonicMs() + aheadMs };
  const heard = { A: {}, C: {} };
  const of = (name) =>
    heard[name] && {
      heardAtMs: clock.monotonicMs(),
      health: { mysqld: 'up', epoch: b.cluster.state.epoch, executed: ALL, ...heard[name] },
    };
  Object.assign(context, { clock, health: { of, current: (name) => of(name)?.health } });
  Object.assign(context.config, { election });
  reports.set('A', aReport('A')).set('C', aReport('C', donor));
  server.donor = gtids('1:1-8');
  let finish = () => {};
  server.make('clone', () =>
    Promise.race([new Promise<void>((it) => (finish = it)), aborted(server.cloning.signal)]),
  );
  if (reason === 'UserRequest') context.repair.requestByUser('r1');
  else context.repair.request(reason, 'it cannot replicate');
  /** Lets the time pass and the member's loop run. */
  const pass = async (ms = 0) => {
    aheadMs += ms;
    for (let turn = 0; turn < 3; turn += 1)
      await member.inTurn(() => new Promise((resolve) => setImmediate(resolve)));
  };
  const did = (line: string) => eventually(line, () => server.calls(line) > 0);
  member.wake();
  await did('clone');
  await pass();
  const lose = (name: string) => {
    heard[name] = null;
    reports.delete(name);
  };
  return { ...b, ...server.cloning, heard, pass, did, lose, finish: () => finish() };
}

suite('the donor', () => {
  test('is a healthy replica, with the account that a promotion leaves connected', async (t) => {
    const { donor, primary, health } = await copying(t);
    assert.deepEqual([donor.port, donor.user, primary.user], [3, 'u', 'u_2']);
    assert.equal(health().donor, 'C');
  });

  for (const [what, donor] of Object.entries({
    'is unsound': { findings: [{ type: 'DataSound' }] },
    'has a failing disk': {
      findings: [{ type: 'DiskHealthy', status: 'False', message: 'hangs' }],
    },
    'is short of space': { findings: [{ type: 'DiskSpace' }] },
    'is errant': { errant: 'x' },
    'is far behind': { lagMs: 61_000 },
    'has a stopped applier': { sqlRunning: false },
    'is terminating': { leaving: true },
    'is in another epoch': { log: { epoch: 0 } },
  }))
    test(`is the primary if the replica ${what}`, async (t) => {
      assert.equal((await copying(t, { donor })).health().donor, 'A');
    });

  test('is the primary if the rows of the replica differ', async (t) => {
    assert.equal((await copying(t, { election: { differing: ['C'] } })).health().donor, 'A');
  });

  test('is the primary if the replica is busy', async (t) => {
    const { onProgress, did } = await copying(t);
    onProgress({ bytesDone: 0, bytesTotal: 0, isDonorBusy: true });
    await did(FROM_A);
  });

  for (const [what, health, idleMs] of [
    ['exits', { mysqld: 'down' }, 2_000],
    ['falls silent', null, 30_000],
    ['sends nothing', {}, HOUR],
  ] as const)
    test(`is replaced if it ${what}`, async (t) => {
      const { heard, pass, did } = await copying(t, { reason: 'BinlogsPurged' });
      heard.C = health;
      await pass(idleMs + 1);
      await did(FROM_A);
    });
});

suite('a copy', () => {
  test('continues for hours and through an election, which the old data answers', async (t) => {
    const { raft, ask, member, health, onProgress, pass, finish, file, server } = await copying(t);
    raft.commit(UNDER_C[0]);
    const { content, whole, candidate, priority } = await ask(2);
    assert.deepEqual([content, whole, candidate, priority], [`${gtids('1:1-9')}`, true, true, -1]);
    for (const [step, entry] of [...UNDER_C.slice(1), null, null].entries()) {
      onProgress({ bytesDone: step + 1, bytesTotal: 9 });
      await pass(HOUR / 2);
      assert.deepEqual([member.state, health().clones, server.state], ['cloning', true, 'down']);
      if (entry) raft.commit(entry);
    }
    onProgress({ bytesDone: 0, bytesTotal: 0, finishing: 'recovering the copy' });
    await pass(2 * HOUR);
    finish();
    await eventually('rebuilt', () => file.record.rebuilt === 'r1');
    assert.deepEqual([server.calls('clone'), server.calls(FROM_C)], [1, 1]);
    assert.match(server.journal[server.journal.indexOf('swap') - 1], /amnesiaSinceEpoch=2/);
  });

  test('is canceled if the member is elected with its old data', async (t) => {
    const { raft, reaches, signal, context, server } = await copying(t);
    raft.commit(revoke(2), elect(2, 'B', '1:1-9'));
    await reaches('primary');
    assert.deepEqual([signal.aborted, context.repair.requestId], [true, null]);
    assert.equal(server.calls('swap'), 0);
  });

  test('waits for a substitute, while the old data acknowledges (I13)', async (t) => {
    const b = await copying(t);
    b.lose('A');
    b.raft.commit(...UNDER_C);
    await eventually('it acknowledges', () => b.server.receiver?.acknowledge);
    b.server.executed = gtids('1:1-10 3:1');
    await b.pass();
    assert.deepEqual([b.member.state, b.server.offline], ['cloning', true]);
    b.finish();
    await b.reaches('following');
    await b.pass(HOUR);
    assert.deepEqual([b.server.calls('swap'), b.file.record.amnesiaSinceEpoch], [0, null]);
    assert.deepEqual([b.health().working, b.health().clones], [undefined, undefined]);
    assert.equal(retainedAfter({ ...b.health(), executed: ALL }), '');
    b.reports.set('A', aReport('A'));
    await eventually('rebuilt', () => b.file.record.rebuilt === 'r1');
    assert.equal(b.server.calls('clone'), 1);
    assert.equal(retainedAfter({ ...b.health(), executed: ALL }), ALL);
  });

  test('gives way to waiting commits if two servers do not fit in memory', async (t) => {
    t.mock.method(process, 'constrainedMemory', () => 1024 ** 3);
    const { lose, raft, pass, signal, server, file } = await copying(t);
    lose('A');
    raft.commit(...UNDER_C);
    await eventually('promised', () => file.record.promise === 2);
    await pass();
    assert.deepEqual([signal.aborted, server.state], [false, 'down']);
    await pass(11_000);
    await eventually('it acknowledges', () => server.receiver?.acknowledge);
    assert.ok(signal.aborted);
  });

  test('replaces errant data before the epoch opens, once the elected member is prepared', async (t) => {
    const { lose, raft, reports, pass, finish, did, server, context, member } = await copying(t);
    lose('A');
    raft.commit(revoke(2), elect(2, 'C', '1:1-8'));
    await eventually('errant', () => context.repair.errant);
    finish();
    await pass();
    assert.deepEqual([server.calls('swap'), member.state], [0, 'cloning']);
    reports.set('C', aReport('C', { log: { epoch: 2 }, readOnly: false }));
    await did('swap');
    assert.equal(server.calls(`saveEvidence ${gtids('1:9')}`), 1);
  });

  for (const [why, spoil] of Object.entries({
    'errant transactions': (b) => (b.server.donor = gtids('1:1-11')),
    'no longer has the binlogs': (b) => (b.heard.A = { purged: String(gtids('1:1-9')) }),
    'rows of C differ': (b) => (b.context.config.election = { differing: ['C'] }),
    'C lost rows': (b) =>
      b.reports.get('C').findings.push({ type: 'DataSound', message: 'C lost rows' }),
  }))
    test(`is discarded, and the old data stays whole: ${why}`, async (t) => {
      const b = await copying(t);
      // A was rewound, and so has a new server_uuid.
      const elected = { ...elect(2, 'C', '1:1-10'), primary: 'A' };
      b.raft.commit(revoke(2), elected, open(2, '3:1'));
      spoil(b);
      b.finish();
      await eventually('it replicates', () => b.server.receiver);
      assert.match(b.signal.reason.message, new RegExp(why));
      assert.deepEqual([b.server.calls('swap'), b.file.record.amnesiaSinceEpoch], [0, null]);
    });
});

test('a promoted donor writes no barrier while its only replica is cloning', async (t) => {
  const { A, B, C, away, pass, primary, count } = await threeMembers(t);
  C.server.damaged = 'a page is corrupt';
  C.server.donor = B.server.executed;
  C.server.make('clone', async (signal) => {
    for (let bytesDone = 1; bytesDone <= 5 || B.server.waiting > 0; bytesDone += 1) {
      C.server.cloning.onProgress({ bytesDone, bytesTotal: 5 });
      await pause(60_000, signal);
      signal.throwIfAborted();
    }
  });
  // No observer measures the lag here.
  t.mock.method(C.context.peers, 'status', async (name) => aReport(name), { times: 1 });
  C.server.exit('SIGABRT');
  await pass(5_000);
  assert.equal(C.health().donor, 'B');
  away.add(A);
  for (const { raft } of [A, B, C]) raft.commit(revoke(2), elect(2, 'B', '1:1-10'));
  await pass(6 * 60_000, primary);
  assert.equal(
    primary()?.health().serving,
    2,
    `${B.member.why}; ${C.context.repair.copy?.progress}`,
  );
  assert.deepEqual([count('clone'), B.server.calls('kill')], [[0, 0, 1], 0]);
});
