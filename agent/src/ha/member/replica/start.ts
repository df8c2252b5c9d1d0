/** Starts the mysqld of a replica, unless its files show that it needs a rewind or a clone. */

import { codeOf, messageOf } from '@radondb/runtime';
import type { PrimaryTerm } from '../../core/cluster-log.ts';
import { planFollow } from '../../core/content.ts';
import { mayRewind } from '../../core/site.ts';
import type { MemberContext, Needs } from '../context.ts';
import { tolerate } from '../repair/errant.ts';
import { whyNotSound } from '../repair/preconditions.ts';
import { awaitsOlderSeries } from '../series.ts';

/** A clone is tried after starts have failed for this long. */
const GIVE_UP_MS = 600_000;
/** Error codes for log files that can be neither compared with the base nor rewound. */
const UNREADABLE: ReadonlySet<unknown> = new Set(['BINLOG_CORRUPT', 'BINLOG_ENCRYPTED']);
const STATUS_MS = 1_000;

/** Returns false if it requested a rewind or a clone instead. */
export async function startOrRequestRepair(
  context: MemberContext,
  primaryTerm: PrimaryTerm,
  signal: AbortSignal,
): Promise<boolean> {
  const { server, file, supervisor, repair } = context;
  await context.series?.refresh();
  const unreadable = context.series?.whyUnreadable ?? null;
  if (unreadable !== null && !awaitsOlderSeries(context)) {
    repair.request('IncompatibleSeries', unreadable);
    context.findings.clear('MysqldStarts');
    return false;
  }
  const damage = await server.damage();
  if (damage !== null) return requestForDamage(context, damage);
  try {
    const disk = await context.work.track('reading the binlog and relay logs', () => server.scan());
    const tolerant = await tolerate(context, primaryTerm, { ...disk, executed: disk.binlog });
    const plan = planFollow({ kept: disk.binlog, relayed: disk.relayLog }, tolerant);
    if (plan.kind === 'reseed') {
      // Only a former primary that has not restarted can rewind. A replica has already committed.
      const canRewind = mayRewind(context.cluster.state, file.record.inService);
      repair.requestForErrant(plan.void_, { mayRewind: canRewind });
      return false;
    }
    await supervisor.start('Replication', signal);
    return true;
  } catch (error) {
    const message = messageOf(error);
    if (isDamaged(error)) return requestForDamage(context, message);
    if (codeOf(error) === 'MYSQLD_START' && (await mayTryClone(context, primaryTerm))) {
      const why = `mysqld has not started for ${GIVE_UP_MS / 60_000} minutes (${firstLine(message)})`;
      repair.request('StartKeepsFailing', why, { error: message });
      return false;
    }
    // The start on a truncated binlog did not undo exactly what was removed. mysqld is down.
    if (codeOf(error) !== 'REWIND_FAILED') throw error;
    repair.request('RewindFailed', `the rewind failed verification: ${message}`);
    return false;
  }
}

/**
 * Only a clone fixes a missing file or an endless crash recovery. It is not tried if the primary
 * has lost rows, which this member may still have.
 */
async function mayTryClone(
  { clock, peers, supervisor }: Needs<'clock' | 'peers' | 'supervisor'>,
  { primary }: PrimaryTerm,
): Promise<boolean> {
  const nowMs = clock.monotonicMs();
  if (supervisor.trackFailedStart(nowMs) < GIVE_UP_MS) return false;
  const donor = await peers.status(primary, { timeoutMs: STATUS_MS }).catch(() => null);
  if (donor === null || whyNotSound(donor) !== null) return false;
  supervisor.restartFailureTimer(nowMs);
  return true;
}

function firstLine(message: string): string {
  return message.split('\n', 1)[0] ?? '';
}

/** Retrying cannot fix corruption. The old files are kept until the clone serves. */
function requestForDamage(context: Needs<'repair'>, message: string): false {
  const { repair } = context;
  repair.request('DataDamaged', `its data is damaged (${firstLine(message)})`, { error: message });
  return false;
}

function isDamaged(error: unknown): boolean {
  const isMarked = error instanceof Error && 'damaged' in error && error.damaged === true;
  return isMarked || UNREADABLE.has(codeOf(error));
}
