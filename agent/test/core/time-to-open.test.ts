import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { coordinate } from '../../src/ha/core/coordinate.ts';
import {
  aHealth,
  aLeaderView,
  anOpenCluster,
  aPromise,
  aSight,
  elect,
  gtids,
  open,
  revoke,
} from './builders.ts';

const backlog = (catchUpMs) => ({
  transactions: catchUpMs === 0 ? 0 : 50,
  catchUpMs,
  stalledMs: 0,
  applyRate: 10,
  receiveRate: 0,
});

/** A member without an entry in `catchUps` reports no backlog, like a released agent. */
function members(catchUps, change = {}) {
  return new Map(
    ['A', 'B', 'C'].map((member) => {
      const estimate = member in catchUps ? { backlog: backlog(catchUps[member]) } : {};
      const held = { retrieved: String(gtids('1:1-100')) };
      const health = aHealth({ member, epoch: 2, ...held, ...estimate, ...change[member] });
      return [member, aSight({ health })];
    }),
  );
}

const behind = (member, applied, received = 100) =>
  aPromise(member, `1:1-${received}`, { executed: gtids(`1:1-${applied}`) });
const oldPrimary = (content) => aPromise('A', content, { live: false, lastPrimaryEpoch: 1 });

function decide(promises, catchUps, choosableForMs = 5_000) {
  const state = anOpenCluster(revoke(2));
  const view = aLeaderView({ state, promises, members: members(catchUps), choosableForMs });
  const decision = coordinate(view);
  return decision.do === 'elect' ? decision.choice.member : decision.reason;
}

suite('the choice of a candidate', () => {
  test('prefers the shorter estimate to the smaller number of transactions', () => {
    assert.equal(decide([behind('B', 90), behind('C', 50)], { B: 8_000, C: 900 }), 'C');
  });

  test('counts transactions when an agent reports no backlog', () => {
    assert.equal(decide([behind('B', 90), behind('C', 50)], { C: 900 }), 'B');
    assert.equal(decide([behind('B', 50), behind('C', 90)], { C: 900 }), 'C');
  });

  test('never prefers a fast member that lacks a transaction (I4)', () => {
    assert.equal(decide([behind('B', 10), behind('C', 99, 99)], { B: 60_000, C: 0 }), 'B');
  });

  test('restarts a former primary only if the replicas are far behind', () => {
    const promises = [oldPrimary('1:1-100'), behind('B', 50), behind('C', 50)];
    assert.equal(decide(promises, { B: 30_000, C: 40_000 }), 'A');
    assert.equal(decide(promises, { B: 30_000, C: 4_000 }), 'C');
    assert.equal(decide(promises, {}), 'B');
  });

  test('lets a former primary rewind first, because a slow recovery would cost it a clone', () => {
    const promises = [oldPrimary('1:1-103'), behind('B', 50), behind('C', 50)];
    assert.equal(decide(promises, { B: 30_000, C: 40_000 }), 'B');
  });

  test('waits briefly for the former primary only while the best replica has a backlog', () => {
    const promises = [behind('B', 50), behind('C', 50)];
    assert.equal(decide(promises, { B: 30_000, C: 40_000 }, 4_000), 'MoreAnswers');
    assert.equal(decide(promises, { B: 30_000, C: 40_000 }, 5_000), 'B');
    assert.equal(decide(promises, { B: 600, C: 40_000 }, 0), 'B');
  });
});

suite('an elected member that applies its backlog', () => {
  const state = anOpenCluster(revoke(2), elect(2, 'B', '1:1-100'));
  const watch = (change) =>
    coordinate(aLeaderView({ state, phaseForMs: 3_000, unopenedEpochs: 1, ...change }));

  test('is kept beyond the deadline while it makes progress', () => {
    const late = { phaseForMs: 600_000, leaderForMs: 600_000, noCloneForMs: 600_000 };
    const view = { ...late, members: members({ B: 50_000, C: 40_000 }) };
    assert.equal(watch({ ...view, noProgressForMs: 400 }).reason, 'Preparing');
    assert.equal(watch({ ...view, noProgressForMs: 61_000 }).do, 'revoke');
  });

  test('is replaced by a member that holds everything and would open much sooner', () => {
    assert.equal(
      watch({ members: members({ A: 0, B: 9_000 }) }).cause,
      'B needs about 9 s to apply its relay log, and A can take over sooner',
    );
  });

  test('is kept until the other member is ready, because an estimate can be far too low', () => {
    assert.equal(watch({ members: members({ B: 20_000, C: 1_500 }) }).do, 'wait');
  });

  test('yields to a non-promotable member or another series only to save ten seconds', () => {
    const election = { preferred: [], nonPromotable: ['C'] };
    const series = { B: { series: '8.4' }, C: { series: '9.7' } };
    const actions = [9_000, 11_000].flatMap((B) => [
      watch({ members: members({ B, C: 0 }), election }).do,
      watch({ members: members({ B, C: 0 }, series) }).do,
    ]);
    assert.deepEqual(actions, ['wait', 'wait', 'revoke', 'revoke']);
    const both = [behind('B', 100), behind('C', 100)];
    const after = anOpenCluster(revoke(2), elect(2, 'B', '1:1-100'), revoke(3, { faster: 'C' }));
    assert.equal(decideIn(after, both, members({}), { election }), 'B');
  });

  test('is kept when the other member cannot take over, or gains too little', () => {
    for (const A of [{ retrieved: String(gtids('1:1-99')) }, { candidate: false }, { epoch: 1 }])
      assert.equal(watch({ members: members({ A: 0, B: 9_000 }, { A }) }).do, 'wait');
    assert.equal(watch({ members: members({ A: 0, B: 900 }) }).do, 'wait');
    const failover = { enabled: false, delayMs: 0 };
    assert.equal(watch({ members: members({ A: 0, B: 9_000 }), failover }).do, 'wait');
  });

  test('is replaced by a faster member at most three times', () => {
    const after = (attempts) => {
      const epochs = Array.from({ length: attempts }, (_, index) => index + 2);
      const log = epochs.flatMap((epoch) => [revoke(epoch), elect(epoch, 'B', '1:1-100')]);
      const now = { epoch: epochs.at(-1) };
      const sights = members({ A: 0, B: 9_000 }, { A: now, B: now });
      return watch({ state: anOpenCluster(...log), members: sights }).do;
    };
    assert.deepEqual([2, 3, 4].map(after), ['revoke', 'revoke', 'wait']);
  });
});

function decideIn(state, promises, sights, change = {}) {
  const view = { state, promises, members: sights, choosableForMs: 5_000, ...change };
  const decision = coordinate(aLeaderView(view));
  return decision.do === 'elect' ? decision.choice.member : decision.reason;
}

suite('the election after a promotion was revoked in favor of a faster member', () => {
  const overtaken = [revoke(2), elect(2, 'B', '1:1-100'), revoke(3, { faster: 'A' })];
  const state = anOpenCluster(...overtaken);
  const slow = [behind('B', 50), behind('C', 50)];
  const sights = members({ A: 0, B: 34_000, C: 45_000 });
  const withA = (change) => new Map([...sights, ['A', { ...sights.get('A'), ...change }]]);

  test('is told the name of that member', () => {
    const elected = anOpenCluster(revoke(2), elect(2, 'B', '1:1-100'));
    const view = aLeaderView({ state: elected, phaseForMs: 3_000, members: sights });
    assert.equal(coordinate(view).faster, 'A');
  });

  test('waits for it, also while it is silent for a moment', () => {
    for (const choosableForMs of [0, 6_000, 29_000])
      for (const silentMs of [0, 400, 4_000])
        assert.equal(decideIn(state, slow, withA({ silentMs }), { choosableForMs }), 'MoreAnswers');
    assert.equal(decideIn(state, [...slow, behind('A', 100)], sights, { choosableForMs: 0 }), 'A');
  });

  test('does not elect it if it lacks a transaction (I4), or is a last resort', () => {
    assert.equal(decideIn(state, [...slow, behind('A', 99, 99)], sights), 'B');
    assert.equal(decideIn(state, [...slow, { ...behind('A', 100), priority: -1 }], sights), 'B');
  });

  test('elects the least backlog without its answer, although that member was revoked', () => {
    assert.equal(decideIn(state, slow, sights, { choosableForMs: 30_000 }), 'B');
    assert.equal(decideIn(state, slow, withA({ silentMs: 5_000 })), 'B');
    assert.equal(decideIn(state, slow, withA({ gone: true })), 'B');
    assert.equal(decideIn(state, [behind('B', 50), behind('C', 100)], sights), 'C');
  });

  test('is final, unless the elected member fails', () => {
    const watch = (B) => {
      const now = { epoch: 3 };
      const reports = members({ A: 0, B: 34_000, C: 0 }, { A: now, B: { ...now, ...B }, C: now });
      const again = anOpenCluster(...overtaken, elect(3, 'B', '1:1-100'));
      return coordinate(aLeaderView({ state: again, phaseForMs: 3_000, members: reports })).do;
    };
    assert.deepEqual([{}, { candidate: false }, { mysqld: 'hung' }].map(watch), [
      'wait',
      'revoke',
      'revoke',
    ]);
  });
});

suite('a former primary that has crashed', () => {
  const promises = [oldPrimary('1:1-100'), behind('B', 50), behind('C', 50)];
  const sights = (B, A = {}) =>
    members({ B, C: B }, { A: { mysqld: 'down', startMs: 2_000, ...A } });
  const crashed = anOpenCluster(revoke(2));
  const crashedAgain = (afterMs) => [
    ...[revoke(2), elect(2, 'A', '1:1-100'), open(2, '1:100')],
    revoke(3, { atMs: afterMs }),
  ];

  test('is elected if its last start was shorter than every backlog', () => {
    assert.deepEqual(
      [2_000, 4_000].map((ms) => decideIn(crashed, promises, sights(ms))),
      ['B', 'A'],
    );
  });

  test('is not elected over a backlog within maxCatchUp', () => {
    assert.equal(decideIn(crashed, promises, sights(14_000), { maxCatchUpMs: 15_000 }), 'B');
  });

  test('gains nothing from its last start if its disk is slow or its commits stalled', () => {
    assert.equal(decideIn(crashed, promises, sights(4_000, { syncMs: 600 })), 'B');
    const stalled = anOpenCluster(revoke(2, { reason: 'CommitsStalled' }));
    assert.equal(decideIn(stalled, promises, sights(4_000)), 'B');
  });

  test('is not preferred after its second crash in ten minutes', () => {
    const after = (ms) => decideIn(anOpenCluster(...crashedAgain(ms)), promises, sights(60_000));
    assert.deepEqual([500_000, 610_000].map(after), ['B', 'A']);
    const state = anOpenCluster(...crashedAgain(590_000), {
      ...elect(3, 'B', '1:1-100'),
      atMs: 590_000,
    });
    const reports = members({ A: 0, B: 60_000 }, { A: { epoch: 3 }, B: { epoch: 3 } });
    const view = { state, members: reports, noProgressForMs: 0 };
    const watch = (phaseForMs) => coordinate(aLeaderView({ ...view, phaseForMs })).do;
    assert.deepEqual([3_000, 15_000].map(watch), ['wait', 'revoke']);
  });

  test('loses a tie after its second crash, also when it is running again', () => {
    const ready = [behind('A', 100), behind('C', 100)];
    assert.equal(decideIn(anOpenCluster(...crashedAgain(1_000)), ready, members({})), 'C');
  });

  test('takes over from a statement that runs longer than estimated', () => {
    const state = anOpenCluster(revoke(2), elect(2, 'B', '1:1-100'));
    const B = { backlog: { ...backlog(4_000), drainMs: 900, stalledMs: 4_000 } };
    const view = aLeaderView({ state, phaseForMs: 3_000, members: members({ A: 0 }, { B }) });
    assert.equal(coordinate(view).faster, 'A');
  });

  test('yields during its start to a replica that is ready, unless it would need a clone', () => {
    const watch = (base, B, phaseForMs = 1_500) => {
      const state = anOpenCluster(revoke(2), elect(2, 'A', base));
      const reports = members({ B: 0, C: 9_000 }, { A: { mysqld: 'starting' }, B });
      const { do: action, faster } = coordinate(
        aLeaderView({ state, phaseForMs, members: reports }),
      );
      return faster ?? action;
    };
    assert.equal(watch('1:1-100', { priority: 0 }), 'B');
    assert.equal(watch('1:1-100', { priority: -1 }), 'wait');
    assert.equal(watch('1:1-103', { priority: 0 }), 'wait');
    assert.equal(watch('1:1-103', { priority: 0 }, 10_000), 'B');
    // B has no backlog only because the large transaction has reached C alone.
    const partial = { priority: 0, retrieved: String(gtids('1:1-99')) };
    assert.equal(watch('1:1-100', partial, 10_000), 'wait');
  });
});
