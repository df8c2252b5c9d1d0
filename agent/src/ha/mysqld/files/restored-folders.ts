/** A member's restored data and undo copy, and how they change places with the data in use. */
import { join } from 'node:path';
import type { ClusterRecovery } from '@radondb/api';
import { parseRestoreReport, type RestoreReport } from '@radondb/api/agent-protocol';
import { exists, readJson, renameDurably, writeJsonDurably } from '@radondb/runtime/files';
import { mysqldLayout } from '../layout.ts';

export interface RestoreLayout {
  readonly data: string;
  /** Restored data that is not in use. */
  readonly staged: string;
  /** The data from before a restore. Clones sweep `mysql.old-N`, but never this. */
  readonly undo: string;
  /** The log and the temporary files of the server that replays. */
  readonly work: string;
  /** A `RestoreReport`, written once the staged data is durable. */
  readonly record: string;
}

export function restoreLayout(directory: string): RestoreLayout {
  const { root, data } = mysqldLayout(directory);
  return {
    data,
    staged: join(root, 'mysql.restore'),
    undo: join(root, 'mysql.undo'),
    work: join(root, 'restore'),
    record: join(root, 'agent', 'restore.json'),
  };
}

export async function readRestoreRecord(layout: RestoreLayout): Promise<RestoreReport | null> {
  const record = await readJson(layout.record);
  return record === null ? null : parseRestoreReport(record);
}

/**
 * Puts the restored data, or the undo copy, in place while mysqld is down. It deletes nothing, and
 * repeating it completes what a crash interrupted.
 * @returns false if this member does not have that data; nothing has changed then (B7)
 */
export async function swapRestored(
  directory: string,
  { id, restore }: Pick<ClusterRecovery, 'id' | 'restore'>,
): Promise<boolean> {
  const layout = restoreLayout(directory);
  const { data, staged, undo } = layout;
  const { incoming, outgoing, before, after } =
    restore === 'undo'
      ? ({ incoming: undo, outgoing: staged, before: 'applied', after: 'undone' } as const)
      : ({ incoming: staged, outgoing: undo, before: 'staged', after: 'applied' } as const);
  const record = await readRestoreRecord(layout);
  if (record?.id !== id) return false;
  if (record.state !== after) {
    if (record.state !== before || !(await exists(incoming))) return false;
    await writeJsonDurably(layout.record, { ...record, state: after });
  }
  if (await exists(incoming)) {
    if (await exists(data)) await renameDurably(data, outgoing);
    await renameDurably(incoming, data);
  }
  return true;
}
