/** B3: a backup enters a timeline only if the cluster has everything that the timeline has. */
import { setTimeout as sleep } from 'node:timers/promises';
import { describeForeignHistory } from '@radondb/api';
import type { Housekeeping } from '@radondb/api/backup';
import { EMPTY_GTIDS, isEmptyGtids, parseGtidSet, unionGtids } from '@radondb/api/gtid';
import { isContinued } from '../archiver/chain.ts';
import { TimelineReader } from '../archiver/timeline-reader.ts';
import { BackupError } from '../errors.ts';
import type { BackupSource, Job } from './job.ts';

/** A new primary needs a moment to commit the no-ops that its predecessor has archived. */
const ATTEMPTS = 20;
const PAUSE_MS = 250;

/**
 * It needs no archiver, and works with the agents of every release.
 * @param spec without it, only the archive is compared
 * @throws BackupError ForeignHistory or ClusterUnavailable; StoreError
 */
export async function requireOwnHistory(
  { store, timeline, signal, report }: Job,
  source: Pick<BackupSource, 'check'>,
  spec?: Housekeeping['spec'],
): Promise<void> {
  // Only the archive can tell the transactions that a site has discarded from a fork.
  if (spec?.sites !== undefined && spec.backup?.archive?.enabled === false) return;
  report({ phase: 'Checking', message: 'Comparing the store with the cluster' });
  const reader = new TimelineReader(store, { signal, saves: timeline });
  const { archive, backups } = await reader.own(timeline);
  const backedUp = parseGtidSet((spec && backups.at(-1)?.gtids) ?? '');
  const stored = [...archive.spans, archive.marker].reduce(
    (all, it) => unionGtids(all, it?.gtids ?? EMPTY_GTIDS),
    isContinued(backedUp, archive) ? backedUp : EMPTY_GTIDS,
  );
  if (isEmptyGtids(stored)) return;
  const has = async (gtids: string): Promise<boolean> =>
    (await source.check('', gtids, signal)).verdict === 'settled';
  let hasVouched = true;
  for (let attempt = 1; attempt <= ATTEMPTS; attempt += 1) {
    if (await has(String(stored))) return;
    // A primary without a lease does not even confirm the empty set.
    hasVouched &&= await has('');
    await sleep(PAUSE_MS, undefined, { signal });
  }
  throw hasVouched
    ? new BackupError('ForeignHistory', describeForeignHistory(timeline))
    : new BackupError('ClusterUnavailable', 'The primary cannot confirm its transactions');
}
