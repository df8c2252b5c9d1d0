/** Builds the `metav1.Status` of a rejected admission request. */
import type { FieldProblem } from '@radondb/api';

/** Identifies the reviewed object in a response. */
export interface ObjectAddress {
  readonly group: string;
  readonly kind: string;
  /** Empty if the API server has not generated it yet (`generateName`). */
  readonly name: string;
}

export interface StatusDetails extends ObjectAddress {
  /** kubectl prints `* field: message` for each. */
  readonly causes: readonly FieldProblem[];
}

export interface Status {
  readonly status: 'Failure';
  readonly message: string;
  readonly reason: 'Invalid' | 'BadRequest' | 'InternalError';
  readonly code: 400 | 422 | 500;
  readonly details?: StatusDetails;
}

/** Keeps the response readable, and below kube-apiserver's limit of a few MiB. */
export const MAXIMUM_CAUSES = 100;
const MAXIMUM_MESSAGE_CHARACTERS = 1_000;

/** 422 with all problems, in the format of kube-apiserver's own validation errors. */
export function invalidStatus(address: ObjectAddress, problems: readonly FieldProblem[]): Status {
  const shown = problems.slice(0, MAXIMUM_CAUSES).map(causeOf);
  const causes =
    problems.length > shown.length ? [...shown, restOf(problems.length - shown.length)] : shown;
  const reasons = causes.map(({ field, message }) => `${field}: ${message}`);
  const list = reasons.length === 1 ? reasons.join() : `[${reasons.join(', ')}]`;
  return {
    status: 'Failure',
    message: `${describe(address)} is invalid: ${list}`,
    reason: 'Invalid',
    code: 422,
    details: { name: address.name, group: address.group, kind: address.kind, causes },
  };
}

/** 400: the request is not one that this webhook can answer. */
export function badRequestStatus(message: string): Status {
  return { status: 'Failure', message, reason: 'BadRequest', code: 400 };
}

/** 500: a bug in the webhook. The object is rejected, because it was not validated. */
export function internalErrorStatus(): Status {
  const message =
    'the object was rejected because of an internal error in the webhook; see the webhook log';
  return { status: 'Failure', message, reason: 'InternalError', code: 500 };
}

/** As in `MysqlCluster.radondb.com "demo"`. */
function describe({ kind, group, name }: ObjectAddress): string {
  return `${group === '' ? kind : `${kind}.${group}`} ${JSON.stringify(name)}`;
}

function causeOf({ field, reason, message }: FieldProblem): FieldProblem {
  // Kubernetes writes an empty path as `<nil>`; a cause without a field would read ": must be …".
  return { field: clip(field === '' ? 'object' : field), reason, message: clip(message) };
}

function restOf(count: number): FieldProblem {
  const message = `and ${count} more: fix these first`;
  return { field: 'object', reason: 'FieldValueInvalid', message };
}

export function clip(text: string, length = MAXIMUM_MESSAGE_CHARACTERS): string {
  return text.length <= length ? text : `${text.slice(0, length - 1)}…`;
}
