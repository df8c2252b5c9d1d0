/**
 * The rules of a run. `SOUND` is the agent's real behavior, and a mutation overrides part of it.
 */

import type { ElectionSettings } from '@radondb/api/agent-protocol';
import { choosePrimary } from '../../../src/ha/core/choose.ts';
import { whyDiscardCopy } from '../../../src/ha/core/clone.ts';
import { acknowledgementsFor, applyEntry } from '../../../src/ha/core/cluster-log.ts';
import { isWholeAgain, planFollow } from '../../../src/ha/core/content.ts';
import { nextMemberStep } from '../../../src/ha/core/member-step.ts';
import { nextPauseStep } from '../../../src/ha/core/pause.ts';
import { rebuiltBefore, whyNoSubstitute } from '../../../src/ha/core/repair.ts';
import { decideRewind, whyNotRewound } from '../../../src/ha/core/rewind.ts';
import { neededSeries } from '../../../src/ha/core/series.ts';
import { planVoterChange } from '../../../src/ha/core/voter-change.ts';
import { amnesiaAfterBoot, boundByLog } from '../../../src/ha/disk/member-file.ts';

export interface Rules {
  /** Slow starts leave less time in service, so the search for a planted bug goes without them. */
  readonly startsAreQuick?: boolean;
  readonly applyEntry: typeof applyEntry;
  readonly choosePrimary: typeof choosePrimary;
  /** What a leader knows of `spec.primary`. */
  readonly election?: (epoch: number, leader: string) => ElectionSettings | undefined;
  readonly planFollow: typeof planFollow;
  readonly isWholeAgain: typeof isWholeAgain;
  readonly nextMemberStep: typeof nextMemberStep;
  readonly nextPauseStep: typeof nextPauseStep;
  readonly amnesiaAfterBoot: typeof amnesiaAfterBoot;
  readonly decideRewind: typeof decideRewind;
  readonly whyNotRewound: typeof whyNotRewound;
  readonly rebuiltBefore: typeof rebuiltBefore;
  readonly whyNoSubstitute: typeof whyNoSubstitute;
  readonly rebuildsStoppedAppliers: boolean;
  readonly neededSeries: typeof neededSeries;
  readonly restartsOlderMembers: boolean;
  /** W for the given number of voters (I1, I2). */
  readonly waitFor: (voters: number) => number;
  readonly readersAcknowledge: boolean;
  readonly promiseFencesThePrimary: boolean;
  readonly promiseKillsTheFormerPrimary: boolean;
  readonly promiseStopsTheReceiver: boolean;
  readonly promiseDropsTheRelayLog: boolean;
  readonly revertOnlyBeforeThePromise: boolean;
  readonly answersAreFresh: boolean;
  readonly reportsAmnesia: boolean;
  readonly wipeClearsLastPrimaryEpoch: boolean;
  readonly electedDrains: boolean;
  readonly electedChecksBase: boolean;
  readonly trimAppliesTheBaseFirst: boolean;
  readonly trimRechecksExecuted: boolean;
  readonly clientsComeInAfterOpen: boolean;
  readonly wholeOnlyAfterAMark: boolean;
  readonly anExitEndsTheEpoch: boolean;
  readonly aCloneHasANewUuid: boolean;
  readonly aRewindHasANewUuid: boolean;
  readonly actsOnlyWhenCaughtUp: boolean;
  readonly onlyACleanStopIsSynced: boolean;
  readonly reseedEndsWithTheEpoch: boolean;
  readonly clonesOnlyFromThePrepared: boolean;
  readonly boundByLog: typeof boundByLog;
  readonly planVoterChange: typeof planVoterChange;
  readonly changeRaisesW: boolean;
  readonly changeSilencesTheLeaver: boolean;
  readonly changeLocksOutTheUnreachable: boolean;
  readonly changeWritesABarrier: boolean;
  readonly acknowledgementFollowsVersions: boolean;
  readonly waitFollowsVersions: boolean;
  readonly cancelingNeedsAnEntry: boolean;
  readonly primaryLocksOutNonVoters: boolean;
  readonly aLeaseEnds: boolean;
  readonly recordsAmnesiaBeforeSwap: boolean;
  readonly whyDiscardCopy: typeof whyDiscardCopy;
  readonly checksSubstitutesBeforeSwap: boolean;
  readonly usesOldDataDuringCopy: boolean;
  /** How many rebuilds of healthy replicas the user requests. */
  readonly rebuilds: number;
  readonly confirmsEpochBeforeDiscard: boolean;
  /** `durability: strict`: acknowledgements wait for a sync, so a reboot loses none. */
  readonly isStrict: boolean;
  readonly gateWaitsForTheSync: boolean;
  readonly gateHoldsTheDumpRequest: boolean;
}

export const SOUND: Rules = Object.freeze({
  applyEntry,
  choosePrimary,
  planFollow,
  isWholeAgain,
  nextMemberStep,
  nextPauseStep,
  amnesiaAfterBoot,
  decideRewind,
  whyNotRewound,
  rebuiltBefore,
  whyNoSubstitute,
  rebuildsStoppedAppliers: true,
  neededSeries,
  restartsOlderMembers: true,
  waitFor: acknowledgementsFor,
  readersAcknowledge: false,
  promiseFencesThePrimary: true,
  promiseKillsTheFormerPrimary: true,
  promiseStopsTheReceiver: true,
  promiseDropsTheRelayLog: false,
  revertOnlyBeforeThePromise: true,
  answersAreFresh: true,
  reportsAmnesia: true,
  wipeClearsLastPrimaryEpoch: true,
  electedDrains: true,
  electedChecksBase: true,
  trimAppliesTheBaseFirst: true,
  trimRechecksExecuted: true,
  clientsComeInAfterOpen: true,
  wholeOnlyAfterAMark: true,
  anExitEndsTheEpoch: true,
  aCloneHasANewUuid: true,
  aRewindHasANewUuid: true,
  actsOnlyWhenCaughtUp: true,
  onlyACleanStopIsSynced: true,
  reseedEndsWithTheEpoch: true,
  clonesOnlyFromThePrepared: true,
  boundByLog,
  planVoterChange,
  changeRaisesW: true,
  changeSilencesTheLeaver: true,
  changeLocksOutTheUnreachable: true,
  changeWritesABarrier: true,
  acknowledgementFollowsVersions: true,
  waitFollowsVersions: true,
  cancelingNeedsAnEntry: true,
  primaryLocksOutNonVoters: true,
  aLeaseEnds: true,
  recordsAmnesiaBeforeSwap: true,
  whyDiscardCopy,
  checksSubstitutesBeforeSwap: true,
  usesOldDataDuringCopy: true,
  rebuilds: 0,
  confirmsEpochBeforeDiscard: true,
  isStrict: false,
  gateWaitsForTheSync: true,
  gateHoldsTheDumpRequest: true,
});
