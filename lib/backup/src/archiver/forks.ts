/**
 * Tells apart the histories in a timeline whose cluster ran on older copies of its volumes (B3).
 * See "Forks" in docs/design/binlog-archive.md. Pure.
 */
import type { BackupManifest } from '@radondb/api/backup';
import {
  containsGtids,
  type GtidSet,
  gtidsOfUuid,
  gtidsOverlap,
  intersectGtids,
  isEmptyGtids,
  parseGtidSet,
  subtractGtids,
  unionGtids,
} from '@radondb/api/gtid';
import { type Archive, isContinued, type Span } from './chain.ts';
import { writerId } from './chapters.ts';
import { isDiscarded } from './discarded.ts';
import type { ArchiveWriter, Marker } from './format.ts';
import { cutAt, type TimelineContent } from './lineage.ts';

/** How far the clock of a backup Job may have been ahead of the primary's. */
const CLOCK_SKEW_MS = 5_000;

/** One history of a timeline, with only the backups and segments that belong to it. */
export interface Branch {
  readonly content: TimelineContent;
  /** The period of the part that the other branches do not all share, in Unix milliseconds. */
  readonly fromMs: number;
  readonly untilMs: number;
}

/** What one primary has stored. */
interface Tenure {
  readonly writer: ArchiveWriter;
  readonly parts: readonly (Span | Marker)[];
  /** What it committed under its own UUID. A failover may drop no-ops, but none of these. */
  readonly wrote: GtidSet;
  /** Everything else that it had. */
  readonly had: GtidSet;
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Primaries of which each continued the one before it, oldest first. */
type Line = readonly Tenure[];

/** The histories of a forked timeline, in the order of their ends. Empty if it has only one. */
export function branchesOf(content: TimelineContent): readonly Branch[] {
  const { archive, backups, failed = [] } = content;
  const tenures = tenuresOf(archive);
  const lines = linesOf(tenures);
  const isOn = (line: Line, backup: BackupManifest): boolean =>
    backup.timeline.clusterId !== content.clusterId ||
    (liesOn(line, backup) && !mayBeOfRival(line, tenures, backup));
  // No replay starts from a backup with discarded transactions in any case.
  const strays = backups.filter(
    (it) => !lines.some((line) => isOn(line, it)) && isContinued(parseGtidSet(it.gtids), archive),
  );
  if (lines.length === 0 || lines.length + strays.length === 1) return [];
  const archived = lines.map((line) => {
    const own = line.filter(
      (it) => lines.length === 1 || !lines.every((other) => other.includes(it)),
    );
    return {
      content: {
        ...content,
        backups: backups.filter((it) => isOn(line, it)),
        failed: failed.filter((it) => isOn(line, it.manifest)),
        archive: archiveOf(line, tenures, archive),
      },
      fromMs: Math.min(...own.map((it) => it.fromMs)),
      untilMs: Math.max(...line.map((it) => it.untilMs)),
    };
  });
  const alone = strays.map((backup) => ({
    content: { ...content, backups: [backup], failed: [], archive: { spans: [], marker: null } },
    fromMs: Date.parse(backup.consistentAt),
    untilMs: Date.parse(backup.consistentAt),
  }));
  return [...archived, ...alone].toSorted((a, b) => a.untilMs - b.untilMs);
}

/**
 * The transactions of the primaries that are not in every history. Empty without a fork.
 * @param live a primary that may have stored nothing, and what the reader has received from it
 */
export function forkedGtids(archive: Archive, live?: Omit<Marker, 'atMs'>): GtidSet {
  const tenures = tenuresOf(archive, live && { ...live, atMs: 0 });
  const lines = linesOf(tenures);
  const unshared = tenures.filter((it) => !lines.every((line) => line.includes(it)));
  return unionGtids(...unshared.map((it) => it.wrote));
}

/** For readers that add to a running server, and so cannot choose a history. */
export function requireOneHistory(...query: Parameters<typeof forkedGtids>): void {
  const gtids = forkedGtids(...query);
  if (isEmptyGtids(gtids)) return;
  const message = `The archive is not used, because these transactions belong to more than one history: ${gtids}`;
  throw Object.assign(new Error(message), { code: 'HistoryForked' });
}

function tenuresOf({ spans, marker }: Archive, live?: Marker): readonly Tenure[] {
  const parts = [...spans.filter((it) => !it.isInherited), marker, live].flatMap((it) =>
    it && !isDiscarded(it, live?.writer) ? [it] : [],
  );
  const resumed = parts.map((it) => it.writer).filter((it) => it.resumedAtMs !== undefined);
  const groups = new Map<string, { writer: ArchiveWriter; parts: (Span | Marker)[] }>();
  for (const part of parts) {
    // Only one binlog file shows that a primary went back. Its later files follow that one.
    const writer =
      resumed.findLast(
        ({ epoch, uuid, resumedAtMs = 0 }) =>
          epoch === part.writer.epoch && uuid === part.writer.uuid && resumedAtMs <= endMsOf(part),
      ) ?? part.writer;
    // A site term can be raised within an epoch.
    const id = writerId({ ...writer, term: 0 });
    groups.getOrInsert(id, { writer, parts: [] }).parts.push(part);
  }
  return [...groups.values()]
    .map((it) => tenureOf(it.writer, it.parts))
    .filter((it) => !isEmptyGtids(it.wrote) || it.parts.some((part) => part === live))
    .toSorted((a, b) => a.writer.epoch - b.writer.epoch || a.untilMs - b.untilMs);
}

function tenureOf(writer: ArchiveWriter, parts: Tenure['parts']): Tenure {
  const base = parseGtidSet(writer.base);
  const all = parts.reduce(
    (set, it) => unionGtids(set, it.gtids, ...('before' in it ? [it.before] : [])),
    base,
  );
  const wrote = subtractGtids(gtidsOfUuid(all, writer.uuid), base);
  const own = parts.filter((it) => gtidsOverlap(wrote, it.gtids));
  const fromMs = own.reduce((ms, it) => Math.min(ms, startMsOf(it)), Infinity);
  const untilMs = parts.reduce((ms, it) => Math.max(ms, endMsOf(it)), 0);
  return { writer, parts, wrote, had: subtractGtids(all, wrote), fromMs, untilMs };
}

function startMsOf(part: Span | Marker): number {
  if ('atMs' in part) return part.atMs;
  return part.summary?.firstCommitMs ?? part.segments[0]?.lastCommitMs ?? part.lastCommitMs;
}

function endMsOf(part: Span | Marker): number {
  return 'atMs' in part ? part.atMs : part.lastCommitMs;
}

function linesOf(tenures: readonly Tenure[]): readonly Line[] {
  const lines: Line[] = [];
  const newestFirst = tenures.toReversed();
  for (const last of newestFirst) {
    if (lines.some((line) => line.includes(last))) continue;
    const line = [last];
    for (const it of newestFirst) {
      const [next = last] = line;
      if (it.writer.epoch < next.writer.epoch && containsGtids(next.had, it.wrote))
        line.unshift(it);
    }
    lines.push(line);
  }
  return lines;
}

/** Whether the backup is a state that the line went through, or one that follows its end. */
function liesOn(line: Line, backup: BackupManifest): boolean {
  const gtids = parseGtidSet(backup.gtids);
  const index = line.findIndex(({ wrote }) => !containsGtids(gtids, wrote));
  const next = line[index];
  if (next === undefined) return true;
  // A clone has everything that was committed before it began. Only this shows reused GTIDs.
  const isUnchecked = backup.historyChecked !== true && backup.snapshot === undefined;
  if (isUnchecked && next.untilMs + CLOCK_SKEW_MS < Date.parse(backup.startedAt)) return false;
  const extra = subtractGtids(subtractGtids(gtids, next.had), gtidsOfUuid(gtids, next.writer.uuid));
  // The donor can have had no-ops that only a later primary has committed.
  const later = line.slice(index);
  return (
    containsGtids((later.at(-1) ?? next).had, extra) &&
    !later.some((it) => gtidsOverlap(extra, it.wrote))
  );
}

/** Where two primaries gave out the same GTIDs, only its time says whose a backup has. */
function mayBeOfRival(line: Line, all: readonly Tenure[], backup: BackupManifest): boolean {
  if (line.length === all.length) return false;
  const [gtids, atMs] = [parseGtidSet(backup.gtids), Date.parse(backup.consistentAt)];
  const isOf = (own: Tenure, rival: Tenure): boolean =>
    own.fromMs > rival.untilMs
      ? atMs >= own.fromMs
      : atMs <= own.untilMs && own.untilMs < rival.fromMs;
  return all
    .filter((it) => !line.includes(it))
    .some((rival) =>
      line.some(
        (own) => gtidsOverlap(intersectGtids(own.wrote, rival.wrote), gtids) && !isOf(own, rival),
      ),
    );
}

function archiveOf(line: Line, all: readonly Tenure[], archive: Archive): Archive {
  const own = new Set(line.flatMap((it) => it.parts));
  const written = unionGtids(...line.map((it) => it.wrote));
  const owners = new Map(all.flatMap((it) => it.parts.map((part) => [part, it] as const)));
  const spans = archive.spans.flatMap((span) => {
    if (span.isInherited || own.has(span)) return [span];
    // The copy can have been made while this primary was writing.
    const heir = line.find(({ writer }) => writer.epoch >= span.writer.epoch);
    if (heir === undefined) return [];
    const owner = owners.get(span);
    if (owner === undefined && containsGtids(heir.had, span.gtids)) return [span];
    const reused = intersectGtids(owner?.wrote ?? span.gtids, written);
    return cutAt(subtractGtids(heir.had, reused), span);
  });
  const { marker } = archive;
  return { ...archive, spans, marker: marker && own.has(marker) ? marker : null };
}
