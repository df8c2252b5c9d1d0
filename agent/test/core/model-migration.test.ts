/**
 * The model of a migration (migration/). For more runs, or to repeat one:
 * `MODEL_RUNS=10000 MODEL_FROM=7 npm test -- agent/test/core/model-migration.test.ts`
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EMPTY_GTIDS } from '@radondb/api';
import { choosePrimary } from '../../src/ha/core/choose.ts';
import { applyEntry } from '../../src/ha/core/cluster-log.ts';
import { nextMemberStep } from '../../src/ha/core/member-step.ts';
import { whyNotFinal } from '../../src/ha/core/migration.ts';
import { type MigrationOptions, runMigration } from './migration/run.ts';

const RUNS = Math.ceil(Number(process.env['MODEL_RUNS'] ?? 200) / 5);
const FROM = Number(process.env['MODEL_FROM'] ?? 1);
const MAX_SEEDS = 1_000;

for (const [name, world] of [
  ['three voters', {}],
  ['one voter', { voters: 1 }],
  ['five voters', { voters: 5 }],
  ['data directories that vanish', { destroys: true }],
] as const) {
  test(`${name}: the cluster opens with every write of the source`, () => {
    let early = 0;
    for (let seed = FROM; seed < FROM + RUNS; seed += 1) {
      const { violation, cutOverAmidFaults } = runMigration({ ...world, seed });
      if (violation !== null) {
        const { trace } = runMigration({ ...world, seed, traced: true });
        const text = `${trace.slice(-60).join('\n')}\nseed ${seed}: ${violation}`;
        assert.fail(text.replaceAll(/0{8}-0{4}-4000-8000-0*/g, '#'));
      }
      early += Number(cutOverAmidFaults);
    }
    assert.ok(early > 0, 'no run cut over amid faults');
  });
}

test('a fair round ends although mysqld is frozen with an unread acknowledgement', () => {
  assert.equal(runMigration({ seed: 186, destroys: true }).violation, null);
});

const READ_ONLY = { readOnly: true, superReadOnly: true };
const withSite = (state, change) =>
  state.site ? { ...state, site: { ...state.site, ...change } } : state;

/** `pinned` is the seed that is known to find it, and so is tried first. */
const MUTATIONS: readonly {
  what: string;
  noticed: RegExp;
  pinned: number;
  world: Omit<MigrationOptions, 'seed'>;
}[] = [
  {
    what: 'M2: the source is copied again while a voter with the copy is away',
    noticed: /although a voter has the copy/,
    pinned: 4,
    world: {
      rules: {
        choosePrimary: (state, ...rest) =>
          choosePrimary(withSite(state, { isSeeded: false }), ...rest),
      },
    },
  },
  {
    what: 'M4: the log accepts a cutover without a verification',
    noticed: /was not verified/,
    pinned: 5,
    world: {
      rules: {
        applyEntry: (state, entry) => {
          if (entry.site?.kind !== 'cut-over') return applyEntry(state, entry);
          const verified = { result: { equal: true } };
          const result = applyEntry(withSite(state, { verified }), entry);
          return result.applied ? result : { ...result, state };
        },
      },
    },
  },
  {
    what: 'M4: a verification outlives its copy',
    noticed: /old verification still counts/,
    pinned: 32,
    world: {
      voters: 1,
      destroys: true,
      rules: {
        applyEntry: (state, entry) => {
          const result = applyEntry(state, entry);
          if (entry.kind !== 'elect' || !result.applied) return result;
          return { ...result, state: withSite(result.state, { verified: state.site?.verified }) };
        },
      },
    },
  },
  {
    what: 'M4: a lead that has lost its data copies the source in the same epoch',
    noticed: /old verification still counts/,
    pinned: 4,
    world: {
      destroys: true,
      rules: {
        nextMemberStep: (view) =>
          nextMemberStep({ ...view, state: withSite(view.state, { migrates: undefined }) }),
      },
    },
  },
  {
    what: 'M4: the source need not be read-only',
    noticed: /while the source accepts writes/,
    pinned: 10,
    world: {
      rules: {
        whyStillChanging: () => null,
        whyNotFinal: ({ before, after, ...rest }) =>
          whyNotFinal({
            ...rest,
            before: { ...before, ...READ_ONLY },
            after: { ...after, ...READ_ONLY },
          }),
      },
    },
  },
  {
    what: 'M4: the source is not read again before the cutover is proposed',
    noticed: /while the source accepts writes|have the writes of the source|lacks acknowledged/,
    pinned: 16,
    world: { rules: { whyNotFinal: (check) => whyNotFinal({ ...check, after: check.before }) } },
  },
  {
    what: 'M4: every transaction during the cutover counts as a heartbeat',
    noticed: /have the writes of the source|lacks acknowledged/,
    pinned: 75,
    world: {
      rules: {
        whyNotFinal: (check) => whyNotFinal({ ...check, heartbeats: check.after.executed }),
      },
    },
  },
  {
    what: 'M4: a heartbeat counts as a write',
    noticed: /no cutover without faults/,
    pinned: 2,
    world: {
      rules: { whyNotFinal: (check) => whyNotFinal({ ...check, heartbeats: EMPTY_GTIDS }) },
    },
  },
  {
    what: 'I1: the cutover does not wait for a majority',
    noticed: /have the writes of the source/,
    pinned: 3,
    world: { rules: { aCutOverAwaitsAMajority: false } },
  },
];

for (const { what, noticed, pinned, world } of MUTATIONS) {
  test(`the model notices ${what}`, (t) => {
    for (let seed = pinned; seed < pinned + MAX_SEEDS; seed += 1) {
      if (!noticed.test(runMigration({ ...world, seed }).violation ?? '')) continue;
      t.diagnostic(`seed ${seed}`);
      return;
    }
    assert.fail(`not detected in ${MAX_SEEDS} runs`);
  });
}
