/**
 * Compares the rows of the other members with those of the primary, or those of a standby's lead
 * with the active site. Whoever is the primary or lead is asked until its report names the ID, so
 * after a change of primary the comparison continues, from the checkpoint in its record.
 */
import type { MemberReport, OperationStatus } from '@radondb/api';
import { siteLabel, VERIFY_LEASE_MS, type VerifyRun } from '@radondb/api/agent-protocol';
import { describeDifferences, describeGaps, gapsOf, withRun } from '../verify/results.ts';
import { commonRefusal, RETRY_HINT, suspended } from './checks.ts';
import type { CallContext, Operation, OperationsInput, RequestOf } from './operation.ts';
import { ended, withMessage } from './record.ts';

type Request = RequestOf<'verify'>;

const ANSWER_MS = 5_000;
const RENEW_AFTER_MS = VERIFY_LEASE_MS / 5;

export const verify: Operation<Request> = {
  action: 'Verify',
  conflictsWith: () => false,
  validate: (request, input) => commonRefusal(null, input) ?? refusal(request, input),
  start: (request, input) => ({
    message: `Comparing ${request.site ? 'this site' : 'the members'} with ${referenceOf(request, input)}.`,
  }),
  poll,
  call: { changesPrimary: false, recipient, send },
};

/** The primary, or the lead of a standby. */
function sourceOf({ view }: OperationsInput) {
  return (view.open && view.members.get(view.log?.primary ?? '')) || null;
}

function referenceOf({ site }: Request, { view }: OperationsInput): string {
  return site ? siteLabel(view.site?.active ?? '') : (view.log?.primary ?? '');
}

function refusal(request: Request, input: OperationsInput): string | null {
  const source = sourceOf(input);
  if (source === null)
    return `Cannot compare the members: the cluster has no available primary. See the condition Available, wait, ${RETRY_HINT}.`;
  if (!request.site && input.members.length === 1) return `${source.member} is the only member.`;
  return request.site ? siteRefusal(source) : null;
}

function siteRefusal({ site, link }: MemberReport): string | null {
  if (site?.role !== 'standby' || site.migrates === true)
    return 'Only a standby can be compared with the active site: request it at the standby.';
  if (site.lead === null || link?.problem !== null)
    return `Cannot compare the sites: this site does not replicate from ${site.active}. See the conditions SiteLinked and SiteBlocked, ${RETRY_HINT}.`;
  return null;
}

function recipient({ id }: OperationStatus, _isNew: boolean, input: OperationsInput) {
  const source = sourceOf(input);
  if (source?.verify === undefined || input.isPaused || !input.isValid) return null;
  const { running } = source.verify;
  return running?.id === id && running.requestedAgoMs < RENEW_AFTER_MS ? null : source.member;
}

async function send(
  record: OperationStatus,
  { id, loadPercent, site }: Request,
  { members, target, signal }: CallContext,
): Promise<OperationStatus> {
  if (target === null) return record;
  const { checkpoint } = record;
  const request = { id, loadPercent, ...(site && { site }), ...(checkpoint && { checkpoint }) };
  // The next reconcile repeats a call that has failed.
  await members
    .verify(target, request, { signal, timeoutMs: ANSWER_MS })
    .catch(() => signal.throwIfAborted());
  return record;
}

function poll(record: OperationStatus, request: Request | null, input: OperationsInput) {
  for (const [member, report] of input.view.members) {
    const run = report?.verify?.finished.find(({ id }) => id === record.id);
    if (run !== undefined) return result(record, run, run.activeSite ?? member, input);
  }
  const waiting = suspended(record, input);
  if (waiting !== null) return waiting;
  if (request === null)
    return ended(record, 'Failed', 'The request was replaced or withdrawn.', input);
  const source = sourceOf(input);
  if (source === null) return withMessage(record, 'Waiting for a primary.');
  if (request.site && source.site?.role !== 'standby')
    return ended(record, 'Failed', 'This site has become the active one.', input);
  const running = source.verify?.running;
  if (running?.id !== record.id || running.member === '') return record;
  const { checkpoint } = running;
  const saved = checkpoint && checkpoint !== record.checkpoint ? { ...record, checkpoint } : record;
  // Each new message is a write of the status.
  const percent = Math.floor(running.percent / 5) * 5;
  const progress = `Comparing ${running.member} with ${referenceOf(request, input)}: ${percent} %`;
  if (record.message.startsWith(progress)) return saved;
  const minutes = Math.round((running.secondsLeft ?? 0) / 60);
  return withMessage(
    saved,
    minutes < 2 ? `${progress}.` : `${progress}, about ${minutes} minutes left.`,
  );
}

function result(record: OperationStatus, run: VerifyRun, source: string, input: OperationsInput) {
  const { differences } = withRun(undefined, run, source);
  const notCompared = gapsOf(run);
  const { name, namespace } = input.cluster.metadata;
  const place = { name, namespace, primary: input.view.log?.primary };
  const problems = [
    ...(notCompared.length > 0 ? [describeGaps(notCompared)] : []),
    ...(differences.length > 0 ? [describeDifferences(differences, place)] : []),
  ];
  if (problems.length > 0) return ended(record, 'Failed', problems.join(' '), input);
  const comparison = run.members[0]?.comparison;
  if (comparison === undefined)
    return ended(record, 'Refused', 'Delayed readers cannot be compared.', input);
  const members = run.members.map(({ member }) => member).join(', ');
  const size = `tables: ${comparison.tables}, rows: ${comparison.rows}`;
  return ended(record, 'Done', `No difference between ${source} and ${members} (${size}).`, input);
}
