/** What follows when the API server refuses an object, usually because of an admission policy. Pure. */

import { type MysqlClusterStatus, membersServiceName, primaryServiceName } from '@radondb/api';
import type { ConditionType } from '@radondb/api/status';
import { ApiError } from '@radondb/kube';
import { objectKey } from '@radondb/kube/clusters';
import { type Action, EVENT_REASONS } from '../actions.ts';
import { stampedFor, storedStatus } from '../facts/stored-status.ts';
import type { Observation } from '../observation.ts';

const TYPE = 'ResourcesRefused';
/** A policy can answer with pages of text. */
const QUOTED_CHARACTERS = 600;

/** The codes of admission control, validation and authorization. */
export function isDenial(error: unknown): error is ApiError {
  return error instanceof ApiError && [400, 403, 422].includes(error.code);
}

/** Whether the members run as well without the object that this action applies. */
export function blocksNothing(action: Action, cluster: string): boolean {
  if (action.do !== 'apply') return false;
  const { kind, metadata } = action.desired.object;
  if (kind === 'Service') return metadata.name !== membersServiceName(cluster);
  return kind === 'PodDisruptionBudget';
}

/** Whether the action writes an object that needs no other. Pods need theirs, so they wait. */
export function needsNothing(action: Action): boolean {
  if (action.do === 'apply') return action.desired.object.kind !== 'StatefulSet';
  return action.do === 'publish' || action.do === 'publish-patch';
}

/**
 * @param refused the API server's answers, by `KIND NAME`
 * @param isComplete false if another error has ended the actions, so an earlier refusal may still hold
 */
export function withRefusals(
  observation: Observation,
  status: MysqlClusterStatus,
  refused: ReadonlyMap<string, string>,
  isComplete: boolean,
): MysqlClusterStatus {
  const { conditions: before = [] } = storedStatus(observation);
  const { conditions = [] } = status;
  if (refused.size === 0) {
    const kept = isComplete ? [] : before.filter(({ type }) => type === TYPE);
    return kept.length === 0 ? status : { ...status, conditions: [...conditions, ...kept] };
  }
  const quotes = [...refused].map(([what, why]) => `${what}: ${why.slice(0, QUOTED_CHARACTERS)}`);
  const message = `The API server has refused ${quotes.join('; and ')}`;
  const conditionOf = (type: ConditionType, value: 'True' | 'False') =>
    stampedFor(observation, { type, status: value, reason: EVENT_REASONS.applyFailed, message });
  const writes = primaryServiceName(observation.cluster);
  const lacksEndpoint =
    refused.has(`Service ${writes}`) && !observation.objects.has(objectKey('Service', writes));
  const others = conditions.map((it) =>
    lacksEndpoint && it.type === 'Ready' ? conditionOf('Ready', 'False') : it,
  );
  return { ...status, conditions: [...others, conditionOf(TYPE, 'True')] };
}
