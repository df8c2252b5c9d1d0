/**
 * With `ha.quorumLossPolicy: degrade`, the controller starts a recovery automatically (ADR 56).
 * Pure.
 *
 * A timeout alone proves nothing, because a majority behind a network partition is silent too. The
 * countdown therefore runs only while the missing voters have no node or have lost their cluster
 * log.
 */
import {
  type CompleteMysqlClusterSpec,
  type MysqlClusterStatus,
  type OperationStatus,
  parseDurationMs,
} from '@radondb/api';
import { chooseSurvivor } from '@radondb/api/status';
import { storedStatus } from '../facts/stored-status.ts';
import type { OperationsInput } from './operation.ts';
import { lastEpoch } from './recover.ts';
import { BY_POLICY, hasMajority, mayDegrade, runningRecovery } from './recovery-request.ts';

/** The policy's decision for a cluster without a majority. */
export interface QuorumLoss {
  /** For the condition Available. */
  readonly message: string;
  /** `status.quorumLoss`. Absent if no countdown is running. */
  readonly countdown?: NonNullable<MysqlClusterStatus['quorumLoss']>;
  /** The recovery to start, once the countdown has expired. */
  readonly recovery?: OperationStatus;
}

/** @returns null where the policy is not in force, or the majority is not lost */
export function planQuorumLoss(
  spec: CompleteMysqlClusterSpec,
  input: OperationsInput,
): QuorumLoss | null {
  const { view, pods, voters } = input;
  if (!isInForce(input) || (view.log?.epoch ?? 0) === 0 || hasMajority(view.members)) return null;
  // The status of a pod on an unreachable node is stale, so the pod may be running. Readers count
  // too, because a recovery waits for every pod to stop.
  const silent = pods
    .filter(({ name, isPlaced }) => isPlaced && view.members.get(name) == null)
    .map(({ name }) => name);
  if (silent.length > 0)
    return {
      message: `quorumLossPolicy is waiting: ${silent.join(', ')} may still be running or starting. Make sure that a lost node is powered off, then taint it with node.kubernetes.io/out-of-service.`,
    };
  const reports = voters.flatMap((name) => view.members.get(name) ?? []);
  const survivor = chooseSurvivor(reports, lastEpoch(input));
  if ('obstacle' in survivor)
    return {
      message: `quorumLossPolicy cannot choose a member; recover manually (kubectl radondb recover): ${survivor.obstacle}.`,
    };
  const term = Math.max(...reports.map(({ raft }) => raft.term));
  return countDown({ member: survivor.member, term, timeout: spec.ha.quorumLossTimeout }, input);
}

function isInForce({ cluster, isValid, isPaused }: OperationsInput): boolean {
  return mayDegrade(cluster) && isValid && !isPaused && runningRecovery(cluster) === null;
}

function countDown(
  loss: { readonly member: string; readonly term: number; readonly timeout: string },
  input: OperationsInput,
): QuorumLoss {
  const { member, term, timeout } = loss;
  const before = storedStatus(input).quorumLoss;
  // With pre-vote, only a majority can start a raft term. A new term thus shows that the majority
  // was back, perhaps while the controller was down.
  const since = before?.term === term ? before.since : input.now;
  const waiting = {
    countdown: { since, term },
    message: `Unless the majority is back within ${timeout} of ${since}, the cluster recovers from the data of ${member}, and acknowledged writes may be lost (quorumLossPolicy: degrade).`,
  };
  const isDue = input.nowMs - Date.parse(since) >= parseDurationMs(timeout);
  if (!isDue) return waiting;
  return {
    ...waiting,
    recovery: {
      operation: 'recover',
      id: `${BY_POLICY}${since}`,
      state: 'Running',
      member,
      epoch: lastEpoch(input),
      startedAt: input.now,
      message: `The majority has been lost for ${timeout}: the cluster recovers from ${member}. Acknowledged writes may be lost.`,
    },
  };
}
