import { Type } from 'typebox';
import { amount, count } from './parts.ts';

/** The transactions that a replica has received and not yet applied. */
export interface Backlog {
  readonly transactions: number;
  /** The estimated time to apply them. */
  readonly catchUpMs: number;
  /** How long transactions have been waiting without any of them being committed. */
  readonly stalledMs: number;
  /** Transactions per second, over about the last second. */
  readonly applyRate: number;
  readonly receiveRate: number;
}

export const backlogSchema = Type.Object({
  transactions: count,
  catchUpMs: amount,
  stalledMs: amount,
  applyRate: amount,
  receiveRate: amount,
});
