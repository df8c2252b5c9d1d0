/** Chooses the backup and the part of the archive that must lead to a later backup. Pure. */
import { seriesOf } from '@radondb/api';
import type { BackupManifest } from '@radondb/api/backup';
import {
  containsGtids,
  countGtids,
  EMPTY_GTIDS,
  intersectGtids,
  isEmptyGtids,
  parseGtidSet,
  subtractGtids,
} from '@radondb/api/gtid';
import type { ProofResult } from '@radondb/api/v1';
import { followArchive, isContinued, type Span } from '../archiver/chain.ts';
import { branchesOf } from '../archiver/forks.ts';
import { cutAt, type TimelineContent } from '../archiver/lineage.ts';
import type { Catalog } from '../backups/catalog.ts';
import { describeFork } from '../restore/branches.ts';
import { receivedAsStandby } from './check-archive.ts';

/** The backup from which a restore to just before `target` starts, or why there is no proof. */
export function chooseBase(
  { backups, unusable }: Catalog,
  target: BackupManifest,
): BackupManifest | ProofResult {
  const gtids = parseGtidSet(target.gtids);
  const base = backups.findLast(
    ({ manifest, failure }) =>
      failure === null &&
      manifest.consistentAt < target.consistentAt &&
      containsGtids(gtids, parseGtidSet(manifest.gtids)),
  )?.manifest;
  // IDs begin with the time.
  const damaged = unusable.find(({ id }) => id > (base?.id ?? '') && id < target.id);
  if (damaged !== undefined) return { outcome: 'Failed', message: damaged.problem };
  if (base === undefined) return skipped('The timeline has no earlier backup to restore');
  if (seriesOf(base.mysql.version) === seriesOf(target.mysql.version)) return base;
  return skipped(`MySQL was upgraded from ${base.mysql.version} after backup ${base.id}`);
}

/** The spans end exactly at the GTID set of `target`, in whichever order its donor applied it. */
export function planReplay(
  content: TimelineContent,
  base: BackupManifest,
  target: BackupManifest,
): { readonly spans: readonly Span[] } | ProofResult {
  const { archive, pruned = EMPTY_GTIDS } = content;
  const [start, end] = [parseGtidSet(base.gtids), parseGtidSet(target.gtids)];
  if (branchesOf(content).length > 0) return skipped(describeFork(content));
  if (!isContinued(end, archive))
    return skipped('The backup has transactions that the site has discarded since');
  const { spans, reached, missing, unreadable } = followArchive(start, archive);
  const lacking = subtractGtids(end, reached);
  const needed = subtractGtids(end, start);
  if (isEmptyGtids(lacking)) return { spans: spans.flatMap((span) => cutAt(needed, span)) };
  const gap = intersectGtids(missing, lacking);
  const lost = isEmptyGtids(gap) ? lacking : gap;
  const unpruned = subtractGtids(lost, pruned);
  if (isEmptyGtids(unpruned))
    return skipped(`Retention has deleted the binary logs after backup ${base.id}`);
  if (containsGtids(receivedAsStandby(archive), unpruned))
    return skipped(`The site was a standby after backup ${base.id}, and did not archive`);
  const problem = `The archive lacks ${countGtids(unpruned)} transaction(s) after backup ${base.id}: ${unpruned}`;
  const causes = unreadable.slice(0, 1).map(({ message }) => message);
  return { outcome: 'Failed', message: [problem, ...causes].join('. ') };
}

export function skipped(message: string): ProofResult {
  return { outcome: 'Skipped', message };
}
