import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { choosePrimary } from '../../src/ha/core/choose.ts';
import { applyEntry } from '../../src/ha/core/cluster-log.ts';
import { coordinate } from '../../src/ha/core/coordinate.ts';
import { aLeaderView, anOpenCluster, aPromise, gtids, revoke } from './builders.ts';

const { state } = applyEntry(anOpenCluster(), revoke(2));

function choose(promises, { preferred = [], nonPromotable = [] }: Record<string, string[]>) {
  const election = { preferred, nonPromotable };
  return choosePrimary(state, promises, { prefer: null, only: null, election });
}
const elected = (promises, election) => {
  const choice = choose(promises, election);
  return choice.kind === 'elect' ? choice.member : choice.kind;
};
const EQUAL = [aPromise('B', '1:1-9'), aPromise('C', '1:1-9')];

test('among equals, a preferred voter is elected and a non-promotable one is not', () => {
  assert.equal(elected(EQUAL, {}), 'B');
  assert.equal(elected(EQUAL, { preferred: ['C'] }), 'C');
  assert.equal(elected(EQUAL, { nonPromotable: ['B'] }), 'C');
  assert.equal(elected(EQUAL, { nonPromotable: ['A', 'B', 'C'] }), 'B');
});

test('a non-promotable voter is elected when it alone has every write', () => {
  const promises = [aPromise('B', '1:1-9'), aPromise('C', '1:1-8')];
  assert.equal(elected(promises, { preferred: ['C'], nonPromotable: ['B'] }), 'B');
});

test('a promotable voter with a short backlog wins, and one with a long backlog does not', () => {
  const withBacklog = (catchUpMs) => [
    aPromise('B', '1:1-9'),
    aPromise('C', '1:1-9', { executed: gtids('1:1-2'), catchUpMs }),
  ];
  assert.equal(elected(withBacklog(1_500), { nonPromotable: ['B'] }), 'C');
  assert.equal(elected(withBacklog(60_000), { nonPromotable: ['B'] }), 'B');
  assert.equal(elected(withBacklog(1_500), { preferred: ['C'] }), 'B');
});

test('the leader waits longer for a promotable voter that is about to answer', () => {
  const promises = [aPromise('A', '1:1-9', { live: false }), aPromise('B', '1:1-9')];
  const decide = (choosableForMs, nonPromotable) => {
    const election = { preferred: [], nonPromotable };
    return coordinate(aLeaderView({ state, promises, choosableForMs, election })).do;
  };
  assert.equal(decide(100, []), 'elect');
  assert.equal(decide(100, ['B']), 'wait');
  assert.equal(decide(250, ['B']), 'elect');
});

test('roles never change whether an election succeeds, or its base', async () => {
  const members = fc.subarray(['A', 'B', 'C']);
  const promise = fc.record({
    last: fc.integer({ min: 7, max: 9 }),
    candidate: fc.boolean(),
    whole: fc.boolean(),
  });
  const promises = fc.array(promise, { minLength: 1, maxLength: 3 });
  await fc.assert(
    fc.property(promises, members, members, (drawn, preferred, nonPromotable) => {
      const all = drawn.map(({ last, ...rest }, i) => aPromise('ABC'[i], `1:1-${last}`, rest));
      const outcome = (choice) => [choice.kind, choice.base?.toString()];
      assert.deepEqual(
        outcome(choose(all, { preferred, nonPromotable })),
        outcome(choosePrimary(state, all)),
      );
    }),
    { seed: 29, numRuns: 500 },
  );
});
