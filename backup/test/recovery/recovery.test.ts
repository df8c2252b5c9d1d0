import assert from 'node:assert/strict';
import { it } from 'node:test';
import { testSeed } from '../../../test/support/seed.ts';
import { BUGS, plantBugs, selectBug } from './planted.ts';

const SEEDS = 10;
/** How far the search goes if a change of the model has moved a bug away from its seed. */
const MOST_SEEDS = 3_000;

plantBugs();
const { runLife } = await import('./life.ts');

it('every point that is called recoverable yields its state', async () => {
  const first = testSeed();
  let restores = 0;
  for (let seed = first; seed < first + SEEDS; seed += 1) {
    const { world, violation } = await runLife(seed);
    assert.equal(violation, undefined, `seed ${seed}: ${violation?.stack}`);
    restores += world.checkedPoints;
  }
  assert.ok(restores > SEEDS);
});

for (const [name, [, , , rule, first]] of Object.entries(BUGS)) {
  it(`the checker notices that ${name}`, async (t) => {
    t.after(() => selectBug(undefined));
    selectBug(name);
    let seed = first;
    for (; !rule.test((await runLife(seed)).violation?.message); seed += 1)
      assert.ok(seed < first + MOST_SEEDS, 'no seed reveals the bug');
    if (seed !== first) t.diagnostic(`set its seed to ${seed} in planted.ts`);
    selectBug(undefined);
    assert.equal((await runLife(seed)).violation, undefined);
  });
}
