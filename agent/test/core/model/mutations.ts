/** Each mutation disables one rule of docs/design/failover.md. The model must detect them all. */
import { countGtids } from '@radondb/api';
import { choosePrimary, type Promised } from '../../../src/ha/core/choose.ts';
import {
  acknowledgementsFor,
  applyEntry,
  type ClusterState,
  lastOpened,
} from '../../../src/ha/core/cluster-log.ts';
import { planFollow } from '../../../src/ha/core/content.ts';
import { decideRewind } from '../../../src/ha/core/rewind.ts';
import { neverElectingB } from './roles.ts';
import type { Rules } from './rules.ts';
import type { RunOptions } from './run.ts';

export interface Mutation {
  readonly rule: string;
  readonly what: string;
  readonly rules: Partial<Rules>;
  /** The number of runs within which it must be detected. */
  readonly seeds: number;
  /** The seed that is known to find it, and so is tried first. */
  readonly pinned?: number;
  readonly world?: Pick<RunOptions, 'voters' | 'readers' | 'destroys' | 'steps' | 'changes'>;
}

export const MUTATIONS: readonly Mutation[] = [
  {
    rule: 'I1',
    what: 'a commit returns one acknowledgement early',
    rules: { waitFor: (n) => Math.max(0, acknowledgementsFor(n) - 1) },
    seeds: 200,
  },
  {
    rule: 'I2',
    what: 'W = 1 for five voters',
    rules: { waitFor: () => 1 },
    seeds: 2_000,
    pinned: 89,
    world: { voters: 5 },
  },
  {
    rule: 'I2',
    what: 'a reader acknowledges',
    rules: { readersAcknowledge: true, primaryLocksOutNonVoters: false },
    seeds: 500,
    pinned: 29,
    world: { readers: 1 },
  },
  {
    rule: 'I3',
    what: 'elected with one promise fewer than Q',
    rules: { choosePrimary: withOnePromiseFewer },
    seeds: 500,
    pinned: 5,
  },
  {
    rule: 'I3',
    what: 'a promise does not bind the primary',
    rules: { promiseFencesThePrimary: false },
    seeds: 500,
    pinned: 39,
  },
  {
    rule: 'I3',
    what: 'a promise leaves the receiver running',
    rules: { promiseStopsTheReceiver: false },
    seeds: 500,
    pinned: 314,
  },
  {
    rule: 'I4',
    what: 'the one with the most transactions is elected',
    rules: { choosePrimary: mostTransactions },
    seeds: 5_000,
    pinned: 368,
  },
  {
    rule: 'I4',
    what: 'a non-promotable voter is passed over although it alone has every write',
    rules: { choosePrimary: neverElectingB },
    seeds: 500,
  },
  {
    rule: 'I4',
    what: 'the elected member does not check its base',
    rules: { electedChecksBase: false },
    seeds: 2_000,
  },
  {
    rule: 'I5',
    what: 'the elected member drops its relay log without applying it',
    rules: { electedDrains: false, electedChecksBase: false },
    seeds: 200,
  },
  {
    rule: 'I5',
    what: 'a promise drops the relay log',
    rules: { promiseDropsTheRelayLog: true },
    seeds: 500,
  },
  {
    rule: 'I5',
    what: 'a relay log with void content is applied',
    rules: {
      planFollow: (held, primaryTerm) => {
        const plan = planFollow(held, primaryTerm);
        return plan.kind === 'trim' ? { kind: 'point' } : plan;
      },
    },
    seeds: 5_000,
    pinned: 179,
    world: { voters: 5 },
  },
  {
    rule: 'I5',
    what: 'executed transactions are not rechecked after a trim',
    rules: { trimRechecksExecuted: false },
    seeds: 5_000,
    pinned: 4_269,
    world: { voters: 5 },
  },
  {
    rule: 'I6',
    what: 'clients are accepted before the barrier',
    rules: { clientsComeInAfterOpen: false },
    seeds: 500,
    pinned: 348,
  },
  {
    rule: 'I8',
    what: 'amnesiac voters count as whole',
    rules: { reportsAmnesia: false },
    seeds: 500,
  },
  {
    rule: 'I8',
    what: 'an emptied disk still counts as the last primary’s',
    rules: { wipeClearsLastPrimaryEpoch: false },
    seeds: 2_000,
    pinned: 7,
    world: { destroys: true },
  },
  {
    rule: 'I8',
    what: 'a mysqld that was down already is recorded as stopped and synced',
    rules: { onlyACleanStopIsSynced: false },
    seeds: 5_000,
    pinned: 92,
  },
  {
    rule: 'I9',
    what: 'mysqld exits, is started again and serves the same epoch (X10)',
    rules: { anExitEndsTheEpoch: false },
    seeds: 5_000,
    pinned: 61,
  },
  {
    rule: 'I11',
    what: 'a clone keeps its server_uuid',
    // A refusal is always safe, and makes former primaries clone.
    rules: {
      aCloneHasANewUuid: false,
      decideRewind: () => ({ kind: 'refuse', rule: 'not-atomic', why: '' }),
    },
    seeds: 1_000,
    pinned: 416,
  },
  {
    rule: 'I11',
    what: 'a rewind keeps its server_uuid',
    rules: { aRewindHasANewUuid: false },
    seeds: 1_000,
    pinned: 18,
  },
  {
    rule: 'rewind',
    what: 'after a start that died inside recovery',
    rules: {
      decideRewind: (facts) => decideRewind({ ...facts, starts: { unfinished: 0 } }),
    },
    seeds: 5_000,
    pinned: 3004,
  },
  {
    rule: 'I12',
    what: 'acts on its log before it has caught up (X7, X8)',
    rules: { actsOnlyWhenCaughtUp: false },
    seeds: 5_000,
    pinned: 210,
  },
  {
    rule: 'X1',
    what: 'a former primary is fenced but not killed',
    rules: { promiseKillsTheFormerPrimary: false },
    seeds: 500,
    pinned: 111,
  },
  {
    rule: 'X2',
    what: 'recorded answers decide, and base is not checked',
    rules: { answersAreFresh: false, electedChecksBase: false },
    seeds: 2_000,
  },
  {
    rule: 'X3',
    what: 'a switchover is canceled after the promise',
    rules: { revertOnlyBeforeThePromise: false },
    seeds: 2_000,
    pinned: 685,
  },
  {
    rule: 'X4',
    what: 'the disk of the last primary is not enough',
    rules: { choosePrimary: withoutDecisiveDisks },
    seeds: 500,
  },
  {
    rule: 'X5',
    what: 'lineage of opened epochs',
    rules: { choosePrimary: (s, p, o) => choosePrimary(openedOnly(s), p, o) },
    seeds: 5_000,
    pinned: 5,
  },
  {
    rule: 'X5',
    what: 'lineage of elected epochs',
    rules: { choosePrimary: (s, p, o) => choosePrimary(lastElectedOnly(s), p, o) },
    seeds: 5_000,
  },
  {
    rule: 'X9',
    what: 'a voter is intact again without a marker write',
    rules: { wholeOnlyAfterAMark: false },
    seeds: 5_000,
    pinned: 12,
  },
  {
    rule: 'X11',
    what: 'a second elect of the same epoch is applied',
    rules: { applyEntry: electsTwice },
    seeds: 1_000,
    pinned: 20,
  },
  {
    rule: 'X12',
    what: 'a relay log with void and acknowledged content is dropped whole',
    rules: { trimAppliesTheBaseFirst: false },
    seeds: 5_000,
    pinned: 179,
    world: { voters: 5 },
  },
  {
    rule: 'X6',
    what: 'members change without a barrier: a removed voter held the only other copy',
    rules: { changeWritesABarrier: false },
    seeds: 5_000,
    pinned: 946,
    world: { voters: 4, readers: 1, changes: true },
  },
  {
    rule: 'X6',
    what: 'W rises without a barrier',
    rules: { changeWritesABarrier: false },
    seeds: 5_000,
    pinned: 706,
    world: { voters: 5, changes: true },
  },
  {
    rule: 'X6',
    what: 'the barrier waits for the old W only',
    rules: { changeRaisesW: false },
    seeds: 5_000,
    pinned: 705,
    world: { voters: 4, readers: 1, changes: true },
  },
  {
    rule: 'X6',
    what: 'a leaver keeps acknowledging',
    rules: { changeSilencesTheLeaver: false },
    seeds: 5_000,
    pinned: 39,
    world: { voters: 4, readers: 1, changes: true },
  },
  {
    rule: 'X6',
    what: 'a leaver that cannot be reached is not locked out',
    rules: { changeLocksOutTheUnreachable: false },
    seeds: 10_000,
    pinned: 1_332,
    world: { voters: 4, readers: 1, changes: true },
  },
  {
    rule: 'X7',
    what: 'a leaver acknowledges again under an old config',
    rules: { acknowledgementFollowsVersions: false },
    seeds: 5_000,
    pinned: 39,
    world: { voters: 4, readers: 1, changes: true },
  },
  {
    rule: 'X8',
    what: 'an entry that is not newer lowers W',
    rules: { waitFollowsVersions: false },
    seeds: 5_000,
    pinned: 705,
    world: { voters: 4, readers: 1, changes: true },
  },
  {
    rule: 'I12',
    what: 'a change is canceled while its entry may still be committed',
    rules: { cancelingNeedsAnEntry: false },
    seeds: 40_000,
    pinned: 1984,
    world: { voters: 4, readers: 1, changes: true },
  },
  {
    rule: 'I2',
    what: 'W = 1 for five voters that leave and join',
    rules: { waitFor: (n) => Math.min(1, acknowledgementsFor(n)) },
    seeds: 5_000,
    pinned: 414,
    world: { voters: 5, changes: true },
  },
  {
    rule: 'liveness',
    what: 'a member that was errant in one epoch stays ineligible',
    rules: { reseedEndsWithTheEpoch: false },
    seeds: 2_000,
  },
  {
    rule: 'liveness',
    what: 'a clone before open from a donor that has not prepared',
    rules: { clonesOnlyFromThePrepared: false },
    seeds: 20_000,
  },
  {
    rule: 'I8',
    what: 'a clone is swapped in before its amnesia is on disk',
    rules: { rebuilds: 6, recordsAmnesiaBeforeSwap: false },
    seeds: 1_000,
  },
  {
    rule: 'I13',
    what: 'a copy is swapped in without a new check of the other voters',
    rules: { rebuilds: 6, checksSubstitutesBeforeSwap: false },
    seeds: 5_000,
    pinned: 382,
  },
];

/** Lowers the quorum by one, by removing up to two voters that have not answered. */
function withOnePromiseFewer(
  state: ClusterState,
  promises: readonly Promised[],
  preferences?: Parameters<typeof choosePrimary>[2],
): ReturnType<typeof choosePrimary> {
  const { voters } = state.config;
  const absent = voters.filter((v) => !promises.some((p) => p.member === v));
  const left = voters.filter((v) => !absent.slice(0, 2).includes(v));
  return choosePrimary(
    { ...state, config: { ...state.config, voters: left } },
    promises,
    preferences,
  );
}

function mostTransactions(
  state: ClusterState,
  promises: readonly Promised[],
): ReturnType<typeof choosePrimary> {
  const sound = choosePrimary(state, promises);
  const able = promises.filter((p) => p.candidate);
  if (sound.kind === 'wait' || able.length === 0) return sound;
  const most = [...able].sort((a, b) => countGtids(b.content) - countGtids(a.content))[0];
  if (most === undefined) return sound;
  return {
    kind: 'elect',
    member: most.member,
    uuid: most.uuid,
    base: most.content,
    void_: new Map(),
  };
}

function withoutDecisiveDisks(
  state: ClusterState,
  promises: readonly Promised[],
  preferences?: Parameters<typeof choosePrimary>[2],
): ReturnType<typeof choosePrimary> {
  const none = promises.map((p) => ({ ...p, lastPrimaryEpoch: null }));
  return choosePrimary(state, none, preferences);
}

function openedOnly(state: ClusterState): ClusterState {
  const opened = lastOpened(state);
  return { ...state, lineage: opened === null ? state.lineage : [opened] };
}

function lastElectedOnly(state: ClusterState): ClusterState {
  const last = state.lineage.at(-1);
  if (last === undefined || lastOpened(state) === null) return state;
  return { ...state, lineage: [{ ...last, barrier: last.barrier ?? '' }] };
}

function electsTwice(
  state: ClusterState,
  entry: Parameters<typeof applyEntry>[1],
): ReturnType<typeof applyEntry> {
  const again = entry.kind === 'elect' && entry.epoch === state.epoch && state.phase === 'elected';
  if (!again) return applyEntry(state, entry);
  return applyEntry({ ...state, phase: 'revoked', lineage: state.lineage.slice(0, -1) }, entry);
}
