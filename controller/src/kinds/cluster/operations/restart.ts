/**
 * Restarts of all members or of one. The rollout performs them; these operations track it. Pure.
 */
import type { MysqlCluster, OperationRequest, OperationStatus } from '@radondb/api';
import { groupOfRestart } from '../facts/rollout-restart.ts';
import { describeStep } from '../rollout/next-step.ts';
import { whyNoneMatches } from '../verify/differing.ts';
import { commonRefusal, mayChangePrimary, suspended } from './checks.ts';
import type { Operation, OperationsInput, RequestOf } from './operation.ts';
import { ended, withMessage } from './record.ts';

export const restart: Operation<RequestOf<'restart'>> = {
  action: 'Restart',
  conflictsWith: () => false,
  // The ID is part of the pod template, so it takes effect as soon as reconciliation resumes.
  validate: () => null,
  start: () => ({ message: 'Restarting members one at a time.' }),
  poll: pollRestart,
};

export const restartMember: Operation<RequestOf<'restart-member'>> = {
  action: 'Restart',
  conflictsWith: mayChangePrimary,
  validate: ({ member }, input) =>
    commonRefusal(member, input) ??
    withoutSuccessor(member, input) ??
    (input.pods.some(({ name, isTerminating }) => name === member && !isTerminating)
      ? null
      : `${member} has no pod to restart; a new pod is being created anyway.`),
  start: ({ member }, { pods }) => ({
    message: `Restarting ${member}.`,
    podUid: pods.find(({ name }) => name === member)?.uid ?? '',
  }),
  poll: pollMember,
};

/** If the operation waited instead, it would block the rebuild that it waits for. */
function withoutSuccessor(member: string, input: OperationsInput): string | null {
  const isPrimary = input.view.open && input.view.log?.primary === member;
  const why = isPrimary ? whyNoneMatches(input, member, input.voters) : null;
  return why && `Cannot restart the primary: ${why}.`;
}

function pollRestart(
  record: OperationStatus,
  request: OperationRequest | null,
  input: OperationsInput,
): OperationStatus {
  const { rollout } = input;
  const group = groupOfRestart(record.id);
  if (request === null) {
    const or = group === undefined ? '' : ', or the StatefulSet was created again';
    return ended(record, 'Failed', `The request was replaced or withdrawn${or}.`, input);
  }
  const waiting = suspended(record, input);
  if (waiting !== null) return waiting;
  if (rollout?.kind !== 'done')
    return withMessage(
      record,
      `Restarting members one at a time. ${describeStep(input.rollout)}`.trim(),
    );
  // The rollout is done as soon as the last outdated pod is gone.
  const isHibernated = (input.cluster['spec'] as MysqlCluster['spec'])?.replicas === 0;
  const covered = input.members.filter(
    (member) => group === undefined || input.voters.includes(member) === (group === 'voters'),
  );
  const pending = isHibernated ? [] : covered.filter((member) => !isBack(member, input));
  return pending.length === 0
    ? ended(record, 'Done', `All ${group ?? 'members'} have been restarted.`, input)
    : withMessage(record, `Waiting for ${pending.join(', ')} to become ready.`);
}

/** A member that was fenced by hand never becomes ready, so it counts once its agent answers. */
export function isBack(member: string, { pods, view }: OperationsInput): boolean {
  return (
    pods.some(({ name, isTerminating }) => name === member && !isTerminating) &&
    (view.ready.includes(member) || view.members.get(member)?.fencedByHand === true)
  );
}

function pollMember(
  record: OperationStatus,
  request: OperationRequest | null,
  input: OperationsInput,
): OperationStatus {
  const { pods, view } = input;
  const member = record.member ?? '';
  const pod = pods.find(({ name }) => name === member);
  if (pod === undefined || pod.uid !== record.podUid) {
    return view.ready.includes(member)
      ? ended(record, 'Done', `${member} has been restarted.`, input)
      : withMessage(record, `${member} is starting.`);
  }
  if (pod.isTerminating) return withMessage(record, `${member} is stopping.`);
  if (request === null)
    return ended(record, 'Refused', 'The request was withdrawn before it started.', input);
  const waiting = suspended(record, input);
  if (waiting !== null) return waiting;
  return withMessage(record, describeStep(input.rollout) || `Restarting ${member}.`);
}
