import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { acknowledgementsFor, quorumOf } from '../../src/ha/core/cluster-log.ts';
import { acknowledges, planVoterChange } from '../../src/ha/core/voter-change.ts';

const names = (n: number): readonly string[] => 'ABCDEFGH'.slice(0, n).split('');
const config = (n: number) => ({ version: 7, voters: names(n), w: acknowledgementsFor(n) });

suite('adding or removing one voter', () => {
  test('every quorum of the new voters has each acknowledged write before `members` (X6)', () => {
    for (let n = 1; n <= 7; n += 1) {
      for (const to of [n - 1, n + 1].filter((it) => it > 0)) {
        const plan = planVoterChange(config(n), names(to));
        const inBoth = Math.min(n, to) - 1;
        const isCounted = plan.silence !== null || to > n;
        // Only the primary and the acknowledging voters that are in both sets count.
        const holders = 1 + (isCounted ? Math.min(plan.waitBefore, inBoth) : 0);
        assert.ok(holders + quorumOf(to) > to, `${n} → ${to}`);
        assert.ok(plan.waitBefore <= (to > n ? n - 1 : Math.max(inBoth, acknowledgementsFor(n))));
      }
    }
  });

  test('uses the larger W during the change, and stops a leaver from acknowledging', () => {
    // W is 1 for four voters and 2 for five. Each plan follows config version 7.
    assert.deepEqual(planVoterChange(config(4), names(5)), {
      ...{ version: 8, voters: names(5), w: 2, joiner: 'E', leaver: null },
      ...{ waitBefore: 2, silence: null, barrier: true },
    });
    assert.deepEqual(planVoterChange(config(5), names(4)), {
      ...{ version: 8, voters: names(4), w: 1, joiner: null, leaver: 'E' },
      ...{ waitBefore: 2, silence: 'E', barrier: true },
    });
  });

  test('keeps the old W and needs no barrier between one and two voters', () => {
    // W stays 0 until the joiner is a voter, because no other replica could acknowledge.
    const joins = planVoterChange(config(1), names(2));
    assert.deepEqual([joins.waitBefore, joins.w, joins.barrier], [0, 1, false]);
    // W stays 1 until the change commits, so the leaver must keep acknowledging.
    const leaves = planVoterChange(config(2), names(1));
    assert.deepEqual([leaves.waitBefore, leaves.w, leaves.silence], [1, 0, null]);
  });

  test('an unchanged set needs no barrier, and changing two voters at once throws', () => {
    const again = planVoterChange(config(3), names(3));
    // This cancels a change: the version goes from 7 to 8, and W stays 1.
    assert.deepEqual([again.version, again.waitBefore, again.barrier], [8, 1, false]);
    assert.throws(() => planVoterChange(config(3), names(5)), /one voter at a time/);
  });
});

suite('whether a member acknowledges', () => {
  const state = (version: number, epoch = 3) => ({ epoch, config: { ...config(3), version } });
  const record = (configVersion: number, version: number | null = null) => ({
    configVersion,
    silence: version === null ? null : { epoch: 3, version },
  });

  test('only as a voter, in a config no older than one it has acted on (I2, I12)', () => {
    assert.equal(acknowledges('A', state(2), record(2)), true);
    assert.equal(acknowledges('X', state(2), record(0)), false);
    assert.equal(acknowledges('A', state(2), record(3)), false);
  });

  test('a silenced leaver resumes only with a newer config version or epoch (X7)', () => {
    // A has promised not to acknowledge in epoch 3 before config version 3.
    assert.equal(acknowledges('A', state(2), record(2, 3)), false);
    assert.equal(acknowledges('A', state(3), record(2, 3)), true);
    assert.equal(acknowledges('A', state(2, 4), record(2, 3)), true);
  });
});
