import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { containsGtids, isEmptyGtids, parseGtidSet, subtractGtids, unionGtids } from '@radondb/api';
import * as fc from 'fast-check';
import {
  type Choice,
  choosePrimary,
  historyOf,
  type Promised,
  voidContent,
} from '../../src/ha/core/choose.ts';
import type { ClusterState, PrimaryTerm } from '../../src/ha/core/cluster-log.ts';
import {
  aCluster,
  anOpenCluster,
  anyGtids,
  anyPrimaryTerm,
  aPrimaryTerm,
  aPromise,
  elect,
  found,
  gtids,
  open,
  revoke,
} from './builders.ts';

const revoked = anOpenCluster(revoke(2));

function elected(choice: Choice): string {
  assert.equal(choice.kind, 'elect', JSON.stringify(choice));
  return choice.kind === 'elect' ? choice.member : '';
}

function reason(choice: Choice): string {
  return choice.kind === 'elect' ? `elected ${choice.member}` : choice.reason;
}

suite('quorums of an election', () => {
  test('fewer than Q promises elect nobody (I3)', () => {
    const choice = choosePrimary(revoked, [aPromise('B', '1:1-9')]);
    assert.equal(reason(choice), 'NoFenceQuorum');
    assert.match(choice.kind === 'wait' ? choice.message : '', /missing: A, C/);
  });

  test('the promise of a reader does not count', () => {
    const reader = aPromise('X', '1:1-9');
    assert.equal(reason(choosePrimary(revoked, [aPromise('B', '1:1-9'), reader])), 'NoFenceQuorum');
  });

  test('amnesiac voters promise, but do not make a data quorum (I8)', () => {
    const promises = [aPromise('B', '1:1-9'), aPromise('C', '1:1-4', { whole: false })];
    assert.equal(reason(choosePrimary(revoked, promises)), 'NoDataQuorum');
  });

  test('after a power loss on all members, the disk of the last primary is enough (X4)', () => {
    const promises = [
      aPromise('A', '1:1-9', { whole: false, lastPrimaryEpoch: 1 }),
      aPromise('B', '1:1-4', { whole: false }),
    ];
    assert.equal(elected(choosePrimary(revoked, promises)), 'A');
  });

  test('the disk of an earlier primary, cloned since, is not enough', () => {
    const promises = [
      aPromise('A', '1:1-9', { whole: false, lastPrimaryEpoch: null }),
      aPromise('B', '1:1-4', { whole: false }),
    ];
    assert.equal(reason(choosePrimary(revoked, promises)), 'NoDataQuorum');
  });

  test('prefers a stopped member to a running one whose promotion failed', () => {
    const again = anOpenCluster(revoke(2), elect(2, 'C', '1:1-9'), revoke(3));
    const promises = [
      aPromise('A', '1:1-9', { live: false }),
      aPromise('B', '1:1-8'),
      aPromise('C', '1:1-9'),
    ];
    assert.equal(elected(choosePrimary(revoked, promises)), 'C');
    assert.equal(elected(choosePrimary(again, promises)), 'A');
  });

  test('the disk of a member that began a promotion is enough, even after later elections', () => {
    const state = anOpenCluster(
      revoke(2),
      elect(2, 'B', '1:1-9'),
      revoke(3),
      elect(3, 'C', '1:1-9'),
      revoke(4),
    );
    const promises = [
      aPromise('B', '1:1-9 2:1', { whole: false, lastPrimaryEpoch: 2 }),
      aPromise('C', '1:1-4', { whole: false }),
    ];
    assert.equal(elected(choosePrimary(state, promises)), 'B');
  });

  test('the disk of the last opened primary is still enough after a failed reelection', () => {
    const state = anOpenCluster(
      revoke(2),
      elect(2, 'A', '1:1-9'),
      revoke(3),
      elect(3, 'C', '1:1-9'),
      revoke(4),
    );
    const promises = [
      aPromise('A', '1:1-10', { whole: false, lastPrimaryEpoch: 2 }),
      aPromise('B', '', { whole: false }),
    ];
    assert.equal(elected(choosePrimary(state, promises)), 'A');
  });

  test('a cluster that has never opened needs no data quorum after a power loss', () => {
    const state = aCluster(found('A', 'B', 'C'), revoke(1));
    const promises = [aPromise('A', '', { whole: false }), aPromise('B', '', { whole: false })];
    assert.equal(elected(choosePrimary(state, promises)), 'A');
  });
});

suite('the choice among promises (I4)', () => {
  test('elects the member that has every transaction, with its content as the base', () => {
    const choice = choosePrimary(revoked, [aPromise('B', '1:1-8'), aPromise('C', '1:1-9')]);
    assert.equal(elected(choice), 'C');
    assert.equal(choice.kind === 'elect' ? choice.base.toString() : '', gtids('1:1-9').toString());
  });

  test('does not prefer a member for having more transactions if they are void', () => {
    const state = anOpenCluster(revoke(2), elect(2, 'B', '1:1-5'), open(2, '2:1'), revoke(3));
    const promises = [aPromise('A', '1:1-50'), aPromise('C', '1:1-5 2:1-2')];
    assert.equal(elected(choosePrimary(state, promises)), 'C');
  });

  test('ignores an unopened epoch if no member has its writes (X5)', () => {
    const state = anOpenCluster(revoke(2), elect(2, 'B', '1:1-5'), revoke(3));
    const promises = [aPromise('A', '1:1-7'), aPromise('C', '1:1-5')];
    assert.equal(historyOf(state, promises)?.epoch, 1);
    assert.equal(elected(choosePrimary(state, promises)), 'A');
  });

  test('follows an unopened epoch if a member has its writes (X5)', () => {
    const state = anOpenCluster(revoke(2), elect(2, 'B', '1:1-5'), revoke(3));
    const promises = [aPromise('A', '1:1-7'), aPromise('C', '1:1-5 2:1')];
    assert.equal(historyOf(state, promises)?.epoch, 2);
    assert.equal(elected(choosePrimary(state, promises)), 'C');
  });

  test('falls back from an unopened epoch if it leaves no candidate', () => {
    const state = anOpenCluster(revoke(2), elect(2, 'B', '1:1-5'), revoke(3));
    // C is the only member with B's write 2:1, but it also has the void transaction 3:1.
    const promises = [aPromise('A', '1:1-5'), aPromise('C', '1:1-5 2:1 3:1')];
    const choice = choosePrimary(state, promises);
    assert.equal(elected(choice), 'A');
    assert.ok(choice.kind === 'elect');
    assert.equal(String(choice.void_.get('C')), String(gtids('2:1 3:1')));
    const opened = anOpenCluster(revoke(2), elect(2, 'B', '1:1-5'), open(2, '2:1'), revoke(3));
    assert.equal(reason(choosePrimary(opened, promises)), 'Incomparable');
  });

  test('a voter that received writes after diverged ones does not block a majority of the others (X15)', () => {
    const state = aCluster(
      found('A', 'B', 'C', 'D', 'E'),
      ...[revoke(1), elect(1, 'A', ''), open(1)],
      ...[revoke(2), elect(2, 'B', '1:1-4'), open(2, '2:1'), revoke(3)],
    );
    const promises = [
      aPromise('C', '1:1-4 2:1'),
      aPromise('D', '1:1-4 2:1'),
      aPromise('E', '1:1-5 2:1-2'),
    ];
    // B is gone for good. Without A's acknowledgement, 2:2 cannot have been committed.
    const choice = choosePrimary(state, [...promises, aPromise('A', '1:1-4')]);
    assert.equal(elected(choice), 'C');
    assert.equal(elected(choosePrimary(state, [...promises, aPromise('A', '1:1-4 2:1-2')])), 'A');
    // It may have been committed if A is missing or has lost its relay log.
    for (const more of [[], [aPromise('A', '1:1-4', { whole: false })]]) {
      const waiting = choosePrimary(state, [...promises, ...more]);
      assert.equal(reason(waiting), 'NoDataQuorum');
      assert.match(waiting.message, /only on E, .* diverged .* missing: .*B/);
    }
  });

  test('stops and names the missing voters if no member has every transaction', () => {
    const choice = choosePrimary(revoked, [aPromise('B', '1:1-3 1:5'), aPromise('C', '1:1-4')]);
    assert.equal(reason(choice), 'Incomparable');
    assert.match(choice.kind === 'stop' ? choice.message : '', /Missing: A/);
  });

  test('requires the transactions in a gap, because a later acknowledgement covers them', () => {
    const skipped = '1:1-3:5-9';
    const choice = choosePrimary(revoked, [aPromise('B', skipped), aPromise('C', '1:1-9')]);
    assert.equal(elected(choice), 'C');
    const none = choosePrimary(revoked, [aPromise('B', skipped), aPromise('C', skipped)]);
    assert.equal(reason(none), 'Incomparable');
    const former = aPromise('A', '1:1-9', { live: false, lastPrimaryEpoch: 1 });
    const all = [aPromise('B', skipped), aPromise('C', skipped), former];
    assert.equal(elected(choosePrimary(revoked, all)), 'A');
  });

  test('also requires the transactions in a gap of the base', () => {
    const again = anOpenCluster(revoke(2), elect(2, 'A', '1:1-9'), open(2), revoke(3));
    const skipped = '1:1-3:5-12';
    const choice = choosePrimary(again, [aPromise('B', skipped), aPromise('C', skipped)]);
    assert.equal(reason(choice), 'Incomparable');
    const behind = choosePrimary(again, [aPromise('B', '1:1-7'), aPromise('C', '1:1-12')]);
    assert.equal(elected(behind), 'C');
  });

  test('a member that cannot serve is not elected, and the wait names it (I10)', () => {
    const choice = choosePrimary(revoked, [
      aPromise('B', '1:1-8'),
      aPromise('C', '1:1-9', { candidate: false }),
    ]);
    assert.equal(reason(choice), 'NoCandidate');
    assert.match(choice.kind === 'wait' ? choice.message : '', /only C holds every write/);
  });

  test('does not elect a member without a server_uuid', () => {
    const promises = [aPromise('B', '1:1-9', { uuid: '' }), aPromise('C', '1:1-9')];
    assert.equal(elected(choosePrimary(revoked, promises)), 'C');
    const alone = [aPromise('B', '1:1-9', { uuid: '' }), aPromise('C', '1:1-8')];
    assert.equal(reason(choosePrimary(revoked, alone)), 'NoCandidate');
  });

  test('elects only the allowed member when automatic failover is off', () => {
    const promises = [aPromise('A', '1:1-9'), aPromise('B', '1:1-9')];
    const only = { prefer: null, only: 'B' };
    assert.equal(elected(choosePrimary(revoked, promises, only)), 'B');
    assert.equal(
      reason(choosePrimary(revoked, promises, { prefer: null, only: 'C' })),
      'NoCandidate',
    );
  });
});

suite('among equally safe members, the election prefers', () => {
  const cases: readonly [string, Partial<Promised>, Partial<Promised>][] = [
    ['a running member to a stopped one', {}, { live: false }],
    ['the higher priority', { priority: 5 }, { priority: 1 }],
    ['a stopped member to a last resort', { live: false }, { priority: -1 }],
    ['one that has nothing to apply', {}, { executed: gtids('1:1-2') }],
    ['one whose purged binlogs the others do not need', {}, { purged: gtids('1:1-9 3:1') }],
  ];
  for (const [name, better, worse] of cases) {
    test(name, () => {
      for (const [b, c] of [
        [better, worse],
        [worse, better],
      ] as const) {
        const promises = [aPromise('B', '1:1-9', b), aPromise('C', '1:1-9', c)];
        assert.equal(elected(choosePrimary(revoked, promises)), b === better ? 'B' : 'C');
      }
    });
  }

  test('a quorum of running members to a stopped former primary with more transactions', () => {
    const down = aPromise('A', '1:1-12', { live: false, lastPrimaryEpoch: 1 });
    const others = [aPromise('B', '1:1-9'), aPromise('C', '1:1-8')];
    assert.equal(elected(choosePrimary(revoked, [down, ...others])), 'B');
    assert.equal(
      elected(choosePrimary(revoked, [down, aPromise('B', '1:1-9')])),
      'A',
      'one is no quorum',
    );
    const amnesiac = others.map((p) => ({ ...p, whole: false }));
    assert.equal(elected(choosePrimary(revoked, [down, ...amnesiac])), 'A', 'no data quorum (I8)');
    const last = others.map((p) => ({ ...p, priority: -1 }));
    assert.equal(elected(choosePrimary(revoked, [down, ...last])), 'A', 'they have no room');
    assert.equal(
      elected(choosePrimary(revoked, [down, ...others], { prefer: 'A', only: 'A' })),
      'A',
      'the only one that is allowed',
    );
  });

  test('the switchover target, even with a lower priority', () => {
    const promises = [aPromise('B', '1:1-9', { priority: 9 }), aPromise('C', '1:1-9')];
    assert.equal(elected(choosePrimary(revoked, promises, { prefer: 'C', only: null })), 'C');
  });

  test('another member to one whose promotion failed', () => {
    const state = anOpenCluster(revoke(2), elect(2, 'B', '1:1-9'), revoke(3));
    const promises = [aPromise('B', '1:1-9', { priority: 9 }), aPromise('C', '1:1-9')];
    assert.equal(elected(choosePrimary(state, promises)), 'C');
    const again = anOpenCluster(
      revoke(2),
      elect(2, 'B', '1:1-9'),
      revoke(3),
      elect(3, 'C', '1:1-9'),
      revoke(4),
    );
    assert.equal(elected(choosePrimary(again, promises)), 'B', 'and then the first again');
  });
});

suite('properties of the choice', () => {
  const states: readonly ClusterState[] = [
    revoked,
    anOpenCluster(revoke(2), elect(2, 'B', '1:1-4'), revoke(3)),
    anOpenCluster(
      revoke(2),
      elect(2, 'B', '1:1-4'),
      open(2, '2:1'),
      revoke(3),
      elect(3, 'C', '1:1-4 2:1-2'),
      revoke(4),
    ),
  ];
  const promises = fc
    .tuple(
      fc.subarray(['A', 'B', 'C'], { minLength: 1 }),
      fc.array(anyGtids(), { minLength: 3, maxLength: 3 }),
    )
    .map(([members, contents]) =>
      members.map((m, i) => ({ ...aPromise(m, ''), content: contents[i] ?? gtids('') })),
    );

  test('the elected member has every valid transaction and no void one', async () => {
    await fc.assert(
      fc.property(fc.constantFrom(...states), promises, (state, answers) => {
        const choice = choosePrimary(state, answers);
        assert.deepEqual(choosePrimary(state, [...answers].reverse()).kind, choice.kind);
        if (choice.kind !== 'elect') return;
        // X15: only a diverged voter is left out, and only if the others are a quorum.
        const isDiverged = ({ content }: Promised): boolean =>
          !isEmptyGtids(voidContent(content, historyOf(state, answers)));
        // The lineage starts at the last opened epoch, so no acknowledged write is void in it.
        const isWholeBy = (history: PrimaryTerm): boolean => {
          const counted = answers.filter(({ content }) =>
            containsGtids(choice.base, subtractGtids(content, voidContent(content, history))),
          );
          return (
            isEmptyGtids(voidContent(choice.base, history)) &&
            counted.length >= 2 &&
            answers.every((it) => counted.includes(it) || isDiverged(it))
          );
        };
        assert.ok(state.lineage.some(isWholeBy));
      }),
      { numRuns: 1_000 },
    );
  });

  test('content splits into a valid part and a void part that is disjoint from the base', async () => {
    await fc.assert(
      fc.property(anyGtids(), anyPrimaryTerm(), (content, history) => {
        const wrong = voidContent(content, history);
        const valid = subtractGtids(content, wrong);
        assert.equal(unionGtids(wrong, valid).toString(), content.toString());
        assert.ok(isEmptyGtids(voidContent(valid, history)));
        assert.ok(
          isEmptyGtids(subtractGtids(wrong, subtractGtids(wrong, parseGtidSet(history.base)))),
        );
      }),
    );
  });

  test('without any history all content is void', () => {
    assert.equal(voidContent(gtids('1:1'), null).toString(), gtids('1:1').toString());
    assert.ok(
      isEmptyGtids(voidContent(gtids('1:1-3'), aPrimaryTerm({ base: gtids('1:1').toString() }))),
    );
  });
});
