/**
 * Opens a cluster whose primary is lost while the replicas' appliers are stopped. Every stopped
 * voter is allowed to ignore row conflicts; only the one that the agents elect does so.
 */

import { MemberError } from '@radondb/agent-client';
import type { MemberReport, OperationStatus } from '@radondb/api';
import { describeMembers } from '@radondb/api/status';
import { commonRefusal, RETRY_HINT, suspended } from './checks.ts';
import type { CallContext, Operation, OperationsInput, RequestOf } from './operation.ts';
import { ended, withMessage } from './record.ts';

const ANSWER_MS = 5_000;
/** The operation fails if no election has used the request within this time. */
const ELECTED_WITHIN_MS = 300_000;

type Request = RequestOf<'force-apply'>;

export const forceApply: Operation<Request> = {
  action: 'ForceApply',
  // A recovery from a stopped replica needs it in order to finish.
  conflictsWith: () => false,
  validate: (_request, input) => commonRefusal(null, input) ?? refusal(input),
  start: () => ({ message: 'Waiting for a replica with every acknowledged write to be elected.' }),
  poll,
  call: { changesPrimary: true, recipient, send },
};

function voterReports({ view, voters }: OperationsInput): readonly MemberReport[] {
  return voters.flatMap((name) => view.members.get(name) ?? []);
}

function refusal(input: OperationsInput): string | null {
  const { view } = input;
  if (view.log?.phase === 'open')
    return `Cannot force the relay log: ${view.log.primary} is the primary. While it is available, stopped replicas are rebuilt from it automatically.`;
  return voterReports(input).some(({ applierStopped }) => applierStopped !== undefined)
    ? null
    : 'Cannot force the relay log: no voter reports a stopped applier. See the condition Available.';
}

function recipient(
  { id }: OperationStatus,
  _isNew: boolean,
  input: OperationsInput,
): string | null {
  if (input.isPaused || !input.isValid || input.view.log?.phase === 'open') return null;
  const waiting = voterReports(input).find(
    (report) => report.applierStopped !== undefined && report.forceApply?.id !== id,
  );
  return waiting?.member ?? null;
}

async function send(
  record: OperationStatus,
  _request: Request,
  { members, target, signal, now }: CallContext,
): Promise<OperationStatus> {
  if (target === null) return record;
  try {
    await members.forceApply(target, { id: record.id }, { signal, timeoutMs: ANSWER_MS });
    return record.acceptedAt === undefined ? { ...record, acceptedAt: now() } : record;
  } catch (error) {
    signal.throwIfAborted();
    const isRefused = error instanceof MemberError && error.code === 'REFUSED';
    if (!isRefused || record.acceptedAt !== undefined) return record;
    return ended(record, 'Refused', `Cannot force the relay log: ${error.message}.`, {
      now: now(),
    });
  }
}

function poll(
  record: OperationStatus,
  request: Request | null,
  input: OperationsInput,
): OperationStatus {
  const { view, voters, nowMs } = input;
  const inState = (state: string): MemberReport | undefined =>
    voterReports(input).find(({ forceApply: it }) => it?.id === record.id && it.state === state);
  const [applied, applying, failed] = ['applied', 'applying', 'failed'].map(inState);
  if (view.open) {
    const how =
      applied === undefined
        ? 'No member reports that it had to ignore a conflict.'
        : `${applied.member}: ${applied.forceApply?.detail}.`;
    return ended(record, 'Done', `${view.log?.primary} is the primary. ${how}`, input);
  }
  if (failed !== undefined)
    return ended(record, 'Failed', `${failed.member}: ${failed.forceApply?.detail}.`, input);
  const active = applying ?? applied;
  if (active !== undefined)
    return withMessage(record, `${active.member}: ${active.forceApply?.detail}.`);
  if (request === null) return ended(record, 'Failed', 'The request was withdrawn.', input);
  if (nowMs - Date.parse(record.startedAt) > ELECTED_WITHIN_MS)
    return ended(
      record,
      'Failed',
      `No replica was elected: ${describeMembers(view, voters)}. See the condition Available, ${RETRY_HINT}.`,
      input,
    );
  return suspended(record, input) ?? record;
}
