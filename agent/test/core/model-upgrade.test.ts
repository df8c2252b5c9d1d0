/** The protocol model and the simulation on raft while members run two MySQL series (U3 to U6). */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { choosePrimary } from '../../src/ha/core/choose.ts';
import { applyEntry } from '../../src/ha/core/cluster-log.ts';
import { neededSeries } from '../../src/ha/core/series.ts';
import { testMutations, testWorlds } from './model/suites.ts';
import { FAULTS } from './protocol/faults.ts';
import { hunt } from './protocol/hunt.ts';

testWorlds([
  { name: 'three voters that are upgraded', world: { voters: 3, upgrades: true } },
  { name: 'five voters that are upgraded', world: { voters: 5, upgrades: true } },
]);

/** Elects a member of the cluster's series whatever it holds. */
function bySeriesAlone(state, promises, preferences) {
  const choice = choosePrimary(state, promises, preferences);
  const chosen = promises.find(({ member }) => member === choice.member);
  const other = promises.find((it) => it.series === state.series && it.candidate);
  if (chosen === undefined || chosen.series === state.series || other === undefined) return choice;
  return { ...choice, member: other.member, uuid: other.uuid, base: other.content };
}

const ELECTIONS = [
  {
    rule: 'U3',
    what: 'elections ignore the series',
    rules: {
      choosePrimary: (state, promises, preferences) =>
        choosePrimary(
          state,
          promises.map((it) => ({ ...it, series: undefined })),
          preferences,
        ),
    },
  },
  {
    rule: 'U3',
    what: 'the series counts for more than holding every write',
    rules: { choosePrimary: bySeriesAlone },
    from: 10,
  },
  {
    rule: 'U4',
    what: 'the older series is still preferred after a newer primary has opened',
    rules: { applyEntry: (state, entry) => applyEntry(state, { ...entry, series: undefined }) },
    from: 14,
  },
];

const RESTARTS = [
  {
    rule: 'U4',
    what: 'an older member that cannot apply is not restarted',
    rules: { restartsOlderMembers: false },
  },
  {
    rule: 'U5',
    what: "a member that needs a clone does not get its donor's series",
    rules: { neededSeries: (member) => neededSeries({ ...member, donor: undefined }) },
  },
  {
    rule: 'U6',
    what: 'a rolled-back member stays unreadable while no other can be elected',
    rules: { neededSeries: (member) => neededSeries({ ...member, data: undefined }) },
  },
];

testMutations(
  [...ELECTIONS, ...RESTARTS].map((it) => ({ ...it, seeds: 2_000, world: { upgrades: true } })),
);

/** Many elections that succeed, among members that stay mixed for long. */
const calm = Object.fromEntries(Object.keys(FAULTS).map((name) => [name, 0]));
const faults = { ...calm, 'primary dies': 1, 'links heal': 2 };
const world = { voters: 5, upgrades: true, faults };

for (const mutation of ELECTIONS) {
  test(`on raft, ${mutation.rule} is noticed: ${mutation.what}`, (t) => {
    const found = hunt(
      { ...mutation, world, isLiveness: false },
      { from: mutation.from ?? 1, seeds: 40 },
    );
    assert.ok(found !== null);
    t.diagnostic(`seed ${found.seed}: ${found.violation.slice(0, 120)}`);
  });
}
