/**
 * What has come of an operation that was taken up. A switchover's answer may have been lost, with the controller or on the way: then the
 * members' log tells, and it is never ordered a second time. Pure.
 */
import type { FailoverRecord, OperationRequest, OperationStatus } from '@radondb/api';
import type { OperationsInput } from './plan.ts';
import { settleRebuild } from './rebuild.ts';
import { ended, saying } from './record.ts';
import { settleRecovery } from './recover.ts';

/** An agent prepares for so long before it shuts writes, and again for the next epoch to open. Milliseconds. */
export const SWITCHOVER_GRACE_MS = 20_000;
const LONGEST_SWITCHOVER_MS = 600_000;

/** @param request what the annotation asks for now */
export function settle(
  record: OperationStatus,
  request: OperationRequest | null,
  input: OperationsInput,
): OperationStatus {
  switch (record.operation) {
    case 'switchover':
      return settleSwitchover(record, request, input);
    case 'restart':
      return settleRestart(record, request, input);
    case 'restart-member':
      return settleMember(record, request, input);
    case 'rebuild':
      return settleRebuild(record, request, input);
    case 'recover':
      return settleRecovery(record, input);
    default:
      return ended(record, 'Failed', 'This version does not know the operation.', input);
  }
}

function settleSwitchover(
  record: OperationStatus,
  request: OperationRequest | null,
  input: OperationsInput,
): OperationStatus {
  const { view, nowMs } = input;
  const { log, open } = view;
  const epoch = record.epoch ?? 0;
  if (open && log !== null && log.primary !== null && log.epoch > epoch) {
    const change = changeAfter(input, epoch);
    if (log.primary === record.from)
      return ended(record, 'Failed', `${record.from} is primary again: ${retry}`, input);
    if (change !== null && change.kind !== 'switchover') {
      const message = `${record.from} failed before it handed over, and ${log.primary} took over: ${change.cause}`;
      return ended({ ...record, to: log.primary, epoch: log.epoch }, 'Failed', message, input);
    }
    const shutMs = change?.openedAtMs == null ? null : change.openedAtMs - change.noticedAtMs;
    return switchedOver(record, { to: log.primary, epoch: log.epoch, shutMs }, input.now);
  }
  const known = request?.operation === 'switchover' && request.id === record.id ? request : null;
  const untilMs =
    Date.parse(record.startedAt) +
    (known?.timeoutMs ?? LONGEST_SWITCHOVER_MS) +
    SWITCHOVER_GRACE_MS;
  if (nowMs < untilMs) return record;
  const message = open
    ? `${record.from} has not handed over in time and is primary still: ${retry}`
    : 'No primary has opened since: see the condition Available.';
  return ended(record, 'Failed', message, input);
}

const retry = 'see its log (kubectl radondb logs), then ask again with another ID.';

/** The change of primary that followed the epoch. */
function changeAfter({ view }: OperationsInput, epoch: number): FailoverRecord | null {
  const all = [...view.members.values()].flatMap((report) => report?.failovers ?? []);
  return all.find((it) => it.epoch === epoch + 1 && it.openedAtMs !== null) ?? null;
}

export function switchedOver(
  record: OperationStatus,
  done: { readonly to: string; readonly epoch: number; readonly shutMs: number | null },
  now: string,
): OperationStatus {
  const { to, epoch, shutMs } = done;
  const ms = shutMs === null ? null : Math.max(0, Math.round(shutMs));
  const shut = ms === null ? '' : `, writes were shut for ${ms} ms`;
  return {
    ...{ ...record, state: 'Done', to, epoch, finishedAt: now },
    message: `${record.from} → ${to}, epoch ${epoch}${shut}`,
    ...(ms === null ? {} : { writesShutMs: ms }),
  };
}

function settleRestart(
  record: OperationStatus,
  request: OperationRequest | null,
  input: OperationsInput,
): OperationStatus {
  const { rollout, isPaused, isValid } = input;
  if (request?.id !== record.id)
    return ended(
      record,
      'Failed',
      'Another request has taken its place, or it was withdrawn.',
      input,
    );
  if (!isValid) return saying(record, 'Waits: the stored spec is not valid (condition Stalled).');
  if (isPaused) return saying(record, 'Waits: spec.paused is true (kubectl radondb resume).');
  if (rollout?.kind === 'done')
    return ended(record, 'Done', 'All members have been restarted.', input);
  return saying(record, `Members restart in turn. ${progressOf(input)}`.trim());
}

function settleMember(
  record: OperationStatus,
  request: OperationRequest | null,
  input: OperationsInput,
): OperationStatus {
  const { pods, view, isPaused, isValid } = input;
  const member = record.member ?? '';
  const pod = pods.find(({ name }) => name === member);
  if (pod === undefined || pod.uid !== record.podUid) {
    return view.ready.includes(member)
      ? ended(record, 'Done', `${member} has been restarted.`, input)
      : saying(record, `${member} is on its way back.`);
  }
  if (pod.isTerminating) return saying(record, `${member} stops.`);
  if (request?.id !== record.id)
    return ended(record, 'Refused', 'It was withdrawn before it began.', input);
  if (!isValid) return saying(record, 'Waits: the stored spec is not valid (condition Stalled).');
  if (isPaused) return saying(record, 'Waits: spec.paused is true (kubectl radondb resume).');
  return saying(record, progressOf(input) || `${member} restarts.`);
}

function progressOf({ rollout }: OperationsInput): string {
  switch (rollout?.kind) {
    case 'wait':
      return `The next restart waits: ${rollout.why}.`;
    case 'delete':
      return `Now: ${rollout.pod.name}.`;
    case 'switchover':
      return `${rollout.from} hands over first.`;
    case 'done':
    case undefined:
      return '';
  }
}
