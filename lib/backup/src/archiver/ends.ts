/** Where a history ends, and the command that restores it. Pure. */
import { restoreCommand } from '@radondb/api';
import {
  containsGtids,
  type GtidSet,
  gtidsOfUuid,
  isEmptyGtids,
  parseGtidSet,
} from '@radondb/api/gtid';
import { followArchive, isContinued } from './chain.ts';
import type { Branch } from './forks.ts';
import type { TimelineContent } from './lineage.ts';

export interface End {
  readonly gtids: GtidSet;
  /** Of its last transaction, or of its backup if nothing follows that. */
  readonly atMs: number;
  readonly command: string;
}

/**
 * Undefined if the history has no backup.
 * @param content a timeline without a fork, or that of one of `branches`
 */
export function endOf(content: TimelineContent, branches: readonly Branch[]): End | undefined {
  const { cluster, clusterId, archive, backups } = content;
  const backup = backups.findLast((it) => isContinued(parseGtidSet(it.gtids), archive));
  if (backup === undefined) return undefined;
  const chain = followArchive(parseGtidSet(backup.gtids), archive);
  const last = chain.spans.findLast((it) => !it.isInherited);
  const atMs = last?.lastCommitMs ?? Date.parse(backup.consistentAt);
  const isWhole = isEmptyGtids(chain.missing) && chain.unreadable.length === 0;
  const rivals = branches.filter(
    (it) => it.content !== content && it.content.backups.includes(backup),
  );
  const target = (): readonly string[] => {
    if (last === undefined) return [];
    if (isWhole && rivals.length === 0) return ['--to-end'];
    const own = gtidsOfUuid(last.gtids, last.writer.uuid);
    const gtid = /^[^:]+(:[\d-]+)+$/.test(String(own)) && String(own).replace(/:(.*[:-])?/, ':');
    const isUnique = gtid && !rivals.some((it) => hasWritten(it, parseGtidSet(gtid)));
    return isUnique
      ? ['--after-gtid', gtid]
      : ['--to-time', new Date(atMs).toISOString().replace('Z', '999Z')];
  };
  const isPlain = isWhole && branches.length === 0;
  // Naming the backup of an ancestor would select the ancestor's timeline.
  const named = !isPlain && backup.timeline.clusterId === clusterId ? backup.id : undefined;
  const options = isPlain ? [] : target();
  const number = branches.findIndex((it) => it.content === content) + 1;
  const command = [restoreCommand({ ...cluster, clusterId }, number, named), ...options].join(' ');
  return { gtids: chain.reached, atMs, command };
}

/** Whether a primary of the branch has archived the transaction. */
export function hasWritten({ content }: Branch, gtid: GtidSet): boolean {
  return content.archive.spans.some((it) => !it.isInherited && containsGtids(it.gtids, gtid));
}
