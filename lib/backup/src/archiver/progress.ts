/** The state that the archiver's two loops share. Any `await` can change it. */
import {
  EMPTY_GTIDS,
  type GtidSet,
  gtidsOfUuid,
  isEmptyGtids,
  subtractGtids,
} from '@radondb/api/gtid';
import type { Archive } from './chain.ts';
import type { ArchiveWriter } from './format.ts';
import { foreignGtids, Ledger } from './ledger.ts';
import type { Tail, Watermark } from './tail.ts';
import type { Uploaded } from './upload.ts';

/** `Housekeeping` changes it only through methods. */
export class Progress {
  readonly ledger: Ledger = new Ledger();
  readonly uploads = { segments: 0, bytes: 0, failures: 0 };
  /** The latest watermark from the agent. */
  watermark: Watermark;
  /** The latest watermark that the tail has passed. */
  caughtUp: Watermark | null = null;
  /** Null until the end of the archive has been read. */
  tail: Tail | null = null;
  /** The transactions of another history, as of the last `checkHistory`. */
  foreign: GtidSet = EMPTY_GTIDS;

  constructor(first: Watermark) {
    this.watermark = first;
  }

  /** B3: nothing is uploaded while the archive has transactions of another history. */
  isForeign(): boolean {
    return !isEmptyGtids(this.foreign);
  }

  /** The transactions before the tail that the store lacks. */
  missing(): GtidSet {
    return this.ledger.missing(this.tail?.passed ?? EMPTY_GTIDS);
  }

  checkHistory(archive: Archive, writer: ArchiveWriter, backup?: GtidSet): void {
    // They stay foreign when this primary gives the same GTIDs to transactions of its own.
    const settled = subtractGtids(this.watermark.gtids, gtidsOfUuid(this.foreign, writer.uuid));
    this.foreign = foreignGtids(archive, writer, settled, backup);
  }

  recordUpload({ key, header, storedBytes }: Uploaded): void {
    this.uploads.segments += 1;
    this.uploads.bytes += storedBytes;
    this.ledger.add({ spans: [{ ...header, segments: [], keys: [key] }], marker: null });
  }
}
