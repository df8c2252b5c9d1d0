import { Type } from 'typebox';
import { count, flag, type Infer } from './parts.ts';

/** A switchover is refused at once while a statement or a transaction is older than this. */
export const LONG_TRANSACTION_SECONDS = 10;

/** The oldest DDL statement that a client or the replication applier is executing. */
export const runningDdlSchema = Type.Object({
  connection: count,
  /** For a replay, too, it counts from the start of the statement on the primary. */
  seconds: count,
  isReplay: flag,
});
export type RunningDdl = Infer<typeof runningDdlSchema>;

/** It omits the age, so that a status that contains it does not change every second. */
export function describeDdl(member: string, { connection, isReplay }: RunningDdl): string {
  return isReplay
    ? `${member} is replaying a DDL statement`
    : `connection ${connection} is running a DDL statement on ${member}`;
}
