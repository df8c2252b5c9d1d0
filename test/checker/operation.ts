/** What a client did and saw. A history is the list of these, in the order of their invocation. */
import type { Outcome } from '@radondb/mysql/checker';

/** Amounts are whole units; accounts are numbered from 0. */
export interface Transfer {
  /** Unique in the run: the ledger row that the transaction writes with the two balances. */
  readonly key: number;
  readonly from: number;
  readonly to: number;
  readonly amount: number;
}

export interface CounterValue {
  readonly counter: number;
  readonly value: number;
}

/** Items in the order in which they were appended. */
export interface ListContent {
  readonly list: number;
  readonly items: readonly number[];
}

export interface RegisterValue {
  readonly register: number;
  readonly value: number;
}

/** Sets a register to a value that nobody else writes, if it still has the one that the client read before. */
export interface Swap extends RegisterValue {
  readonly old: number;
}

/** Reads carry what was seen; null when the read did not end well. */
export type Action =
  | { readonly kind: 'insert'; readonly key: number }
  | { readonly kind: 'increment'; readonly counter: number }
  | { readonly kind: 'read-counters'; readonly values: readonly CounterValue[] | null }
  | { readonly kind: 'append'; readonly list: number; readonly key: number }
  | { readonly kind: 'read-list'; readonly list: number; readonly items: readonly number[] | null }
  | { readonly kind: 'read-register'; readonly register: number; readonly value: number | null }
  | ({ readonly kind: 'compare-and-set' } & Swap)
  | { readonly kind: 'transfer'; readonly transfer: Transfer }
  | { readonly kind: 'read-balances'; readonly balances: readonly number[] | null };

export type { Outcome };

export interface Operation {
  /** The client; each does one thing at a time. */
  readonly process: number;
  readonly op: Action;
  /** Nanoseconds of a clock that never goes back, the same for every process of the run. */
  readonly invokedAtNs: number;
  /** Null when no answer ever came. */
  readonly completedAtNs: number | null;
  readonly outcome: Outcome;
  readonly error?: string;
  /** `server_uuid` of the server that answered. */
  readonly server?: string;
  /** Of the transaction, where the server told it (`session_track_gtids`). */
  readonly gtid?: string;
}
