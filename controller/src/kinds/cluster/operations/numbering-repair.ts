/**
 * Repairs the replicas after ALTER TABLE has numbered the rows of a table differently on each
 * member. Clients have seen the primary's numbers, so those are right. All tables are compared
 * first, and the replicas are then rebuilt one at a time. Pure.
 *
 * Each step has its own ID and runs once, so the repair stops at a step that is refused or fails.
 * The operation `rebuild` checks that enough other voters acknowledge (I13).
 */
import type { MemberReport, OperationRequest, OperationStatus } from '@radondb/api';
import { isNumberingRepair, NUMBERING_REPAIR, type VerifyRun } from '@radondb/api/agent-protocol';
import { DEFAULT_VERIFY_LOAD_PERCENT } from '@radondb/api/v1';
import { storedStatus } from '../facts/stored-status.ts';
import { CLONE_RESERVE_BYTES } from '../storage/fit.ts';
import type { OperationsInput } from './operation.ts';
import { isScheduled } from './verify-schedule.ts';

type Step = Pick<OperationStatus, 'id' | 'member'>;

/** The steps that are running or due. Finished ones stay requested, which keeps their records. */
export function numberingRepair(
  input: OperationsInput,
  records: readonly OperationStatus[],
): readonly OperationRequest[] {
  const { view } = input;
  if (input.repairsNumbering !== true) return [];
  const primary = view.members.get(view.log?.primary ?? '');
  const found = primary?.verify?.numbering;
  // A change of primary starts another epoch, which withdraws every step.
  const ofEpoch = `${NUMBERING_REPAIR}${view.log?.epoch}/`;
  const id = found && `${NUMBERING_REPAIR}${found.epoch}/${found.foundAtMs}`;
  const running = records.filter((it) => it.state === 'Running' && !isScheduled(it));
  const known = records
    .filter((it) => it.id.startsWith(ofEpoch))
    .filter((it) =>
      it.state === 'Running' ? mayContinue(it, running, input) : it.id.startsWith(id ?? ''),
    );
  const mayStart = view.open && input.isValid && !input.isPaused && running.length === 0;
  if (!(mayStart && primary && id?.startsWith(ofEpoch))) return known.map(requestOf);
  const next = known.length === 0 ? { id } : nextRebuild(input, { id, primary, records });
  return [...known, ...(next ? [next] : [])].map(requestOf);
}

function requestOf({ id, member }: Step): OperationRequest {
  return member === undefined
    ? { operation: 'verify', id, loadPercent: DEFAULT_VERIFY_LOAD_PERCENT }
    : { operation: 'rebuild', id, member };
}

/** Another comparison replaces this one. Each attempt to clone without room stops the member. */
function mayContinue(
  step: OperationStatus,
  running: readonly OperationStatus[],
  { view }: OperationsInput,
): boolean {
  if (step.member === undefined)
    return running.every((it) => it.operation !== 'verify' || isNumberingRepair(it.id));
  return !view.members.get(step.member)?.findings.some(({ type }) => type === 'RoomForClone');
}

function nextRebuild(
  input: OperationsInput,
  repair: { id: string; primary: MemberReport; records: readonly OperationStatus[] },
): Step | null {
  const { id, primary, records } = repair;
  const run = primary.verify?.finished.find((it) => it.id === id);
  if (run === undefined || !findsOnly(run, primary.verify?.numbering?.tables ?? [])) return null;
  const { differences = [] } = storedStatus(input).verify ?? {};
  const isRebuilt = (name: string): boolean =>
    records.some(
      ({ operation, member, state, finishedAt = '' }) =>
        operation === 'rebuild' &&
        member === name &&
        state === 'Done' &&
        Date.parse(finishedAt) > run.finishedAtMs,
    );
  // A scheduled comparison can end during a long clone, and find the same differences again.
  const isExplained = ({ member, object, foundAt }: (typeof differences)[number]): boolean => {
    const found = run.members.find((it) => it.member === member)?.comparison?.differences ?? [];
    const isRepeated = !isRebuilt(member) && found.some(({ name }) => name === object);
    return isRepeated || Date.parse(foundAt) === run.finishedAtMs;
  };
  if (!differences.every(isExplained)) return null;
  const step = run.members
    .map(({ member }, index) => ({ id: `${id}/${index}`, member }))
    .find(({ member }) => differences.some((it) => it.member === member) && !isRebuilt(member));
  if (step === undefined || records.some((it) => it.id === step.id)) return null;
  return canClone(input.view.members.get(step.member), primary) ? step : null;
}

/** Whether everything was compared on every member, and only the rows of these tables differ. */
function findsOnly({ members }: VerifyRun, tables: readonly string[]): boolean {
  return members.every(
    ({ comparison }) =>
      comparison?.skippedCount === 0 &&
      comparison.differenceCount === comparison.differences.length &&
      comparison.differences.every((it) => it.problem === 'rows' && tables.includes(it.name)),
  );
}

/** An earlier agent could clone another replica, whose numbers are wrong too. */
function canClone(member: MemberReport | null | undefined, primary: MemberReport): boolean {
  const neededBytes = (primary.volume?.dataBytes ?? Number.POSITIVE_INFINITY) + CLONE_RESERVE_BYTES;
  return (
    member?.capabilities?.includes('numbering-repair-v1') === true &&
    (member.volume?.freeBytes ?? 0) >= neededBytes
  );
}
