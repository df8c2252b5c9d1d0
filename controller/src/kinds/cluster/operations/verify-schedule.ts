/** Turns `spec.verify` into requests for the operation `verify`. Pure. */
import { isWithin, type OperationRequest, type OperationStatus, windowAt } from '@radondb/api';
import { DEFAULT_VERIFY_LOAD_PERCENT, type Verify } from '@radondb/api/v1';
import type { OperationsInput } from './operation.ts';

/** The ID of an annotation cannot contain a slash. */
const PREFIX = 'schedule/';
/** A comparison that could not start within this time is left out. */
const LATEST_START = '1h';

export function isScheduled({ operation, id }: Pick<OperationStatus, 'operation' | 'id'>): boolean {
  return operation === 'verify' && id.startsWith(PREFIX);
}

/** The scheduled comparison that is running or due. One that a user requests takes its place. */
export function scheduledVerify(
  input: OperationsInput,
  records: readonly OperationStatus[],
): readonly OperationRequest[] {
  const { verify } = (input.cluster['spec'] ?? {}) as { verify?: Verify };
  if (verify === undefined || !input.isValid) return [];
  const request = {
    operation: 'verify',
    loadPercent: verify.loadPercent ?? DEFAULT_VERIFY_LOAD_PERCENT,
  } as const;
  const running = records.filter((it) => it.operation === 'verify' && it.state === 'Running');
  if (running.length > 0)
    return running.every(isScheduled) ? running.map(({ id }) => ({ ...request, id })) : [];
  const window = windowAt({ ...verify, duration: LATEST_START }, input.nowMs);
  if (window === null || !isWithin(window, input.nowMs)) return [];
  const id = `${PREFIX}${new Date(window.startMs).toISOString().replace('.000Z', 'Z')}`;
  const canStart = !input.isPaused && input.view.open && input.view.ready.length > 1;
  // While it is requested, its record is remembered, so it does not run twice.
  return canStart || records.some((it) => it.id === id) ? [{ ...request, id }] : [];
}
