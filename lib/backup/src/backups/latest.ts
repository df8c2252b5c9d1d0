import type { BackupManifest } from '@radondb/api/backup';
import { containsGtids, parseGtidSet } from '@radondb/api/gtid';

/**
 * `newest`, unless another backup has all its transactions and more. A wrong clock can
 * reverse two dates, and the archive between the two backups may have a gap (B4). Pure.
 */
export function withLatestData(
  newest: BackupManifest,
  others: readonly BackupManifest[],
  isUsable: (backup: BackupManifest) => boolean = () => true,
): BackupManifest {
  const exceeds = (a: BackupManifest, b: BackupManifest): boolean =>
    a.gtids !== b.gtids && containsGtids(parseGtidSet(a.gtids), parseGtidSet(b.gtids));
  return others.reduceRight((best, it) => (exceeds(it, best) && isUsable(it) ? it : best), newest);
}
