/**
 * `ha.quorumLossPolicy: degrade`: the controller begins a recovery by itself (ADR 49). Time proves nothing, as a majority behind a partition
 * is silent too; so it only runs while the missing voters are known to have no process, or no cluster log. Pure.
 */
import {
  type CompleteMysqlClusterSpec,
  type MemberReport,
  type MysqlClusterStatus,
  type OperationStatus,
  parseDurationMs,
} from '@radondb/api';
import { quorumOf } from '@radondb/api/status/view';
import type { OperationsInput } from './plan.ts';
import { lastEpoch } from './recover.ts';
import { BY_POLICY, runningRecovery } from './recovery-request.ts';
import { chooseSurvivor } from './survivor.ts';

/** What the policy makes of a cluster without a majority. */
export interface QuorumLoss {
  /** For the condition Available. */
  readonly message: string;
  /** `status.quorumLoss`; absent: no time runs. */
  readonly countdown?: NonNullable<MysqlClusterStatus['quorumLoss']>;
  /** Time is up: the record of the recovery that begins. */
  readonly recovery?: OperationStatus;
}

/** @returns null where the policy is not in force, or the majority is not lost */
export function planQuorumLoss(
  spec: CompleteMysqlClusterSpec,
  input: OperationsInput,
): QuorumLoss | null {
  if (!isInForce(spec, input)) return null;
  const { view, pods } = input;
  // Also those of the spec: the log of whoever is left may not know of the last joiners.
  const voters = [...new Set([...(view.log?.voters ?? []), ...input.voters])];
  const reports = voters.flatMap((name) => view.members.get(name) ?? []);
  if (!isMinority(reports, view.log?.voters ?? [])) return null;
  const silent = pods
    .filter(({ name }) => voters.includes(name) && view.members.get(name) == null)
    .filter(({ isRunning, isTerminating }) => isRunning || isTerminating)
    .map(({ name }) => name);
  if (silent.length > 0)
    return {
      message: `quorumLossPolicy waits: ${silent.join(', ')} may still run. Taint a lost node with node.kubernetes.io/out-of-service, after you have made sure that it is off.`,
    };
  const survivor = chooseSurvivor(reports, lastEpoch(input));
  if ('obstacle' in survivor)
    return {
      message: `quorumLossPolicy leaves the choice to a person (kubectl radondb recover): ${survivor.obstacle}.`,
    };
  const term = Math.max(...reports.map(({ raft }) => raft.term));
  return countDown({ member: survivor.member, term, timeout: spec.ha.quorumLossTimeout }, input);
}

function isInForce({ ha, replicas }: CompleteMysqlClusterSpec, input: OperationsInput): boolean {
  const isAsked = ha.quorumLossPolicy === 'degrade' && ha.failover.enabled && replicas > 0;
  const isFree = input.isValid && !input.isPaused && runningRecovery(input.cluster) === null;
  return isAsked && isFree && !input.view.open;
}

/** Whoever hears a raft leader hears a majority, whatever Kubernetes says of its pods. */
function isMinority(reports: readonly MemberReport[], voters: readonly string[]): boolean {
  const left = reports.filter(({ member, log }) => voters.includes(member) && log.epoch > 0);
  const isLed = reports.some(({ raft }) => raft.leader !== null);
  return left.length > 0 && left.length < quorumOf(voters.length) && !isLed;
}

function countDown(
  loss: { readonly member: string; readonly term: number; readonly timeout: string },
  input: OperationsInput,
): QuorumLoss {
  const { member, term, timeout } = loss;
  const before = (input.cluster['status'] as MysqlClusterStatus | undefined)?.quorumLoss;
  // With pre-vote only a majority begins a term: it was back in between, perhaps while no controller looked.
  const since = before?.term === term ? before.since : input.now;
  const waiting = {
    countdown: { since, term },
    message: `Unless the majority is back within ${timeout} of ${since}, the cluster goes on with the data of ${member}, and acknowledged writes may be lost (quorumLossPolicy: degrade).`,
  };
  const isDue = input.nowMs - Date.parse(since) >= parseDurationMs(timeout);
  if (!isDue) return waiting;
  return {
    ...waiting,
    recovery: {
      ...{ operation: 'recover', id: `${BY_POLICY}${since}`, state: 'Running', member },
      ...{ epoch: lastEpoch(input), startedAt: input.now },
      message: `The majority has been lost for ${timeout}: the cluster begins anew from ${member}. Acknowledged writes may be lost.`,
    },
  };
}
