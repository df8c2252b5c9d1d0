/** Decides whether an elected member keeps waiting for the acknowledgements of its barrier. Pure. */
import { containsGtids, type GtidSet, type MemberReport, parseGtidSet } from '@radondb/api';

export interface BarrierWait {
  /** The other voters; null for one that does not answer. */
  readonly others: readonly (MemberReport | null)[];
  readonly w: number;
  /** The elected member's `gtid_executed` if the barrier is written, and otherwise null. */
  readonly executed: GtidSet | null;
}

/**
 * Whether the acknowledgements are on their way. If they are not, the deadline runs, because
 * another election may help: a replica that cannot connect could be elected instead.
 */
export function areAcknowledgementsComing({ others, w, executed }: BarrierWait): boolean {
  const reports = others.filter((it) => it !== null);
  // A clone finishes only while its donor has no commit in progress.
  const busy = reports.filter((it) => (it.state === 'cloning' ? executed === null : it.working));
  const running = reports.filter((it) => it.mysql && !busy.includes(it));
  const connected = running.filter(({ mysql }) => mysql?.ioRunning && mysql.semiSyncReplica);
  if (running.length < w) return running.length + busy.length >= w;
  if (executed === null || connected.length < w) return false;
  // An acknowledgement that was lost in a reconnect or a restart is never sent again.
  const received = connected.filter(({ mysql }) =>
    [mysql?.gtidRetrieved, mysql?.gtidExecuted].some(
      (held = '') => !containsGtids(executed, parseGtidSet(held)),
    ),
  );
  return received.length < w;
}
