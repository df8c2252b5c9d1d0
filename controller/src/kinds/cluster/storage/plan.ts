/** Expansion, replacement and repair of the volumes of one cluster. Pure. */
import { type CompleteMysqlCluster, memberNames } from '@radondb/api';
import { openPrimary } from '../facts/open-primary.ts';
import { storedStatus } from '../facts/stored-status.ts';
import type { FeaturePlan } from '../feature.ts';
import type { Observation } from '../observation.ts';
import { namesOf, type PersistedState } from '../persisted-state.ts';
import type { ClusterModel } from '../resources/model.ts';
import type { RolloutStep } from '../rollout/next-step.ts';
import { viewOf } from '../rollout/plan.ts';
import { describeStorage } from './describe.ts';
import { planStuckPods } from './discard.ts';
import { planExpansion } from './expansion.ts';
import type { Fit } from './fit.ts';
import { nextRepairStep } from './lost-members.ts';
import { replacementObstacle, whyClonesMayLackRows } from './obstacles.ts';
import { STORAGE_REASONS } from './reasons.ts';
import { nextReplacementStep, outdatedVolumes } from './replacement.ts';
import { type StorageState, volumesOf, votersNeeded } from './state.ts';
import { GIB, usualSize } from './volume.ts';

const REPLACING_MS = 1_000;

export interface StorageInput {
  readonly observation: Observation;
  readonly cluster: CompleteMysqlCluster;
  readonly persisted: PersistedState;
  readonly model: ClusterModel;
  readonly fit: Fit;
  readonly rollout: RolloutStep;
  readonly isWindowOpen: boolean;
}

export interface StoragePlan extends FeaturePlan {
  /** The members that should vote now. */
  readonly voters: readonly string[];
  /** Members that are about to be replaced, and so should not become the primary. */
  readonly leaving: readonly string[];
  /** Unfinished work that needs the maintenance window. */
  readonly pending: readonly string[];
}

export function planStorage(input: StorageInput): StoragePlan {
  const { observation, cluster, model, fit, isWindowOpen } = input;
  const state = stateOf(input);
  const expansion = planExpansion(state, model, fit.dataBytes);
  const repair = nextRepairStep(state);
  const step = nextReplacementStep({
    ...state,
    refusal: fit.refusal,
    obstacle: replacementObstacle(state, input),
    dataRisk: whyClonesMayLackRows(state),
    isWindowOpen,
    rankOf: (member) => rankOf(model, member),
  });
  const volumes = volumesOf(observation, state.voters);
  const isBound = volumes.some(({ capacityBytes }) => capacityBytes !== null);
  const status = {
    ...(isBound && { size: usualSize(volumes, { size: '0' }) }),
    ...(isBound && fit.dataBytes !== null && { dataSize: `${Math.ceil(fit.dataBytes / GIB)}Gi` }),
    ...(expansion.usedPercent !== undefined && { usedPercent: expansion.usedPercent }),
    ...(step.record && { replacement: step.record }),
    ...(repair.lost.length > 0 && { lostMembers: [...repair.lost] }),
  };
  const notices = { expanded: expansion.notice, replaced: step.notice, repaired: repair.notice };
  const isWorking = step.notice?.reason === STORAGE_REASONS.replacing;
  const isUnfinished = step.notice !== undefined && step.notice.stalls !== true;
  const voters = memberNames(cluster, votersNeeded(observation, cluster.spec.replicas));
  const isMoving = step.record?.phase === 'Replacing' && isWindowOpen;
  return {
    actions: [...(repair.actions ?? step.actions ?? []), ...planStuckPods(state)],
    background: expansion.actions,
    voters: voters.filter((member) => member !== step.without),
    leaving: isMoving ? outdatedVolumes(state).map(({ member }) => member) : [],
    pending: isUnfinished ? ['replacement of the volumes'] : [],
    ...describeStorage(observation, status, notices),
    idleRequeueMs: isWorking ? REPLACING_MS : expansion.checkAgainMs,
  };
}

/** While nothing is planned, a replacement keeps its temporary member. */
export function keepStorage(observation: Observation): FeaturePlan {
  const { size, replacement } = storedStatus(observation).storage ?? {};
  const storage = { ...(size && { size }), ...(replacement && { replacement }) };
  return Object.keys(storage).length === 0 ? {} : { fields: { storage } };
}

function stateOf({ observation, cluster, persisted, fit }: StorageInput): StorageState {
  const view = viewOf(observation, persisted);
  const { log } = openPrimary(observation) ?? {};
  const isCurrent = view.open && log !== undefined && log.epoch === view.log?.epoch;
  const { voters, readers } = namesOf(persisted);
  return {
    observation,
    spec: cluster.spec,
    view,
    log: isCurrent && log.primary !== null ? { ...log, primary: log.primary } : null,
    voters,
    readers,
    claimSize: fit.claimSize,
  };
}

function rankOf({ ha: { election } }: ClusterModel, member: string): number {
  if (election?.nonPromotable.includes(member)) return 4;
  return election?.preferred.includes(member) ? 0 : 1;
}
