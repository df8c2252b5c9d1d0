/** Decides between the histories of a forked timeline (B3). Pure. */
import type { RestorePoint } from '@radondb/api';
import { containsGtids } from '@radondb/api/gtid';
import { endOf, hasWritten } from '../archiver/ends.ts';
import { type Branch, branchesOf } from '../archiver/forks.ts';
import type { TimelineContent } from '../archiver/lineage.ts';
import { RestoreError } from './errors.ts';

/** Of the branches that consist of one backup, only the newest are listed. */
const MAX_BACKUPS = 2;

export interface ChosenBranch {
  readonly content: TimelineContent;
  readonly warnings: readonly string[];
}

/**
 * The one history that the backups and the point identify. A timeline without a fork is unchanged.
 * @throws RestoreError with a command for each history
 */
export function chooseBranch(content: TimelineContent, point: RestorePoint): ChosenBranch {
  const branches = branchesOf(content);
  if (branches.length === 0) return { content, warnings: [] };
  const problem = describeFork(content);
  const usable = branches.filter((it) => it.content.backups.length > 0);
  const [chosen, rival] = usable.length === 1 ? usable : leadingTo(point, usable, content);
  if (chosen !== undefined && rival === undefined) {
    const warning = `${problem}. This restore follows only the one that is stored until ${timeOf(chosen)}`;
    return { content: chosen.content, warnings: [warning] };
  }
  const unlisted = usable
    .filter((it) => it.content.archive.spans.length === 0)
    .slice(0, -MAX_BACKUPS);
  const choices = usable
    .filter((it) => !unlisted.includes(it))
    .flatMap((it) => {
      const end = endOf(it.content, branches);
      return end
        ? [`For the history that is stored until ${timeOf(it)}, run "${end.command}"`]
        : [];
    });
  throw new RestoreError('HistoryForked', [problem, ...choices].join('. '));
}

export function describeFork({ clusterId }: TimelineContent): string {
  return `Timeline ${clusterId} has more than one history, because the cluster ran on an older copy of its volumes`;
}

/** Of branches that are the same up to the point, it returns only one. */
function leadingTo(
  point: RestorePoint,
  branches: readonly Branch[],
  { backups, archive }: TimelineContent,
): readonly Branch[] {
  if (point.kind === 'backup-end')
    return branches.filter((it) => it.content.backups.at(-1) === backups.at(-1)).slice(-1);
  if (point.kind === 'time') {
    const atMs = Math.floor(point.unixUs / 1_000);
    const begun = branches.filter(({ fromMs }) => fromMs <= atMs);
    if (begun.length === 0) return branches.toSorted((a, b) => a.fromMs - b.fromMs).slice(0, 1);
    return begun.filter(({ untilMs }) => untilMs >= atMs);
  }
  if (!('gtid' in point)) return branches;
  const having = branches.filter((it) => hasWritten(it, point.gtid));
  const isShared = archive.spans.some(
    (span) =>
      containsGtids(span.gtids, point.gtid) &&
      having.every((it) => it.content.archive.spans.includes(span)),
  );
  return isShared ? having.slice(0, 1) : having;
}

function timeOf({ untilMs }: Branch): string {
  return new Date(untilMs).toISOString();
}
