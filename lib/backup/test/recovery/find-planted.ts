/** Checks that each planted bug is noticed. It needs its own process, to load the source first. */
import assert from 'node:assert/strict';
import { BUGS, plantBugs, selectBug } from './planted.ts';

/** How far the search goes if a change of the model has moved a bug away from its seed. */
const MAX_SEEDS = 1_000;

plantBugs();
const { runLife } = await import('./life.ts');

for (const [name, [, , , rule, first]] of Object.entries(BUGS)) {
  selectBug(name);
  let seed = first;
  for (; !rule.test((await runLife(seed)).violation?.message); seed += 1)
    assert.ok(seed < first + MAX_SEEDS, `no seed reveals that ${name}`);
  selectBug(undefined);
  assert.equal((await runLife(seed)).violation, undefined);
  const advice = seed === first ? '' : ' (set this seed in planted.ts)';
  process.stdout.write(`seed ${seed}${advice}: ${name}\n`);
}
