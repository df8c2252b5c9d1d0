/** Data that a member uses in place of a clone: a snapshot on its volume, or another site's backup. */
import { join } from 'node:path';
import { containsGtids } from '@radondb/api/gtid';
import { messageOf } from '@radondb/runtime';
import { removeDurably, renameDurably } from '@radondb/runtime/files';
import { readSnapshotData, removeSnapshotData } from '../../disk/snapshot-volume.ts';
import type { ClonedData, CloneOptions, ReplicationSource } from '../../ports.ts';
import { adoptionStatements } from '../accounts/site-accounts.ts';
import { removeUnfinished } from './clone.ts';
import { readDonorGtids } from './donor-gtids.ts';
import { type CloneContext, finishCopy } from './finish-copy.ts';

/** Fills `layout.incoming` as `fetchClone` does. @returns null if a clone must follow */
export async function seedFromBackup(
  download: NonNullable<CloneOptions['download']>,
  context: CloneContext,
): Promise<ClonedData | null> {
  const { layout, signal, log } = context;
  await removeUnfinished(layout);
  try {
    if (!(await download(layout.incoming, context.onProgress))) return null;
    await removeDurably(join(layout.incoming, 'auto.cnf'));
    const { executed } = await finishCopy(context, adoptionStatements(context.credentials));
    return { executed, unsound: null };
  } catch (error) {
    await removeUnfinished(layout);
    signal.throwIfAborted();
    // The member frees space and tries again, which is still cheaper than a clone.
    if (error instanceof Error && 'hasNoRoom' in error && error.hasNoRoom === true) throw error;
    log.warn({ error: messageOf(error) }, 'cannot use a backup of the other site; cloning');
    return null;
  }
}

/**
 * Fills `layout.incoming` as `fetchClone` does, from the snapshot's data.
 * @returns null if there is none, or if it cannot be used; it is then deleted, and a clone follows
 */
export async function seedFromSnapshot(
  primary: ReplicationSource,
  context: CloneContext,
): Promise<ClonedData | null> {
  const { config, layout, signal, log } = context;
  const data = await readSnapshotData(layout.root);
  if (data === null) {
    await removeSnapshotData(layout.root);
    return null;
  }
  // Before the data is touched, so that a primary that does not answer costs nothing.
  const acknowledged = await readDonorGtids(primary, signal);
  const purged = await readDonorGtids(primary, signal, 'gtid_purged');
  await removeUnfinished(layout);
  try {
    if (data.problem !== null) throw new Error(data.problem);
    // A restore changes accounts without a GTID, so the GTIDs cannot tell this.
    if (data.clusterId !== config.clusterId || context.isForeign)
      throw new Error(`it is from timeline ${data.clusterId}`);
    await renameDurably(data.folder, layout.incoming);
    const { executed, xa } = await finishCopy(context);
    if (!containsGtids(acknowledged, executed))
      throw new Error('it contains transactions that the primary does not have');
    if (!containsGtids(executed, purged))
      throw new Error('the primary has purged binary logs that it needs');
    if (xa > 0) throw new Error(`crash recovery rolled back ${xa} XA transaction(s)`);
    log.info({ donor: data.member }, 'using the data of a volume snapshot instead of a clone');
    return { executed, unsound: null };
  } catch (error) {
    await removeUnfinished(layout);
    await removeSnapshotData(layout.root);
    signal.throwIfAborted();
    log.warn({ error: messageOf(error) }, 'cannot use the data of the volume snapshot; cloning');
    return null;
  }
}
