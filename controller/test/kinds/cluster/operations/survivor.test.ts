import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import type { FailoverRecord, MemberReport } from '@radondb/api';
import { chooseSurvivor } from '@radondb/api/status';
import { converge } from '../support/reconcile-once.ts';
import { World } from '../support/world.ts';

const EPOCH = 7;
const OPENED: FailoverRecord = {
  epoch: EPOCH,
  kind: 'failover',
  cause: '',
  from: null,
  to: 'b',
  steps: [],
  noticedAtMs: 0,
  revokedAtMs: 0,
  electedAtMs: 0,
  openedAtMs: 1,
};
const world = new World();
await converge(world);
world.epoch = EPOCH;

/** @param numbers of its transactions; null: its mysqld is down */
function aVoter(
  member: string,
  numbers: string | null,
  more: Partial<MemberReport> = {},
): MemberReport {
  const report = world.report('demo-1');
  assert.ok(report?.mysql);
  const gtidExecuted = `${report.mysql.serverUuid}:${numbers}`;
  const mysql = numbers === null ? null : { ...report.mysql, gtidExecuted };
  return { ...report, member, mysql, failovers: [OPENED], ...more };
}

const primaryOf = (lastPrimaryEpoch: number, hasData = true) => ({
  disk: { hasData, lastPrimaryEpoch },
});

suite('the survivor', () => {
  for (const [who, other, member] of [
    ['whoever has the most', aVoter('b', '1-6'), 'b'],
    ['the last primary, though its mysqld is down', aVoter('b', null, primaryOf(EPOCH)), 'b'],
    ['not an earlier primary', aVoter('b', '1-4', primaryOf(EPOCH - 1)), 'a'],
    ['not the last primary without its data', aVoter('b', null, primaryOf(EPOCH, false)), 'a'],
  ] as const) {
    test(`is ${who}`, () => {
      assert.deepEqual(chooseSurvivor([aVoter('a', '1-5'), other], EPOCH), { member });
    });
  }

  const unsound = { type: 'DataSound', status: 'False', reason: '', message: '' } as const;
  for (const [when, reports, expected, epoch = EPOCH] of [
    ['each has what the other lacks', [aVoter('a', '1-5'), aVoter('b', '1-4:6')], /none of a, b/],
    ['one does not tell what it has', [aVoter('a', '1-5'), aVoter('b', null)], /none of a, b/],
    ['nobody has data', [aVoter('a', null, primaryOf(EPOCH, false))], /has data/],
    ['it has missed an epoch', [aVoter('a', '1-5')], /only epoch 7 of 8/, EPOCH + 1],
    ['it is errant', [aVoter('a', '1-5', { errant: 'x' })], /errant transactions/],
    ['it is not sound', [aVoter('a', '1-5', { findings: [unsound] })], /lack rows/],
    ['it is fenced', [aVoter('a', '1-5', { fencedByHand: true })], /fenced/],
    ['it has failed', [aVoter('a', '1-5', { state: 'failed' })], /failed/],
  ] as const) {
    test(`must be chosen manually when ${when}`, () => {
      const chosen = chooseSurvivor(reports, epoch);
      assert.ok('obstacle' in chosen);
      assert.match(chosen.obstacle, expected);
    });
  }
});
