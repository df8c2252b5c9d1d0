import assert from 'node:assert/strict';
import { test } from 'node:test';
import { coordinate } from '../../src/ha/core/coordinate.ts';
import { MIGRATING } from '../../src/ha/core/migration.ts';
import { aCluster, aLeaderView, aPromise, elect, found, revoke } from './builders.ts';

/** B was copying the source when its epoch ended. */
const state = aCluster(
  { ...found('A', 'B', 'C'), site: MIGRATING },
  revoke(1),
  elect(1, 'B'),
  revoke(2),
);
const [a, b, c] = ['A', 'B', 'C'].map((member) => aPromise(member, ''));
const decide = (promises, choosableForMs: number) => {
  const decision = coordinate(aLeaderView({ state, promises, choosableForMs }));
  return decision.do === 'elect' ? decision.choice.member : decision.message;
};

test('the member with the unfinished copy of a migration is elected again', () => {
  assert.equal(decide([a, b, c], 0), 'B');
});

test('the others wait ten minutes for it', () => {
  assert.match(decide([a, c], 599_000), /waiting up to 10 minutes for B, which can continue/);
  assert.equal(decide([a, c], 600_000), 'A');
});

test('they do not wait if it answers that it cannot lead', () => {
  assert.equal(decide([a, { ...b, candidate: false }, c], 0), 'A');
});
