/**
 * I4 and I8 against an oracle that takes nothing from the code under test. Each case generates the
 * disks of all voters, so the test also knows the writes of those that do not answer.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { containsGtids } from '@radondb/api';
import * as fc from 'fast-check';
import { testSeed } from '../../../test/support/seed.ts';
import { choosePrimary } from '../../src/ha/core/choose.ts';
import { aCluster, aPromise, elect, found, gtids, open, revoke } from './builders.ts';

const BASE = '1:1-4';
const mostly = fc.nat(4).map((n) => n > 0);
const anyDisk = fc.record({
  /** How many writes of B, the primary of epoch 2, it has received. */
  received: fc.nat(5),
  /** How many of them it has lost since, which makes it amnesiac. */
  lost: fc.constantFrom(0, 0, 0, 0, 1, 5),
  /** Otherwise it has a void transaction of A, the primary of epoch 1. */
  isClean: mostly,
  answers: mostly,
  live: mostly,
});
const history = (writes: number): string => (writes > 0 ? `${BASE} 2:1-${writes}` : BASE);

for (const names of [[...'ABC'], [...'ABCDE']]) {
  const state = aCluster(
    found(...names),
    revoke(1),
    elect(1, 'A'),
    open(1),
    revoke(2),
    elect(2, 'B', BASE),
    open(2, '2:1'),
    revoke(3),
  );
  const w = (names.length - 1) / 2;
  const anyVoters = fc.tuple(...names.map(() => anyDisk)).map((disks) =>
    disks.map((disk, index) => {
      const isPrimary = names[index] === 'B';
      const received = isPrimary ? Math.max(...disks.map((it) => it.received)) : disk.received;
      const kept = Math.max(0, received - disk.lost);
      const promise = aPromise(names[index], `${history(kept)}${disk.isClean ? '' : ' 1:5'}`, {
        live: disk.live,
        whole: disk.lost === 0,
        // A primary syncs its writes, so it loses them only together with its disk.
        lastPrimaryEpoch: isPrimary && disk.lost === 0 ? 2 : null,
      });
      return { ...disk, received, kept, promise };
    }),
  );

  test(`with ${names.length} voters, the elected member has every write that was on W+1 disks`, async () => {
    let withoutDiverged = 0;
    await fc.assert(
      fc.property(anyVoters, (voters) => {
        const answering = voters.filter(({ answers }) => answers);
        const choice = choosePrimary(
          state,
          answering.map(({ promise }) => promise),
        );
        if (choice.kind !== 'elect') return;
        const winner = answering.find(({ promise }) => promise.member === choice.member);
        assert.equal(String(choice.base), String(winner.promise.content));
        assert.ok(winner.isClean, 'the base has a void transaction');
        const acknowledged = voters.map(({ received }) => received).toSorted((a, b) => b - a)[w];
        assert.ok(
          containsGtids(choice.base, gtids(history(acknowledged))),
          'an acknowledged write is lost',
        );
        // A voter that has more than the base cannot count for either quorum (X15).
        const counted = answering.filter(({ kept }) => kept <= winner.kept).map((it) => it.promise);
        assert.ok(counted.length > w, 'no fence quorum');
        const hasPrimaryDisk = counted.some(({ lastPrimaryEpoch }) => lastPrimaryEpoch !== null);
        assert.ok(
          hasPrimaryDisk || counted.filter(({ whole }) => whole).length > w,
          'no data quorum',
        );
        const ahead = answering.filter(({ kept, live }) => live && kept > winner.kept);
        assert.ok(!ahead.some(({ isClean }) => isClean), 'a running, clean voter was left out');
        if (ahead.length > 0) withoutDiverged += 1;
      }),
      { numRuns: 3_000, plugins: [fc.unbiased()], seed: testSeed() },
    );
    assert.ok(withoutDiverged > 0, 'no case has reached X15');
  });
}
