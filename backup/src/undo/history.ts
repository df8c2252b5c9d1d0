/** Finds a transaction in the binlog or the archive, and checks the DDL that has followed it. */
import { createReadStream } from 'node:fs';
import { formatTimeUs } from '@radondb/api';
import { UNDO_NEEDS_ARCHIVE } from '@radondb/api/agent-protocol';
import type { Timeline } from '@radondb/api/backup';
import {
  containsGtids,
  EMPTY_GTIDS,
  type Gtid,
  type GtidSet,
  singleGtid,
  subtractGtids,
  unionGtids,
} from '@radondb/api/gtid';
import { BINLOG_INDEX, pickEvents, readLogIndex, readPreviousGtids } from '@radondb/mysql/binlog';
import { followArchive, type Span } from '../archiver/chain.ts';
import { openSegments } from '../archiver/open-segments.ts';
import { TimelineReader } from '../archiver/timeline-reader.ts';
import { kindOfChange } from '../restore/find-table.ts';
import type { Store } from '../store/store.ts';
import { UndoRefusal } from './errors.ts';
import { type ChangedTable, nameOf, type Transaction } from './transaction.ts';

export interface OpenArchive {
  readonly store: Store;
  readonly timeline: Timeline;
  readonly identities: readonly string[];
}

export interface HistoryPlace {
  readonly dataFolder: string;
  /** Absent if the cluster has no archive. */
  readonly withArchive?:
    | ((work: (archive: OpenArchive) => Promise<void>) => Promise<void>)
    | undefined;
  readonly signal: AbortSignal;
  readonly report: (progress: string) => void;
}

const PURGED = "it is no longer in the primary's binary log";
const DROPS_CONSTRAINT = /\bDROP\s+(FOREIGN\s+KEY|CONSTRAINT|TABLES?|DATABASE|SCHEMA)\b/i;

export class History {
  /** When the transaction committed; undefined until it is found. */
  time: string | undefined;
  /** The first later statement that may have dropped a foreign key, alone or with its table. */
  droppedKey: GtidSet | undefined;
  readonly #place: HistoryPlace;
  readonly #wanted: GtidSet;
  readonly #transaction: Transaction;
  /** Contains the DDL from before the transaction, which files that overlap can repeat. */
  #earlier = EMPTY_GTIDS;
  #lastFile = '';

  constructor(place: HistoryPlace, wanted: GtidSet, transaction: Transaction) {
    this.#place = place;
    this.#wanted = wanted;
    this.#transaction = transaction;
  }

  /** @param readPurged reads the server's gtid_purged @throws UndoRefusal */
  async read(readPurged: () => Promise<GtidSet>): Promise<void> {
    const { dataFolder, withArchive } = this.#place;
    // In this order, a concurrent purge causes an error instead of a gap.
    const files = await readLogIndex(dataFolder, BINLOG_INDEX);
    const purged = await readPurged();
    if (containsGtids(purged, this.#wanted)) {
      if (withArchive === undefined) throw new UndoRefusal(UNDO_NEEDS_ARCHIVE);
      await withArchive((archive) => this.#readArchive(archive, purged));
    }
    await this.#readFiles(this.time === undefined ? await this.#fromWanted(files) : files);
    if (this.time === undefined) throw new UndoRefusal(PURGED);
  }

  /** Checks what has been logged since `read`. @throws UndoRefusal */
  async catchUp(): Promise<void> {
    const files = await readLogIndex(this.#place.dataFolder, BINLOG_INDEX);
    const from = files.indexOf(this.#lastFile);
    if (from < 0) throw new Error('The binary log was purged during the undo');
    await this.#readFiles(files.slice(from));
  }

  async #fromWanted(files: readonly string[]): Promise<readonly string[]> {
    for (const [index, file] of [...files.entries()].toReversed()) {
      const previous = await readPreviousGtids(file);
      if (previous !== null && !containsGtids(previous, this.#wanted)) return files.slice(index);
    }
    return [];
  }

  async #readFiles(files: readonly string[]): Promise<void> {
    const { signal, report } = this.#place;
    for (const [index, file] of files.entries()) {
      report(`Reading the binary log: file ${index + 1} of ${files.length}`);
      const stream = createReadStream(file, { signal, highWaterMark: 256 * 1024 });
      await this.#scan(stream).finally(() => stream.destroy());
      this.#lastFile = file;
    }
  }

  async #readArchive({ store, timeline, identities }: OpenArchive, purged: GtidSet): Promise<void> {
    const { signal, report } = this.#place;
    report('Searching the archive');
    const reader = new TimelineReader(store, { signal });
    const startIn = (spans: readonly Span[]): GtidSet => {
      const span = spans.find(({ gtids }) => containsGtids(gtids, this.#wanted));
      if (span === undefined) throw new UndoRefusal(`${PURGED}, and the archive does not have it`);
      return span.before;
    };
    const after = startIn((await reader.joined(timeline)).archive.spans);
    const { archive } = await reader.joined(timeline, { after });
    this.#earlier = startIn(archive.spans);
    const { spans, reached } = followArchive(this.#earlier, archive);
    if (!containsGtids(reached, purged))
      throw new UndoRefusal(
        `the archive lacks the later transactions ${subtractGtids(purged, reached)}, which may have altered its tables`,
      );
    const needed = spans.filter(({ before }) => !containsGtids(before, purged));
    for (const [index, { segments, gtids }] of needed.entries()) {
      report(`Reading the archive: file ${index + 1} of ${needed.length}`);
      for await (const { binlog } of openSegments(store, segments, { identities, signal }))
        await this.#scan(binlog, gtids);
    }
  }

  /** @param only a parent timeline's segment can also have transactions from after the fork */
  async #scan(binlog: AsyncIterable<Buffer>, only?: GtidSet): Promise<void> {
    const transaction = this.#transaction;
    const number = Number(String(this.#wanted).split(':').at(-1));
    const counts = (gtid: Gtid): boolean =>
      only === undefined || containsGtids(only, singleGtid(gtid));
    await pickEvents(binlog, {
      maxEventBytes: transaction.maxEventBytes,
      picks: (gtid, commitUs) => {
        if (gtid.number !== number || this.time !== undefined || !counts(gtid)) return false;
        if (containsGtids(this.#wanted, singleGtid(gtid))) this.time = formatTimeUs(commitUs);
        return this.time !== undefined;
      },
      onEvent: (type, body) => transaction.add(type, body),
      onStatement: (gtid, schema, text) => {
        if (text.startsWith('XA ') || !counts(gtid)) return;
        const set = singleGtid(gtid);
        if (this.time === undefined) this.#earlier = unionGtids(this.#earlier, set);
        if (containsGtids(this.#earlier, set)) return;
        if (DROPS_CONSTRAINT.test(text)) this.droppedKey ??= set;
        for (const table of transaction.tables)
          transaction.problem ??= problemOf(table, set, schema, text);
      },
    });
    if (transaction.problem !== null) throw new UndoRefusal(transaction.problem);
  }
}

function problemOf(
  table: ChangedTable,
  gtid: GtidSet,
  schema: string,
  text: string,
): string | null {
  const kind = kindOfChange(text, schema, table);
  return kind && `a later ${kind} statement (${gtid}) has changed ${nameOf(table)}`;
}
