import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { containsGtids, isEmptyGtids, subtractGtids, unionGtids } from '@radondb/api';
import * as fc from 'fast-check';
import { beyond, isWholeAgain, lostIn, planFollow } from '../../src/ha/core/content.ts';
import { anyGtids, anyPrimaryTerm, aPrimaryTerm, gtids, uuid } from './builders.ts';

const second = aPrimaryTerm({
  epoch: 2,
  primary: 'B',
  uuid: uuid(2),
  base: gtids('1:1-5').toString(),
});

suite('planning how a replica follows a new primary', () => {
  test('keeps the relay log if nothing goes beyond the base', () => {
    const plan = planFollow({ kept: gtids('1:1-3'), relayed: gtids('1:4-5') }, second);
    assert.deepEqual(plan, { kind: 'point' });
  });

  test('never treats the writes of the current primary as void', () => {
    assert.equal(
      planFollow({ kept: gtids('1:1-5 2:1-4'), relayed: gtids('2:5') }, second).kind,
      'point',
    );
  });

  test('trims void transactions from the relay log after applying the base (I5, X12)', () => {
    const plan = planFollow({ kept: gtids('1:1-3'), relayed: gtids('1:4-7') }, second);
    assert.equal(plan.kind, 'trim');
    if (plan.kind !== 'trim') return;
    assert.equal(plan.void_.toString(), gtids('1:6-7').toString());
    assert.equal(plan.mustHold.toString(), gtids('1:1-5').toString());
  });

  test('dates a loss to the current epoch only if it goes beyond the base (X13)', () => {
    assert.equal(lostIn(gtids('1:4-5'), second), second.epoch - 1);
    assert.equal(lostIn(gtids('1:5 2:1'), second), second.epoch);
  });

  test('requires a rebuild if a void transaction is executed or in the binlog', () => {
    const plan = planFollow({ kept: gtids('1:1-6'), relayed: gtids('') }, second);
    assert.equal(plan.kind, 'reseed');
    assert.equal(plan.kind === 'reseed' ? plan.void_.toString() : '', gtids('1:6').toString());
  });

  test('never keeps a void transaction, and trims exactly the void ones', async () => {
    await fc.assert(
      fc.property(anyGtids(), anyGtids(), anyPrimaryTerm(), (kept, relayed, primaryTerm) => {
        const plan = planFollow({ kept, relayed }, primaryTerm);
        const all = unionGtids(kept, relayed);
        const wrong = beyond(all, primaryTerm);
        if (plan.kind === 'point') assert.ok(isEmptyGtids(wrong));
        if (plan.kind === 'reseed') assert.ok(!isEmptyGtids(beyond(kept, primaryTerm)));
        if (plan.kind !== 'trim') return;
        assert.equal(plan.void_.toString(), wrong.toString());
        assert.ok(containsGtids(all, plan.mustHold));
        assert.ok(isEmptyGtids(beyond(plan.mustHold, primaryTerm)));
        assert.ok(isEmptyGtids(subtractGtids(plan.mustHold, subtractGtids(all, plan.void_))));
      }),
      { numRuns: 500 },
    );
  });
});

suite('an amnesiac voter (I8)', () => {
  test('is intact again with the base of a later epoch', () => {
    assert.equal(isWholeAgain(1, gtids('1:1-5 2:1'), second), true);
  });
  test('stays amnesiac with the base of the epoch in which it lost data (X9)', () => {
    assert.equal(isWholeAgain(2, gtids('1:1-5 2:1'), second), false);
  });
  test('stays amnesiac while part of the base is missing', () => {
    assert.equal(isWholeAgain(1, gtids('1:1-4'), second), false);
  });
});
