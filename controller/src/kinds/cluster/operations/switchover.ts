/**
 * A planned change of primary. It is ordered once and never repeated: if the agent's answer is
 * lost, the members' log shows the outcome.
 */

import { MemberError } from '@radondb/agent-client';
import type { FailoverRecord, OperationStatus } from '@radondb/api';
import { LONG_TRANSACTION_SECONDS } from '@radondb/api/agent-protocol';
import { loginsRefused, refusesLogins } from '@radondb/api/status';
import { storedStatus } from '../facts/stored-status.ts';
import { coldTargets, describeWarming } from '../rollout/warm-target.ts';
import { whyNoneMatches } from '../verify/differing.ts';
import { commonRefusal, mayChangePrimary, RETRY_HINT } from './checks.ts';
import type { CallContext, Operation, OperationsInput, RequestOf } from './operation.ts';
import { ended, withMessage } from './record.ts';

type Request = RequestOf<'switchover'>;

/** Added to the timeout, for the preparation before writes pause and for opening the next epoch. */
const SWITCHOVER_GRACE_MS = 20_000;
const LONGEST_SWITCHOVER_MS = 600_000;

export const switchover: Operation<Request> = {
  action: 'Switchover',
  conflictsWith: mayChangePrimary,
  validate: ({ to }, input) => commonRefusal(to, input) ?? refusal(to, input),
  start,
  poll,
  call: {
    changesPrimary: true,
    recipient,
    send,
  },
};

function start({ to, timeoutMs }: Request, input: OperationsInput): ReturnType<Operation['start']> {
  const { log } = input.view;
  const began = { from: log?.primary ?? '', epoch: log?.epoch ?? 0 };
  const waitsUntil = new Date(input.nowMs + timeoutMs).toISOString();
  // The primary refuses a long statement or its replay, and a script may rely on that answer.
  const isRecent = input.ddl?.isReplay === false && input.ddl.seconds <= LONG_TRANSACTION_SECONDS;
  const waiting = whyWaiting(to, waitsUntil, isRecent ? input : { ...input, ddl: null });
  return waiting === null
    ? { ...began, message: `Switching over from ${began.from}.` }
    : { ...began, message: waiting, waitsUntil };
}

/** Null if the target is warm and no DDL is running, or if the wait is over. */
function whyWaiting(to: string | null, until: string, input: OperationsInput): string | null {
  const cold = coldTargets(input.view, { to, election: storedStatus(input).placement });
  const why = input.ddl?.why ?? (cold.length > 0 ? describeWarming(input.view, cold) : null);
  if (why === null || input.nowMs >= Date.parse(until)) return null;
  return `Waiting until ${until} at the latest: ${why}.`;
}

/** The primary is called once: by the reconcile that starts the operation or ends its wait. */
function recipient(record: OperationStatus, isNew: boolean, input: OperationsInput): string | null {
  const hasWaited = storedStatus(input).operations?.some(
    (it) => it.operation === record.operation && it.id === record.id && it.waitsUntil !== undefined,
  );
  return record.waitsUntil === undefined && (isNew || hasWaited) ? (record.from ?? '') : null;
}

/** Polls a switchover that has not been sent yet, because it waits for DDL or a warm target. */
function pollWait(
  waiting: OperationStatus,
  request: Request | null,
  input: OperationsInput,
): OperationStatus {
  const { waitsUntil = '', ...record } = waiting;
  if (request === null)
    return ended(record, 'Refused', 'The request was withdrawn before it started.', input);
  // One lost report neither refuses the switchover nor ends its wait.
  const { view, voters, nowMs } = input;
  const isSilent = (name: string): boolean => !view.members.get(name);
  const targets = voters.filter((it) => it !== record.from && it === (request.to ?? it));
  const hasMoved = view.log !== null && view.log.primary !== record.from;
  const isUnknown = !hasMoved && (isSilent(record.from ?? '') || targets.every(isSilent));
  if (isUnknown && nowMs < Date.parse(waitsUntil)) return waiting;
  const refused =
    view.log?.primary === record.from
      ? switchover.validate(request, input)
      : `${record.from} stopped being the primary while the switchover waited: check the status, ${RETRY_HINT}.`;
  if (refused !== null) return ended(record, 'Refused', refused, input);
  const why = whyWaiting(request.to, waitsUntil, input);
  if (why !== null) return withMessage(waiting, why);
  return { ...record, ...start({ ...request, timeoutMs: 0 }, input), acceptedAt: input.now };
}

function refusal(member: string | null, input: OperationsInput): string | null {
  const { view, voters } = input;
  if (member !== null && !voters.includes(member))
    return `${member} is a reader and cannot become primary: it must be one of ${voters.join(', ')}.`;
  const { log, open } = view;
  if (!open || log === null || log.primary === null)
    return `Cannot switch over: the cluster has no available primary. See the condition Available, wait, ${RETRY_HINT}.`;
  if (log.primary === member) return `${member} is already the primary.`;
  if (voters.length === 1) return 'There is no other member to switch over to.';
  const targets = member === null ? voters.filter((name) => name !== log.primary) : [member];
  const nonPromotable = storedStatus(input).placement?.nonPromotable ?? [];
  if (targets.every((name) => nonPromotable.includes(name)))
    return `Cannot switch over: spec.primary.nonPromotable selects ${targets.join(', ')}.`;
  if (targets.every((name) => refusesLogins(view, name)))
    return `Cannot switch over: ${loginsRefused(view, targets)?.message}`;
  const differs = member === null ? whyNoneMatches(input, log.primary, view.readyVoters) : null;
  return differs && `Cannot choose a member: ${differs}.`;
}

async function send(
  record: OperationStatus,
  { to, timeoutMs }: Request,
  { members, target, signal, now }: CallContext,
): Promise<OperationStatus> {
  const refused = (message: string) => ended(record, 'Refused', message, { now: now() });
  if (target === null) return refused(`${record.from} cannot be reached: its pod has no address.`);
  try {
    const options = { signal, timeoutMs: timeoutMs + SWITCHOVER_GRACE_MS };
    const answer = await members.switchover(target, { to, timeoutMs }, options);
    return switchedOver(
      { ...record, from: answer.from },
      { ...answer, shutMs: answer.writesShutMs },
      now(),
    );
  } catch (error) {
    signal.throwIfAborted();
    if (!(error instanceof MemberError)) return record;
    const refusalCodes = ['REFUSED', 'NOT_PRIMARY', 'NOT_LEADER', 'FORBIDDEN', 'NOT_FOUND'];
    return refusalCodes.includes(error.code) ? refused(error.message) : record;
  }
}

function poll(
  record: OperationStatus,
  request: Request | null,
  input: OperationsInput,
): OperationStatus {
  if (record.waitsUntil !== undefined) return pollWait(record, request, input);
  const { view, nowMs } = input;
  const { log, open } = view;
  const epoch = record.epoch ?? 0;
  if (open && log !== null && log.primary !== null && log.epoch > epoch) {
    const change = changeAfter(input, epoch);
    if (log.primary === record.from)
      return ended(record, 'Failed', `${record.from} is primary again: ${retry}`, input);
    if (change !== null && change.kind !== 'switchover') {
      const message = `${record.from} failed before the switchover, and ${log.primary} took over: ${change.cause}`;
      return ended({ ...record, to: log.primary, epoch: log.epoch }, 'Failed', message, input);
    }
    const shutMs = change?.openedAtMs == null ? null : change.openedAtMs - change.noticedAtMs;
    return switchedOver(record, { to: log.primary, epoch: log.epoch, shutMs }, input.now);
  }
  const untilMs =
    Date.parse(record.acceptedAt ?? record.startedAt) +
    (request?.timeoutMs ?? LONGEST_SWITCHOVER_MS) +
    SWITCHOVER_GRACE_MS;
  if (nowMs < untilMs) return record;
  const message = open
    ? `The switchover timed out and ${record.from} is still the primary: ${retry}`
    : 'No primary has become available since: see the condition Available.';
  return ended(record, 'Failed', message, input);
}

const retry = 'see its log (kubectl radondb logs), then retry with another ID.';

/** The change of primary that followed the epoch. */
function changeAfter({ view }: OperationsInput, epoch: number): FailoverRecord | null {
  const all = [...view.members.values()].flatMap((report) => report?.failovers ?? []);
  return all.find((it) => it.epoch === epoch + 1 && it.openedAtMs !== null) ?? null;
}

function switchedOver(
  record: OperationStatus,
  done: { readonly to: string; readonly epoch: number; readonly shutMs: number | null },
  now: string,
): OperationStatus {
  const { to, epoch, shutMs } = done;
  const ms = shutMs === null ? null : Math.max(0, Math.round(shutMs));
  const shut = ms === null ? '' : `, writes were paused for ${ms} ms`;
  return {
    ...record,
    state: 'Done',
    to,
    epoch,
    finishedAt: now,
    message: `${record.from} → ${to}, epoch ${epoch}${shut}`,
    ...(ms === null ? {} : { writesShutMs: ms }),
  };
}
