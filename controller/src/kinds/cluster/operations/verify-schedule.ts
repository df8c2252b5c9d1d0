/** Turns `spec.verify` into requests for the operation `verify`. Pure. */
import {
  isWithin,
  type OperationRequest,
  type OperationStatus,
  parseDurationMs,
  windowAt,
} from '@radondb/api';
import { DEFAULT_VERIFY_LOAD_PERCENT, type MysqlClusterSpec } from '@radondb/api/v1';
import type { OperationsInput } from './operation.ts';

/** The ID of an annotation cannot contain a slash. */
const PREFIX = 'schedule/';
/** A comparison that could not start within this time is left out. */
const LATEST_START = '1h';
const FIRST_AFTER_MS = 2 * 86_400_000;

export function isScheduled({ operation, id }: Pick<OperationStatus, 'operation' | 'id'>): boolean {
  return operation === 'verify' && id.startsWith(PREFIX);
}

/** The scheduled comparison that is running or due. One that a user requests takes its place. */
export function scheduledVerify(
  input: OperationsInput,
  records: readonly OperationStatus[],
): readonly OperationRequest[] {
  const { verify = input.verifiesWeekly ? {} : undefined } = specOf(input);
  if (verify === undefined || verify.enabled === false || !input.isValid) return [];
  const request = {
    operation: 'verify',
    loadPercent: verify.loadPercent ?? DEFAULT_VERIFY_LOAD_PERCENT,
  } as const;
  const running = records.filter((it) => it.operation === 'verify' && it.state === 'Running');
  if (running.length > 0)
    return running.every(isScheduled) ? running.map(({ id }) => ({ ...request, id })) : [];
  const { schedule = weeklySchedule(input) } = verify;
  if (schedule === null) return [];
  const window = windowAt({ ...verify, schedule, duration: LATEST_START }, input.nowMs);
  if (window === null || !isWithin(window, input.nowMs)) return [];
  const id = `${PREFIX}${new Date(window.startMs).toISOString().replace('.000Z', 'Z')}`;
  const canStart = !input.isPaused && input.view.open && input.view.ready.length > 1;
  // While it is requested, its record is remembered, so it does not run twice.
  return canStart || records.some((it) => it.id === id) ? [{ ...request, id }] : [];
}

const specOf = ({ cluster }: OperationsInput) => (cluster['spec'] ?? {}) as MysqlClusterSpec;

/**
 * The weekday and minute of the cluster's creation spread a fleet over the week. Null for a young
 * cluster, and for one whose only replicas are delayed readers.
 */
function weeklySchedule(input: OperationsInput): string | null {
  const created = new Date(input.cluster.metadata.creationTimestamp ?? input.nowMs);
  if (input.nowMs - created.getTime() < FIRST_AFTER_MS) return null;
  if (input.voters.length < 2 && parseDurationMs(specOf(input).readers?.delay ?? '0s') > 0)
    return null;
  return `${created.getUTCMinutes()} 3 * * ${created.getUTCDay()}`;
}
