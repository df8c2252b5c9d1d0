/** Archives given transactions from a member's binlog, to fill a hole in the archive. */
import { type GtidSet, gtidsOverlap, isEmptyGtids, subtractGtids } from '@radondb/api/gtid';
import { BinlogCursor } from './cursor.ts';
import { type ArchiveTarget, readerOf, type Uploaded, uploadSegment } from './upload.ts';

export interface Hole {
  /** Settled transactions (B1) that the archive lacks. */
  readonly wanted: GtidSet;
  /** This member's `gtid_purged`. */
  readonly purged: GtidSet;
  /**
   * A consistent state that contains `wanted`. Members log some transactions in different orders.
   * Without this limit, the segments of two members could each require the other one first.
   */
  readonly within?: GtidSet;
  readonly segmentBytes?: number;
}

/** Yields each segment once it is stored. Transactions that are not in the binlog are left out. */
export async function* fillHole(target: ArchiveTarget, hole: Hole): AsyncGenerator<Uploaded> {
  let wanted = subtractGtids(hole.wanted, hole.purged);
  if (isEmptyGtids(wanted)) return;
  const options = { ...hole, dataFolder: target.dataFolder, reader: readerOf(target) };
  // Previous_gtids can lack the end of an XA transaction that is in the file before.
  const isBefore = (previous: GtidSet): boolean => !gtidsOverlap(previous, wanted);
  const cursor = await BinlogCursor.open(options, isBefore, 1);
  while (!isEmptyGtids(wanted)) {
    const cut = await cursor.next({ wanted });
    if (cut === null) return;
    yield await uploadSegment(target, cut);
    wanted = subtractGtids(wanted, cut.gtids);
  }
}

/** Fills the whole hole. @returns the stored segments */
export async function archiveGtids(target: ArchiveTarget, hole: Hole): Promise<Uploaded[]> {
  return await Array.fromAsync(fillHole(target, hole));
}
