/** The protocol model with clients that run FLUSH on replicas. */
import { applyEntry } from '../../src/ha/core/cluster-log.ts';
import { testMutations, testWorlds } from './model/suites.ts';

testWorlds([
  { name: 'three voters that flush', world: { voters: 3, flushes: true } },
  { name: 'five voters that flush', world: { voters: 5, flushes: true } },
]);

testMutations([
  {
    rule: 'I4',
    what: 'the writes of the primary are recorded as no-ops too',
    world: { flushes: true },
    rules: {
      applyEntry: (state, entry) =>
        applyEntry(
          state,
          entry.kind === 'no-ops'
            ? { ...entry, gtids: `${entry.gtids},${state.lineage.at(-1).uuid}:1-999` }
            : entry,
        ),
    },
    seeds: 500,
  },
]);
