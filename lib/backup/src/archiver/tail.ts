/** Follows the primary's binlog, and uploads each transaction once it is settled (B1). */
import {
  containsGtids,
  EMPTY_GTIDS,
  type GtidSet,
  intersectGtids,
  isEmptyGtids,
  subtractGtids,
  unionGtids,
} from '@radondb/api/gtid';
import { StoreError } from '../store/store.ts';
import { BinlogCursor, type Cut } from './cursor.ts';
import { type ArchiveTarget, readerOf, type Uploaded, uploadSegment } from './upload.ts';

export interface Watermark {
  readonly gtids: GtidSet;
  readonly purged: GtidSet;
  readonly atMs: number;
  readonly monotonicMs: number;
}

export class Tail {
  readonly #target: ArchiveTarget;
  readonly #isNew: boolean;
  #passed: GtidSet;
  #cursor: BinlogCursor | null = null;
  /** A cut whose upload has failed. Uploading it again gives the same key the same content (B2). */
  #pending: Cut | null = null;

  /**
   * @param end where the stored archive ends. A new archive begins with the newest file, so that it
   * is current at once; the older files are then filled in as a hole.
   */
  constructor(target: ArchiveTarget, end: GtidSet | null) {
    this.#target = target;
    this.#isNew = end === null;
    this.#passed = end ?? EMPTY_GTIDS;
  }

  /** What is behind the tail. It can cover holes, so it never justifies a purge (B5). */
  get passed(): GtidSet {
    return this.#passed;
  }

  /** Uploads the next segment; null when the watermark has nothing more to upload for now. */
  async next(watermark: Watermark): Promise<{ cut: Cut; uploaded: Uploaded } | null> {
    try {
      this.#pending ??= await this.#cut(watermark);
      const cut = this.#pending;
      if (cut === null) return null;
      const uploaded = await uploadSegment(this.#target, cut);
      this.#pending = null;
      this.#passed = unionGtids(this.#passed, cut.gtids);
      return { cut, uploaded };
    } catch (error) {
      if (!(error instanceof StoreError)) this.#cursor = this.#pending = null;
      throw error;
    }
  }

  async #cut({ gtids, purged }: Watermark): Promise<Cut | null> {
    if (containsGtids(this.#passed, gtids)) return null;
    if (this.#cursor === null) {
      const beginsAtNewest = this.#isNew && isEmptyGtids(this.#passed);
      this.#cursor = await BinlogCursor.open(
        { dataFolder: this.#target.dataFolder, purged, reader: readerOf(this.#target) },
        (previous) => containsGtids(beginsAtNewest ? gtids : this.#passed, previous),
      );
      this.#passed = unionGtids(this.#passed, intersectGtids(this.#cursor.passed, gtids));
    }
    const wanted = subtractGtids(gtids, this.#passed);
    const cut = await this.#cursor.next({ wanted, settled: gtids });
    // Whatever was not found ahead of the cursor is behind it.
    if (cut === null && this.#cursor.isAtEnd) this.#passed = unionGtids(this.#passed, gtids);
    return cut;
  }
}
