/** Updates an entry of `status.operations`, and builds its events. Pure. */
import type { OperationStatus } from '@radondb/api';
import { EVENT_REASONS, type PlannedEvent } from '../actions.ts';

export function withMessage(record: OperationStatus, message: string): OperationStatus {
  return record.message === message ? record : { ...record, message };
}

export function ended(
  { checkpoint: _obsolete, ...record }: OperationStatus,
  state: 'Done' | 'Refused' | 'Failed',
  message: string,
  { now }: { readonly now: string },
): OperationStatus {
  return { ...record, state, message, finishedAt: now };
}

/** The event for an operation that has ended, or null while it is running. */
export function eventOf(record: OperationStatus, action: string): PlannedEvent | null {
  const { operation, id, state, message } = record;
  const note = `${operation} ${id}: ${message}`;
  switch (state) {
    case 'Running':
      return null;
    case 'Done':
      return { type: 'Normal', reason: EVENT_REASONS.operationDone, action, note };
    case 'Refused':
      return { type: 'Warning', reason: EVENT_REASONS.operationRefused, action, note };
    case 'Failed':
      return { type: 'Warning', reason: EVENT_REASONS.operationFailed, action, note };
  }
}

/** The warning for a recovery that `ha.quorumLossPolicy` has started. */
export function warningOf({ message }: OperationStatus): PlannedEvent {
  return {
    type: 'Warning',
    reason: EVENT_REASONS.majorityGivenUp,
    action: 'Recover',
    note: message,
  };
}
