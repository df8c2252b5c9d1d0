/**
 * The protocol model (model/): many seeded runs over the agent's own core. A failing run prints its seed and what happened. More runs, or one again:
 * `MODEL_RUNS=100000 MODEL_FROM=7 node --conditions=@radondb/source --test agent/test/core/model.test.ts`
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MUTATIONS } from './model/mutations.ts';
import { changingRoles } from './model/roles.ts';
import { run } from './model/run.ts';
import { mutationsAreNoticed, worldsHold } from './model/suites.ts';

worldsHold([
  { name: 'one voter', world: { voters: 1 } },
  { name: 'three voters', world: { voters: 3 } },
  { name: 'three voters and a reader', world: { voters: 3, readers: 1 } },
  { name: 'three voters with roles', world: { voters: 3, rules: { election: changingRoles } } },
  { name: 'four voters', world: { voters: 4 } },
  { name: 'five voters', world: { voters: 5 } },
  { name: 'three voters whose data folders may vanish', world: { voters: 3, destroys: true } },
]);

test('a seed replays: the same run, step by step', () => {
  const first = run({ seed: 4_711, voters: 5, traced: true });
  const second = run({ seed: 4_711, voters: 5, traced: true });
  assert.deepEqual(second, first);
  assert.ok(first.trace.length > 100);
});

mutationsAreNoticed(MUTATIONS.filter(({ world }) => world?.changes !== true));
