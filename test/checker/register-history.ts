import { InvalidHistoryError } from '@radondb/mysql/checker';
import type { Action, Operation } from './operation.ts';

/** What every register holds until somebody sets it; no client writes it. */
export const INITIAL_VALUE = -1;

export type RegisterWrite = Operation & {
  readonly op: Extract<Action, { kind: 'compare-and-set' }>;
};
export type RegisterRead = Operation & { readonly op: Extract<Action, { kind: 'read-register' }> };

/** By the value that they write. */
export type Writes = ReadonlyMap<number, RegisterWrite>;

export interface RegisterHistory {
  readonly register: number;
  readonly writes: Writes;
  /** By their beginnings. */
  readonly inOrder: readonly (RegisterWrite | RegisterRead)[];
}

/**
 * Sorts a history by register.
 *
 * @throws InvalidHistoryError when a value was written twice
 */
export function collectRegisters(operations: Iterable<Operation>): Map<number, RegisterHistory> {
  const drafts = new Map<number, Draft>();
  for (const operation of operations) {
    if (!isOfRegister(operation)) continue;
    const { register } = operation.op;
    const draft: Draft = drafts.get(register) ?? { register, writes: new Map(), inOrder: [] };
    drafts.set(register, draft);
    draft.inOrder.push(operation);
    if (!isWrite(operation)) continue;
    const { value } = operation.op;
    if (draft.writes.has(value)) throw new InvalidHistoryError(`value ${value} was written twice`);
    draft.writes.set(value, operation);
  }
  for (const { inOrder } of drafts.values()) inOrder.sort((a, b) => a.invokedAtNs - b.invokedAtNs);
  return drafts;
}

interface Draft extends RegisterHistory {
  readonly writes: Map<number, RegisterWrite>;
  readonly inOrder: (RegisterWrite | RegisterRead)[];
}

/** The operations that led to this value, the first one first. */
export function chainTo(end: number, writes: Writes): readonly RegisterWrite[] {
  const backwards = new Set<RegisterWrite>();
  let write = writes.get(end);
  // A damaged history may go round in a circle.
  while (write !== undefined && !backwards.has(write)) {
    backwards.add(write);
    write = writes.get(write.op.old);
  }
  return [...backwards].toReversed();
}

export function isWrite(operation: RegisterWrite | RegisterRead): operation is RegisterWrite {
  return operation.op.kind === 'compare-and-set';
}

function isOfRegister(operation: Operation): operation is RegisterWrite | RegisterRead {
  const { kind } = operation.op;
  return kind === 'compare-and-set' || kind === 'read-register';
}
