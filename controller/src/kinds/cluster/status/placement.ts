/** Reports voters that one node would take down together. Pure. */
import { type Condition, recordOf } from '@radondb/api';
import { objectKey } from '@radondb/kube/clusters';
import type { Observation } from '../observation.ts';
import { CONTROLLER_CONDITIONS, CONTROLLER_REASONS } from './reasons.ts';

/** Fewer voters never survive the loss of one, which `Redundant` already says. */
const LEAST_VOTERS = 3;

export function placementConditions(
  { objects, operator }: Pick<Observation, 'objects' | 'operator'>,
  voters: readonly string[],
): readonly Pick<Condition, 'type' | 'status' | 'reason' | 'message'>[] {
  if (voters.length < LEAST_VOTERS || operator.isSingleMachine === true) return [];
  const nodeOf = (voter: string): unknown =>
    recordOf(objects.get(objectKey('Pod', voter))?.['spec'])['nodeName'];
  for (const node of new Set(voters.map(nodeOf))) {
    const together = voters.filter((voter) => nodeOf(voter) === node);
    if (typeof node !== 'string' || together.length * 2 < voters.length) continue;
    return [
      {
        type: CONTROLLER_CONDITIONS.sharedNode,
        status: 'True',
        reason: CONTROLLER_REASONS.majorityOnOneNode,
        message: `${together.join(', ')} run on the node ${node}, so losing it would stop writes. Move a member to another node.`,
      },
    ];
  }
  return [];
}
