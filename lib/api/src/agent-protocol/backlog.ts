import { Type } from 'typebox';
import { amount, count, type Infer } from './parts.ts';

/** The transactions that a replica has received and not yet applied. */
export const backlogSchema = Type.Object({
  transactions: count,
  /** The estimated time to apply them. */
  catchUpMs: amount,
  /** A better estimate while long statements or large transactions are known to be among them. */
  drainMs: Type.Optional(amount),
  /** How long transactions have been waiting without any of them being committed. */
  stalledMs: amount,
  /** The applier spends much of its time on DDL, so `applyRate` is not its capacity for writes. */
  replaysDdl: Type.Optional(Type.Boolean()),
  /** Transactions per second, over about the last second. */
  applyRate: amount,
  receiveRate: amount,
});
export type Backlog = Infer<typeof backlogSchema>;

/** How long the member would need before it could be promoted. */
export function drainTimeMs({ drainMs, catchUpMs }: Backlog): number {
  return drainMs ?? catchUpMs;
}
