/** The mutations of the simulation, each with a world and fault weights that expose it. */
import { EMPTY_GTIDS } from '@radondb/api';
import { whyDiscardCopy } from '../../../src/ha/core/clone.ts';
import { applyEntry } from '../../../src/ha/core/cluster-log.ts';
import { nextPauseStep } from '../../../src/ha/core/pause.ts';
import { MUTATIONS as OF_THE_MODEL } from '../model/mutations.ts';
import type { Rules } from '../model/rules.ts';
import { FAULTS } from './faults.ts';
import { type ProtocolWorldOptions, WORLDS } from './worlds.ts';

export interface ProtocolMutation {
  readonly rule: string;
  readonly what: string;
  readonly rules: Partial<Rules>;
  readonly world: ProtocolWorldOptions;
  /** The expected violation is a cluster that does not recover. */
  readonly isLiveness: boolean;
  /** The first seed to try, which is known to detect the mutation. */
  readonly from: number;
  /** The number of seeds to try. 0: too slow for a test; use `npm run simulate -- --mutations`. */
  readonly within: number;
}

const LIVENESS = new Set(['X4', 'X5', 'liveness']);

interface Tuning {
  readonly world?: ProtocolWorldOptions;
  readonly from: number;
  readonly within: number;
}

const ELECTED_FAILS = { 'elected fails': 10, 'primary dies': 15 };
const HOLDERS_FAIL = { 'primary and a holder fail': 20, 'slow applier': 6 };
const COMPETING_LEADERS = { 'leader dies': 8, 'leadership moves': 10, 'slow disks': 5 };
const STOPS = { 'clean stop': 15, 'mysqld exits': 10, hang: 0 };
const CUT_OFF = { 'primary is cut off': 20, 'cut links': 10, 'one-way partition': 10 };

/** Frequent voter changes and few other faults. */
const VOTERS_CHANGE: ProtocolWorldOptions = {
  ...{ voters: 4, spares: 1, chaosMs: 12_000 },
  faults: {
    ...{ 'other voters': 20, 'power loss': 1, 'power loss of two': 0, 'power loss of all': 0 },
    ...{ partition: 0.5, weather: 0.5, hang: 2, 'lagging agent': 1, 'slow applier': 1 },
    ...{ 'leader dies': 0.5, 'cut links': 1 },
  },
};

/** Disables all random faults. */
const ONLY_THE_AMBUSH = Object.fromEntries(Object.keys(FAULTS).map((name) => [name, 0]));
const AMBUSHED: ProtocolWorldOptions = {
  ...{ voters: 4, spares: 1, chaosMs: 6_000, faults: ONLY_THE_AMBUSH },
};
export const GROWS_IN_AMBUSH = { ...AMBUSHED, ambushedTo: 5 };
export const SHRINKS_IN_AMBUSH = { ...AMBUSHED, ambushedTo: 3 };

const TUNED: Readonly<Record<string, Tuning>> = {
  'I1: a commit returns one acknowledgement early': { from: 23, within: 300 },
  'I2: W = 1 for five voters': { from: 31, within: 300 },
  'I2: a reader acknowledges': {
    world: { voters: 3, spares: 2, faults: { 'other voters': 20 } },
    from: 162,
    within: 300,
  },
  'I3: elected with one promise fewer than Q': { from: 2, within: 300 },
  'I3: a promise does not bind the primary': {
    world: {
      voters: 3,
      faults: { ...CUT_OFF, 'lagging agent': 10, 'elected fails': 0, 'primary dies': 2 },
    },
    from: 376,
    within: 300,
  },
  'I3: a promise leaves the receiver running': { from: 25, within: 300 },
  'I4: the one with the most transactions is elected': { from: 90, within: 300 },
  'I4: a non-promotable voter is passed over although it alone has every write': {
    from: 1,
    within: 300,
  },
  'I4: the elected member does not check its base': {
    world: { voters: 3, faults: ELECTED_FAILS },
    from: 528,
    within: 300,
  },
  'I5: the elected member drops its relay log without applying it': { from: 184, within: 300 },
  'I5: a promise drops the relay log': { from: 4, within: 300 },
  'I5: a relay log with void content is applied': {
    world: { voters: 5, faults: HOLDERS_FAIL },
    from: 15,
    within: 300,
  },
  'I6: clients are accepted before the barrier': { from: 58, within: 300 },
  'I7: a primary without a lease keeps serving': { from: 362, within: 300 },
  'I7: a paused primary is resumed without a lease, to disconnect its clients': {
    world: { voters: 3, faults: { ...ONLY_THE_AMBUSH, 'primary is cut off': 1, compact: 20 } },
    from: 7,
    within: 300,
  },
  'I8: amnesiac voters count as whole': { from: 40, within: 300 },
  'I8: an emptied disk still counts as the last primary’s': { from: 14, within: 300 },
  'I8: a mysqld that was down already is recorded as stopped and synced': {
    world: { voters: 5, faults: STOPS },
    from: 288,
    within: 300,
  },
  'I9: mysqld exits, is started again and serves the same epoch (X10)': { from: 216, within: 300 },
  'I8: a clone is swapped in before its amnesia is on disk': { from: 25, within: 300 },
  'I13: a copy is swapped in without a new check of the other voters': { from: 84, within: 300 },
  'clone: a copy with void transactions is kept': {
    world: {
      voters: 5,
      faults: { ...ONLY_THE_AMBUSH, 'primary and a holder fail': 1, compact: 5 },
    },
    from: 442,
    within: 300,
  },
  'clone: a copy that needs purged binlogs is kept': {
    world: { voters: 3, faults: { ...ONLY_THE_AMBUSH, 'binlogs purged': 5, 'slow applier': 1 } },
    from: 1,
    within: 300,
  },
  'I11: a clone keeps its server_uuid': { from: 168, within: 300 },
  'I11: a rewind keeps its server_uuid': { from: 2, within: 300 },
  'rewind: after a start that died inside recovery': { from: 118, within: 300 },
  'X1: a former primary is fenced but not killed': {
    world: { voters: 5, faults: { 'primary hangs': 12 } },
    from: 350,
    within: 300,
  },
  'X2: recorded answers decide, and base is not checked': {
    world: { voters: 3, faults: ELECTED_FAILS },
    from: 528,
    within: 300,
  },
  'X3: a switchover is canceled after the promise': {
    world: { voters: 3, faults: { switchover: 15 } },
    from: 50,
    within: 300,
  },
  'X4: the disk of the last primary is not enough': { from: 2, within: 300 },
  'X5: lineage of opened epochs': { from: 2, within: 300 },
  'X5: lineage of elected epochs': { from: 25, within: 300 },
  'X6: a leaver keeps acknowledging': { world: VOTERS_CHANGE, from: 7, within: 300 },
  'liveness: a member that was errant in one epoch stays ineligible': {
    world: { voters: 5, faults: HOLDERS_FAIL },
    from: 254,
    within: 300,
  },
  'X6: members change without a barrier: a removed voter held the only other copy': {
    world: SHRINKS_IN_AMBUSH,
    from: 1,
    within: 100,
  },
  'X6: W rises without a barrier': {
    world: GROWS_IN_AMBUSH,
    from: 9,
    within: 100,
  },
  'X6: the barrier waits for the old W only': {
    world: GROWS_IN_AMBUSH,
    from: 6,
    within: 100,
  },
  'X6: a leaver that cannot be reached is not locked out': {
    world: SHRINKS_IN_AMBUSH,
    from: 4,
    within: 100,
  },
  'X7: a leaver acknowledges again under an old config': {
    world: VOTERS_CHANGE,
    from: 229,
    within: 300,
  },
  'X8: an entry that is not newer lowers W': {
    world: GROWS_IN_AMBUSH,
    from: 6,
    within: 100,
  },
  'I12: a change is canceled while its entry may still be committed': {
    world: GROWS_IN_AMBUSH,
    from: 43,
    within: 100,
  },
  'I5: executed transactions are not rechecked after a trim': {
    world: { voters: 5, faults: HOLDERS_FAIL },
    from: 1,
    within: 0,
  },
  'X13: a relay log is dropped, or replaced by a clone, in an unconfirmed epoch': {
    world: { voters: 5, faults: { hang: 12 } },
    from: 1,
    within: 0,
  },
  'liveness: a revoke does not name the faster member': {
    world: WORLDS['three with a backlog'],
    from: 5,
    within: 100,
  },
  'X9: a voter is intact again without a marker write': { from: 333, within: 300 },
  'I2: W = 1 for five voters that leave and join': {
    world: GROWS_IN_AMBUSH,
    from: 6,
    within: 100,
  },
  'X11: a second elect of the same epoch is applied': {
    world: { voters: 3, faults: COMPETING_LEADERS },
    from: 1,
    within: 0,
  },
  'X12: a relay log with void and acknowledged content is dropped whole': {
    world: { voters: 5, faults: HOLDERS_FAIL },
    from: 266,
    within: 300,
  },
};

const OWN: readonly Pick<ProtocolMutation, 'rule' | 'what' | 'rules'>[] = [
  { rule: 'I7', what: 'a primary without a lease keeps serving', rules: { aLeaseEnds: false } },
  {
    rule: 'I7',
    what: 'a paused primary is resumed without a lease, to disconnect its clients',
    rules: {
      nextPauseStep: (view, limits) => {
        const step = nextPauseStep(view, limits);
        return step === 'withdraw' ? 'disconnect' : step;
      },
    },
  },
  {
    rule: 'clone',
    what: 'a copy with void transactions is kept',
    rules: {
      rebuilds: 20,
      whyDiscardCopy: (copy, it, purged) =>
        whyDiscardCopy(copy, { ...it, base: `${copy}` }, purged),
    },
  },
  {
    rule: 'clone',
    what: 'a copy that needs purged binlogs is kept',
    rules: { rebuilds: 20, whyDiscardCopy: (copy, it) => whyDiscardCopy(copy, it, EMPTY_GTIDS) },
  },
  {
    rule: 'liveness',
    what: 'a revoke does not name the faster member',
    rules: { applyEntry: (state, entry) => applyEntry(state, { ...entry, faster: undefined }) },
  },
  {
    rule: 'X13',
    what: 'a relay log is dropped, or replaced by a clone, in an unconfirmed epoch',
    rules: { confirmsEpochBeforeDiscard: false },
  },
];

export const MUTATIONS: readonly ProtocolMutation[] = [
  ...OF_THE_MODEL.map(({ rule, what, rules, world }) => ({
    ...{ rule, what, rules },
    world: worldFor(world ?? {}),
  })),
  ...OWN.map((own) => ({ ...own, world: WORLDS.three })),
].map(({ rule, what, rules, world }) => {
  const tuning = TUNED[`${rule}: ${what}`] ?? { from: 1, within: 0 };
  return {
    ...{ rule, what, rules, from: tuning.from, within: tuning.within },
    isLiveness: LIVENESS.has(rule),
    world: tuning.world ?? world,
  };
});

function worldFor(
  world: NonNullable<(typeof OF_THE_MODEL)[number]['world']>,
): ProtocolWorldOptions {
  if (world.changes === true) return { ...WORLDS['three that change'], voters: world.voters ?? 3 };
  if (world.destroys === true) return WORLDS['three whose data vanish'];
  if ((world.readers ?? 0) > 0) return { ...WORLDS['three that change'], spares: 1 };
  return { voters: world.voters ?? 3 };
}
