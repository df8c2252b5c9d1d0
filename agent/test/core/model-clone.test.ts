/** The protocol model with rebuilds, and the orders of events that random runs rarely reach. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { choosePrimary } from '../../src/ha/core/choose.ts';
import { proposeRevoke } from './model/leader.ts';
import { VOLUNTARY } from './model/repair.ts';
import { type Rules, SOUND } from './model/rules.ts';
import { clientWrites, fairRound, isHealthy } from './model/run.ts';
import { act } from './model/steps.ts';
import { testWorlds } from './model/suites.ts';
import { World } from './model/world.ts';

testWorlds([
  { name: 'three voters that are rebuilt', world: { voters: 3, rules: { rebuilds: 6 } } },
  { name: 'five voters that are rebuilt', world: { voters: 5, rules: { rebuilds: 6 } } },
]);

/** A is always elected. C is copying when B fails, and so acknowledges with its old data. */
function needingOldData(mutation: Partial<Rules>) {
  const onlyA = (state, promises) => choosePrimary(state, promises, { prefer: 'A', only: 'A' });
  const rules = { ...SOUND, choosePrimary: onlyA, ...mutation };
  const world = new World({ seed: 1, voters: 3, readers: 0, rules, traced: false });
  const [A, B, C] = world.nodes;
  const until = (what: string, isSo: () => unknown): void => {
    for (let round = 0; !isSo(); round += 1) {
      assert.ok(round < 400, `never: ${what}`);
      fairRound(world, round);
    }
  };
  const write = (): void => {
    const { size } = world.acknowledged;
    clientWrites(world);
    until('a write is acknowledged', () => world.acknowledged.size > size);
  };
  until('healthy', () => isHealthy(world));
  C.memory.reseed = VOLUNTARY[1];
  until('copied', () => C.memory.copy?.stage === 'finishing');
  assert.equal(C.memory.copy.donor, 'B');
  world.killAgent(B);
  write();
  return { world, A, B, C, until, write };
}

test('writes continue during a copy only if the member uses its old data', () => {
  assert.notEqual(needingOldData({}).C.memory.copy, null);
  assert.throws(() => needingOldData({ usesOldDataDuringCopy: false }), /never: a write/);
});

test('X13: an agent that hangs before its swap forgets no acknowledgement of a later epoch', () => {
  const hangBeforeSwap = (mutation: Partial<Rules>): void => {
    const { world, A, B, C, until, write } = needingOldData(mutation);
    world.startAgent(B);
    until('approved', () => C.job?.kind === 'reseed');
    C.agentFrozen = true;
    proposeRevoke(world, B, 'by mistake');
    until('reelected', () => A.holdsNow(A.memory.serving) > C.state.epoch);
    write();
    C.agentFrozen = false;
    while (C.job !== null) act(world, C);
    until('healthy', () => isHealthy(world));
    assert.ok(C.record.clonedSince);
  };
  hangBeforeSwap({});
  assert.throws(() => hangBeforeSwap({ confirmsEpochBeforeDiscard: false }), /does not cover/);
});
