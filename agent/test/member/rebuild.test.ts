import assert from 'node:assert/strict';
import { suite, type TestContext, test } from 'node:test';
import { replaceUnsound } from '../../src/ha/member/repair/rebuild.ts';
import { elect, found, gtids, open, revoke } from '../core/builders.ts';
import { aMember, eventually, OPEN_UNDER_A } from './fakes/a-member.ts';

const UNDER_C = [revoke(2), elect(2, 'C', '1:1-9'), open(2, '3:1')];

const never = new AbortController().signal;
const outOfSpace = (): never => {
  throw Object.assign(new Error('too little room'), { hasNoRoom: true });
};

suite('a rebuild', () => {
  const ask = { id: 'r1' };
  const primary = { findings: [], mysql: { gtidExecuted: String(gtids('1:1-10')) } } as never;
  const inSync = {
    findings: [],
    state: 'following',
    why: '',
    amnesiac: false,
    mysql: {
      semiSyncReplica: true,
      gtidExecuted: String(gtids('1:1-8')),
      gtidRetrieved: String(gtids('1:9-10')),
    },
  };
  const but = (change: object): never =>
    ({ ...inSync, ...change, mysql: { ...inSync.mysql, ...change } }) as never;

  test('replaces the data by a clone while another voter has everything, once for each ID', async (t) => {
    const { member, reaches, server, reports, file } = await aMember(t);
    await reaches('following');
    reports.set('A', primary);
    reports.set('C', inSync as never);
    server.donor = gtids('1:1-10');
    await member.rebuild(ask, never);
    await eventually('cloned', () => file.record.rebuilt === 'r1');
    await reaches('following');
    await member.rebuild(ask, never);
    await reaches('following');
    assert.equal(server.calls('clone'), 1);
  });

  test('marks the data unsound if the recovery of the clone lost rows', async (t) => {
    const { member, reaches, server, reports, file } = await aMember(t);
    await reaches('following');
    reports.set('A', primary);
    reports.set('C', inSync as never);
    server.donor = gtids('1:1-10');
    server.cloneIsUnsound = 'recovery of its clone rolled back 1 XA transaction(s)';
    await member.rebuild(ask, never);
    await eventually('cloned', () => file.record.rebuilt === 'r1');
    assert.equal(file.record.unsound, server.cloneIsUnsound);
    assert.equal(file.record.unsoundKind.kind, 'clone');
    await reaches('catching-up');
    assert.equal(server.calls('clone'), 1, 'the next would lack it too');
  });

  test('is automatic after crash recovery lost rows, once no write depends on the member', async (t) => {
    const {
      reaches,
      server,
      reports,
      context,
      file,
      ask: promise,
      raft,
      journal,
    } = await aMember(t);
    await reaches('following');
    server.unsound = 'XA transactions are missing';
    journal.length = 0;
    await server.kill();
    await eventually('follows', () => journal.some((line) => line.startsWith('follow')));
    assert.match(file.record.unsound ?? '', /are missing/u);
    reports.set('A', primary);
    await assert.rejects(replaceUnsound(context, never), /depend on B/u);
    await reaches('catching-up');
    const lost = { type: 'DataSound', status: 'False', reason: '', message: 'too' };
    reports.set('C', inSync as never);
    reports.set('A', { ...(primary as object), findings: [lost] } as never);
    await assert.rejects(replaceUnsound(context, never), /the primary has lost rows too/u);
    await reaches('following');
    assert.equal(server.calls('clone'), 0);
    reports.set('A', primary);
    server.donor = gtids('1:1-10');
    await replaceUnsound(context, never);
    await eventually('cloned', () => file.record.unsound === null);
    await reaches('following');
    server.unsound = 'again';
    await server.kill();
    raft.commit(revoke(2));
    await eventually('started', () => file.record.unsound === 'again');
    const { candidate, priority } = await promise(2);
    assert.ok(candidate && priority < 0, 'the last to be elected, for others may have less');
  });

  test('saves errant transactions first', async (t) => {
    const { member, reaches, server, reports, journal, file } = await aMember(t);
    await reaches('following');
    reports.set('A', primary);
    reports.set('C', inSync as never);
    server.donor = gtids('1:1-10');
    server.executed = gtids('1:1-9 2:1');
    await member.rebuild(ask, never);
    await eventually('cloned', () => file.record.rebuilt === 'r1');
    const saved = journal.indexOf(`saveEvidence ${gtids('2:1').toString()}`);
    assert.ok(saved >= 0 && saved < journal.indexOf('swap'), journal.join('; '));
  });

  test('keeps the old data and reports the remedy if the clone does not fit', async (t) => {
    const { member, reaches, server, reports, context, file } = await aMember(t);
    await reaches('following');
    reports.set('A', primary);
    reports.set('C', inSync as never);
    server.make('clone', outOfSpace);
    await member.rebuild(ask, never);
    const { repair, findings } = context;
    await eventually('reported', () => findings.has('RoomForClone'));
    await eventually('the member continues', () => repair.why === null && server.state === 'up');
    await reaches('following');
    assert.match(findings.get('RoomForClone')?.message ?? '', /Increase the size/u);
    assert.deepEqual([server.calls('removeData'), file.record.rebuilt ?? null], [0, null]);
  });

  for (const [why, change, expected] of [
    ['does not answer', null, /C does not answer/],
    ['is cloning', but({ state: 'cloning', why: 'no data' }), /C is cloning: no data/],
    ['does not acknowledge', but({ semiSyncReplica: false }), /C does not acknowledge/],
    ['is amnesiac', but({ amnesiac: true }), /C may have lost transactions/],
    ['lags', but({ gtidRetrieved: '' }), /C has not yet received all/],
  ] as const) {
    test(`is refused while the other voter ${why}: a write would depend on this one`, async (t) => {
      const { member, reaches, server, reports, context } = await aMember(t);
      await reaches('following');
      reports.set('A', primary);
      if (change !== null) reports.set('C', change);
      // Skip ahead to the deadline.
      let nowMs = 0;
      t.mock.method(context.clock, 'monotonicMs', () => (nowMs += 10_000));
      await assert.rejects(member.rebuild(ask, never), (error: Error) => {
        assert.match(error.message, /acknowledged writes would depend on B: 1 other voter/);
        assert.match(error.message, expected);
        return true;
      });
      assert.equal(server.calls('clone'), 0);
      assert.equal(context.repair.why, null);
    });
  }

  test('is refused on the primary, on the only replica, and where the primary does not answer', async (t) => {
    const { member, reaches, server } = await aMember(t);
    await reaches('following');
    await assert.rejects(member.rebuild(ask, never), /primary A does not answer/);
    const onA = await aMember(t, { name: 'A', log: OPEN_UNDER_A.slice(0, 3) });
    await onA.reaches('primary');
    await assert.rejects(onA.member.rebuild(ask, never), /A is the primary: switch over first/);
    const two = await aMember(t, { log: [found('A', 'B'), revoke(1), elect(1, 'A'), open(1)] });
    await two.reaches('following');
    await assert.rejects(two.member.rebuild(ask, never), /A and B are the only voters/);
    assert.equal(server.calls('clone') + two.server.calls('clone'), 0);
  });
});

suite('a clone that does not fit beside unusable data', () => {
  const written = String(gtids('1:1-9 3:1'));
  const aFormerPrimary = async (t: TestContext, semiSyncReplica: boolean) => {
    const harness = await aMember(t, {
      name: 'A',
      record: { promise: 1, inService: 1, lastPrimaryEpoch: 1 },
      server: (s) =>
        Object.assign(s, {
          tail: gtids('1:10'),
          donor: gtids('1:1-9 3:1'),
          rewindRefuses: 'not-atomic',
        }),
    });
    const { server, reports, raft, reaches } = harness;
    await reaches('down');
    server.make('clone', () => server.hasDataNow && outOfSpace());
    const mysql = { semiSyncReplica, gtidExecuted: written, gtidRetrieved: '' };
    reports.set('C', { findings: [], mysql } as never);
    reports.set('B', {
      findings: [],
      state: 'following',
      why: '',
      amnesiac: false,
      mysql,
    } as never);
    raft.commit(...UNDER_C);
    return harness;
  };

  test('removes the old data, after recording that the member is amnesiac', async (t) => {
    const { server, journal } = await aFormerPrimary(t, true);
    await eventually('cloned', () => server.calls('swap') > 0);
    const order = ['write amnesiaSinceEpoch=2', 'removeData', 'swap'];
    const at = order.map((verb) => journal.findIndex((line) => line.startsWith(verb)));
    assert.ok(
      at.every((index, i) => index > (at[i - 1] ?? -1)),
      journal.join('; '),
    );
  });

  test('keeps the old data while no other voter acknowledges', async (t) => {
    const { server, context } = await aFormerPrimary(t, false);
    await eventually('reported', () => context.findings.has('RoomForClone'));
    assert.deepEqual([server.calls('removeData'), server.hasDataNow], [0, true]);
  });

  test('completes an interrupted removal', async (t) => {
    const { server, context, reaches } = await aMember(t, {
      server: (s) => Object.assign(s, { hasDataNow: false, donor: gtids('1:1-10') }),
    });
    server.make('clone', () => server.calls('removeData') === 0 && outOfSpace());
    await reaches('following');
    assert.ok(context.supervisor.hasData);
  });
});
