/** A request that was not seen before: it is begun, or refused with what to do. Pure. */
import type { BadRequest, OperationRequest, OperationStatus } from '@radondb/api';
import type { OperationsInput } from './plan.ts';
import { whyNoRebuild } from './rebuild.ts';
import { lastEpoch, whyNoRecovery } from './recover.ts';

export function takeUp(
  request: OperationRequest | BadRequest,
  input: OperationsInput,
): OperationStatus {
  const { operation, id } = request;
  const { now } = input;
  const member = memberOf(request);
  const base = { operation, id, ...(member === null ? {} : { member }), startedAt: now };
  const refused = whyNot(request, input);
  if (refused !== null) return { ...base, state: 'Refused', message: refused, finishedAt: now };
  const { log } = input.view;
  switch (operation) {
    case 'switchover':
      return {
        ...{ ...base, state: 'Running', message: `${log?.primary} hands over.` },
        from: log?.primary ?? '',
        epoch: log?.epoch ?? 0,
      };
    case 'restart':
      return { ...base, state: 'Running', message: 'Members restart in turn.' };
    case 'restart-member': {
      const podUid = input.pods.find(({ name }) => name === member)?.uid ?? '';
      return { ...base, state: 'Running', message: `${member} restarts.`, podUid };
    }
    case 'rebuild':
      return {
        ...{ ...base, state: 'Running' },
        message: `${member} is asked to take a clone of ${log?.primary}.`,
      };
    case 'recover':
      return {
        ...{ ...base, state: 'Running', message: 'All members stop first.' },
        epoch: lastEpoch(input),
      };
  }
}

function memberOf(request: OperationRequest | BadRequest): string | null {
  if ('problem' in request || request.operation === 'restart') return null;
  return request.operation === 'switchover' ? request.to : request.member;
}

function whyNot(request: OperationRequest | BadRequest, input: OperationsInput): string | null {
  const { view, members, voters, pods, isPaused, isValid } = input;
  if ('problem' in request) return request.problem;
  // It stands in the pods' template and comes when the operator is let to its work again.
  if (request.operation === 'restart') return null;
  const again = 'then ask again with another ID';
  if (!isValid)
    return `The stored spec is not valid, and nothing is done until it is: see the condition Stalled, ${again}.`;
  if (isPaused)
    return `The cluster is paused: set spec.paused to false (kubectl radondb resume), ${again}.`;
  const member = memberOf(request);
  if (member !== null && !members.includes(member))
    return `${member} is no member of this cluster: it must be one of ${members.join(', ')}.`;
  if (request.operation === 'restart-member') {
    const pod = pods.find(({ name }) => name === member);
    return pod === undefined || pod.isTerminating
      ? `${member} has no pod now that could be restarted: it starts anew anyway.`
      : null;
  }
  if (request.operation === 'rebuild') return whyNoRebuild(request.member, input);
  if (request.operation === 'recover') return whyNoRecovery(request.member, input);
  if (member !== null && !voters.includes(member))
    return `${member} is a reader and never primary: it must be one of ${voters.join(', ')}.`;
  const { log, open } = view;
  if (!open || log === null || log.primary === null)
    return `No primary is open that could hand over: see the condition Available, wait, ${again}.`;
  if (log.primary === member) return `${member} is the primary already.`;
  if (voters.length === 1) return 'There is no other member to hand over to.';
  return null;
}
