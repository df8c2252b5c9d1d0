/** Members whose agent is older than the previous release (docs/guides/upgrade.md). Pure. */
import { OLDEST_SUPPORTED } from '@radondb/api/agent-protocol';
import type { ConditionDraft } from '@radondb/api/status';
import type { Observation } from '../observation.ts';
import { CONTROLLER_REASONS as R } from './reasons.ts';

/** A member that does not answer is not listed. */
export function unsupportedMembers({ reports }: Observation): readonly string[] {
  return [...reports]
    .filter(([, report]) => report !== null && !report.capabilities?.includes(OLDEST_SUPPORTED))
    .map(([member]) => member);
}

export function unsupportedConditions(observation: Observation): readonly ConditionDraft[] {
  const members = unsupportedMembers(observation);
  if (members.length === 0) return [];
  const { name, namespace = 'default' } = observation.cluster.metadata;
  const message = `The agent of ${members.join(', ')} is older than this operator supports, and may ignore parts of the spec. To update it, run: kubectl radondb restart ${name} -n ${namespace}`;
  return [{ type: 'ConfigApplied', status: 'False', reason: R.agentTooOld, message }];
}
