/** Which part of the active site's archive a standby may apply. Pure. */
import { containsGtids, type GtidSet, gtidsOfUuid, parseGtidSet, unionGtids } from '@radondb/api';
import type { SiteWriter } from '@radondb/api/agent-protocol';
import {
  type Archive,
  followArchive,
  requireOneHistory,
  type Span,
} from '@radondb/backup/archiver';

export interface CatchUp {
  /** In the order of replay. */
  readonly spans: readonly Span[];
  /** The archive was continued by this later primary, whose transactions were left out. */
  readonly newerWriter: SiteWriter | null;
  /** What the archive lacks before its later segments can be applied. */
  readonly missing: GtidSet;
}

/** D3: nothing of a writer is applied before the standby's cluster log names that writer. */
export function planCatchUp(archive: Archive, executed: GtidSet, writer: SiteWriter): CatchUp {
  const stored = [...archive.spans, archive.marker].flatMap((it) => it?.writer ?? []);
  // The base of a site's writer also has its barrier, which the base in the archive lacks.
  const same = stored.find(({ epoch, uuid }) => epoch === writer.epoch && uuid === writer.uuid);
  // A primary that is elected again keeps its UUID, so the standby can have its later writes already.
  const [again] = stored
    .filter(({ epoch, uuid }) => epoch > writer.epoch && uuid === writer.uuid)
    .filter(({ base }) => containsGtids(parseGtidSet(base), parseGtidSet(writer.base)))
    .toSorted((a, b) => b.epoch - a.epoch);
  const live = { writer: again ?? same ?? writer, gtids: executed };
  // In a later term, the rules of the sites decide what has diverged.
  const isCurrent = stored.every(({ term }) => term <= writer.term);
  requireOneHistory(archive, isCurrent ? live : undefined);
  const known = unionGtids(executed, parseGtidSet(writer.base));
  const spans = archive.spans.filter(
    ({ gtids, writer: { uuid, epoch } }) =>
      // The writer's own segments can contain no-ops under the GTIDs of replicas.
      (uuid === writer.uuid && epoch === writer.epoch) ||
      containsGtids(unionGtids(known, gtidsOfUuid(gtids, writer.uuid)), gtids),
  );
  const [newest = writer] = archive.spans
    .map((span) => ({ ...span.writer, clusterId: writer.clusterId }))
    .toSorted((a, b) => b.term - a.term || b.epoch - a.epoch);
  const isNewer =
    newest.term === writer.term ? newest.epoch > writer.epoch : newest.term > writer.term;
  return {
    spans: followArchive(executed, { spans, marker: null }).spans,
    newerWriter: isNewer ? newest : null,
    missing: followArchive(executed, archive).missing,
  };
}
