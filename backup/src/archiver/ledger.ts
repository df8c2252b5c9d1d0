/** What the archiver knows about the store: its last full reading, and its own uploads. Pure. */
import {
  EMPTY_GTIDS,
  type GtidSet,
  intersectGtids,
  parseGtidSet,
  subtractGtids,
  unionGtids,
} from '@radondb/api/gtid';
import {
  type Archive,
  type BackupPoint,
  extendWindow,
  type RecoverableWindow,
  windowsOf,
} from './chain.ts';
import type { ArchiveWriter } from './format.ts';

export class Ledger {
  /** B5: what may be purged. Only a reading of the store or an upload adds to it. */
  archived: GtidSet = EMPTY_GTIDS;
  /** Null until the first survey. */
  backups: readonly BackupPoint[] | null = null;
  windows: readonly RecoverableWindow[] = [];
  /** Uploads that the listing of a running survey may have missed. */
  #duringSurvey: Archive[] | null = null;

  /** Replaces what is known. An object that has disappeared no longer counts as archived. */
  async survey(read: () => Promise<[Archive, readonly BackupPoint[]]>): Promise<void> {
    const during: Archive[] = [];
    this.#duringSurvey = during;
    const [archive, backups] = await read().finally(() => {
      this.#duringSurvey = null;
    });
    const sets = backups.map(({ gtids }) => gtids);
    // Retention deletes the segments that every backup contains.
    const inAllBackups = sets.reduce(intersectGtids, sets[0] ?? EMPTY_GTIDS);
    this.archived = archive.spans.reduce((all, it) => unionGtids(all, it.gtids), inAllBackups);
    this.backups = backups;
    this.windows = windowsOf(backups, archive);
    for (const added of during) this.add(added);
  }

  add(added: Archive): void {
    this.#duringSurvey?.push(added);
    this.archived = unionGtids(this.archived, ...added.spans.map(({ gtids }) => gtids));
    this.windows = this.windows.map((window) => extendWindow(window, added));
  }

  /** The part of `expected` that the store lacks. Nothing is known to be missing before a survey. */
  missing(expected: GtidSet): GtidSet {
    return this.backups === null ? EMPTY_GTIDS : subtractGtids(expected, this.archived);
  }
}

/**
 * B3: what the store has from another history, such as that of a cluster on copies of the volumes.
 * Whatever earlier primaries settled is in the base of this one. The base is used rather than
 * `gtid_executed`, because a copy can hand out the same GTIDs again for other transactions.
 */
export function foreignGtids(archive: Archive, own: ArchiveWriter, settled: GtidSet): GtidSet {
  const base = parseGtidSet(own.base);
  const isOwn = ({ epoch, uuid }: ArchiveWriter): boolean =>
    epoch === own.epoch && uuid === own.uuid;
  return [...archive.spans, ...(archive.marker === null ? [] : [archive.marker])].reduce(
    (all, { writer, gtids }) =>
      unionGtids(all, subtractGtids(gtids, isOwn(writer) ? settled : base)),
    EMPTY_GTIDS,
  );
}
