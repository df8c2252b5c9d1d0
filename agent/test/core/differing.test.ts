/** Elections while a row comparison has found that B differs from the primary A. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { choosePrimary, type Promised } from '../../src/ha/core/choose.ts';
import { coordinate } from '../../src/ha/core/coordinate.ts';
import {
  aCluster,
  aHealth,
  aLeaderView,
  anOpenCluster,
  aPromise,
  aSight,
  elect,
  found,
  gtids,
  open,
  revoke,
} from './builders.ts';

const election = { preferred: [], nonPromotable: ['B'], differing: ['B'] };
const REVOKED = anOpenCluster(revoke(2));
const B = aPromise('B', '1:1-9');

function elected(others: Promised[], change = {}, state = REVOKED): string {
  const choice = choosePrimary(state, [B, ...others], {
    prefer: null,
    only: null,
    election,
    ...change,
  });
  return choice.kind === 'elect' ? choice.member : choice.kind;
}

test('a voter with a long backlog is elected before one that differs', () => {
  const slow = aPromise('C', '1:1-9', { executed: gtids('1:1-2'), catchUpMs: 600_000 });
  assert.equal(elected([slow]), 'C');
});

test('so is a former primary that has to restart', () => {
  assert.equal(elected([aPromise('A', '1:1-10', { live: false }), aPromise('C', '1:1-8')]), 'A');
  assert.equal(elected([aPromise('A', '1:1-9', { live: false })]), 'A');
});

test('a voter that differs and is ahead is left out only if the others form both quorums', () => {
  const five = aCluster(found(...'ABCDE'), revoke(1), elect(1, 'A'), open(1), revoke(2));
  const [c, d, e] = ['C', 'D', 'E'].map((name) => aPromise(name, '1:1-8'));
  assert.equal(elected([c, d, e], {}, five), 'C');
  assert.equal(elected([c, d], {}, five), 'B');
  assert.equal(elected([c, d, { ...e, whole: false }], {}, five), 'B');
});

test('it is elected on request, and when the other voter cannot serve', () => {
  const c = aPromise('C', '1:1-9');
  assert.equal(elected([aPromise('A', '1:1-9'), c], { prefer: 'B' }), 'B');
  assert.equal(elected([{ ...c, priority: -1 }]), 'B');
  assert.equal(elected([c], {}, anOpenCluster(revoke(2), elect(2, 'C', '1:1-9'), revoke(3))), 'B');
});

test('no voter is known to be right if the last primary differed', () => {
  const both = { preferred: [], nonPromotable: [], differing: ['A', 'B'] };
  assert.equal(elected([aPromise('C', '1:1-9')], { election: both }), 'B');
});

test('the leader waits for a former primary whose agent is alive', () => {
  const promises = [B, aPromise('C', '1:1-8')];
  const decide = (choosableForMs) =>
    coordinate(aLeaderView({ state: REVOKED, promises, choosableForMs, election })).do;
  assert.deepEqual([4_000, 5_000].map(decide), ['wait', 'elect']);
});

test('a voter that differs does not overtake a slow promotion', () => {
  const backlog = { transactions: 0, catchUpMs: 0, applyRate: 1, receiveRate: 0, stalledMs: 0 };
  const sight = (member, change) =>
    [member, aSight({ health: aHealth({ member, epoch: 2, ...change }) })] as const;
  const view = aLeaderView({
    state: anOpenCluster(revoke(2), elect(2, 'A', '1:1-9')),
    phaseForMs: 20_000,
    members: new Map([
      sight('A', { mysqld: 'starting' }),
      sight('B', { backlog }),
      sight('C', { backlog }),
    ]),
  });
  assert.equal(coordinate(view).do, 'revoke');
  assert.equal(coordinate({ ...view, election }).do, 'wait');
});
