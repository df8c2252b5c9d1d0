/** Which member a backup clones, and whether its content may be published. */
import { type MemberHealth, seriesDiffer } from '@radondb/api';
import type { BackupCheck } from '@radondb/api/agent-protocol';
import {
  containsGtids,
  countGtids,
  type GtidSet,
  isEmptyGtids,
  parseGtidSet,
  subtractGtids,
} from '@radondb/api/gtid';
import type { PrimaryTerm } from '../../../ha/core/cluster-log.ts';
import { beyond } from '../../../ha/core/content.ts';

/** The healthy replica of the backup Job's MySQL `series` that has applied the most, or null. */
export function chooseDonor(replicas: readonly MemberHealth[], series?: string): string | null {
  const applied = ({ executed }: MemberHealth): number =>
    Number(countGtids(parseGtidSet(executed)));
  const healthy = replicas.filter(
    (it) =>
      it.mysqld === 'up' &&
      it.candidate &&
      it.synced &&
      !it.draining &&
      !seriesDiffer(it.series, series),
  );
  return healthy.toSorted((a, b) => applied(b) - applied(a))[0]?.member ?? null;
}

/** The smallest backlog among the replicas that could be the donor after catching up. */
export function laggingDonor(
  replicas: readonly MemberHealth[],
  series?: string,
): { readonly replicaBacklog?: number } {
  const backlogs = replicas
    .filter((it) => chooseDonor([{ ...it, synced: true }], series) !== null)
    .map((it) => it.backlog?.transactions ?? 0)
    .filter((transactions) => transactions > 0);
  return backlogs.length === 0 ? {} : { replicaBacklog: Math.min(...backlogs) };
}

/**
 * B1: a replica can apply a transaction before any acknowledgement reaches the primary, so a clone
 * may contain transactions that a failover discards.
 * @param watermark null if the primary cannot vouch for its transactions now
 */
export function settlement(
  gtids: GtidSet,
  watermark: GtidSet | null,
  primaryTerm: PrimaryTerm,
): BackupCheck['verdict'] {
  if (watermark === null) return 'pending';
  if (containsGtids(watermark, gtids)) return 'settled';
  return isEmptyGtids(beyond(subtractGtids(gtids, watermark), primaryTerm)) ? 'pending' : 'void';
}
