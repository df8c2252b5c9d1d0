/**
 * Reads an archive at a cost that does not depend on its age. Older segments are summarized in
 * chapters, which are derived from the segments and compared with listings of the store.
 */
import type { GtidSet } from '@radondb/api/gtid';
import { isNotFound, type Store, type StoreCall } from '../store/store.ts';
import { forEachConcurrently, isReadable, readSpans, type StoredArchive } from './catalog.ts';
import {
  boundsOf,
  type Chapter,
  chapterOf,
  compacted,
  type Fingerprint,
  NO_KEYS,
  nameOf,
  type Period,
  withHoles,
  withSegment,
} from './chapters.ts';
import { isDiscarded, newestWriter } from './discarded.ts';
import type { ArchiveWriter, Marker, SegmentHeader, SegmentRef } from './format.ts';
import { IndexCopy } from './index-copy.ts';
import { type CountRange, inBatches, segmentsIn } from './listing.ts';
import { findMarker } from './markers.ts';
import { packed } from './packed-span.ts';

const LIMITS = Object.freeze({
  /** One request lists a chapter. */
  chapterKeys: 500,
  /** Beyond this number, chapters grow instead. */
  mostChapters: 2_048,
  /** Fewer keys are not worth a summary. */
  fewestKeys: 50,
  /** Younger segments may still be merged. They are summarized only beyond `recentKeys`. */
  recentMs: 20 * 60_000,
  recentKeys: 4_000,
  /** The shortest pause between two writes of an index that has only grown a little. */
  saveMs: 10 * 60_000,
});
/** How many chapters one reading compares in turn, of all, the unbacked ones and those with holes. */
const TURNS = Object.freeze({ all: 4, unbacked: 2, holes: 4 });
/** A merge or a retention run can delete a segment between the listing and the read. */
const LISTINGS = 5;
const CHAPTERS_PER_STEP = 100;

export type IndexLimits = Partial<Record<keyof typeof LIMITS, number>>;

export interface IndexOptions extends StoreCall {
  /** A primary that may have stored nothing yet. What its site has discarded is left out. */
  readonly writer?: ArchiveWriter | undefined;
  /** Whether it may write the index to the store. */
  readonly saves?: boolean;
  readonly limits?: IndexLimits | undefined;
}

export interface Reading {
  readonly period?: Period | undefined;
  /** Makes it one of the archiver's regular readings. `backedUp` is a number of GTIDs. */
  readonly audit?: { readonly backedUp: number };
}

interface Listed extends Fingerprint {
  readonly first?: SegmentRef;
  readonly last?: SegmentRef;
}

/** Its methods throw StoreError, and must not run at the same time. */
export class ArchiveIndex {
  readonly #store: Store;
  readonly #timeline: string;
  readonly #options: IndexOptions;
  readonly #call: StoreCall;
  readonly #limits: Readonly<Record<keyof typeof LIMITS, number>>;
  readonly #copy: IndexCopy;
  /** Of the segments after the last chapter. */
  readonly #headers = new Map<string, SegmentHeader>();
  /** Counts whose chapters may have changed. */
  readonly #touched = new Set<number>();
  readonly #turns = { all: 0, unbacked: 0, holes: 0 };
  #chapters: readonly Chapter[] = [];
  #newest: ArchiveWriter | undefined;
  #markerKey: string | undefined;
  #unsaved = { isChanged: false, hasGrown: false, markers: 0 };
  #savedMs = Number.NEGATIVE_INFINITY;
  #roundBeganMs: number | undefined;
  #auditedMs: number | undefined;

  /** @param timeline from `timelineFolder` */
  constructor(store: Store, timeline: string, options: IndexOptions = {}) {
    this.#store = store;
    this.#timeline = timeline;
    this.#options = options;
    this.#call = { signal: options.signal };
    this.#limits = { ...LIMITS, ...options.limits };
    this.#copy = new IndexCopy(store, timeline, this.#call);
  }

  /** Every segment has been compared with a listing of the store since this Unix time. */
  get auditedMs(): number | undefined {
    return this.#auditedMs;
  }

  /** Says that a segment that ends with this many GTIDs has been stored or marked as damaged. */
  touch(count: number): void {
    this.#touched.add(count);
  }

  /** The newest marker, whether or not it was discarded. */
  async marker(): Promise<Marker | null> {
    await this.#learn();
    const found = await findMarker(this.#store, this.#timeline, this.#markerKey, this.#call);
    this.#markerKey = found?.key;
    this.#unsaved.markers += found?.older ?? 0;
    return found?.marker ?? null;
  }

  /** The whole archive. Outside the period and the newest segments, its spans are summaries. */
  async read({ period, audit }: Reading = {}): Promise<StoredArchive> {
    // The marker is read first, so that every segment that it covers is in the listing.
    const marker = await this.marker();
    this.#newest = newestWriter([this.#options.writer, marker?.writer]);
    const isRoundOver = (): boolean => this.#chapters.every(({ upTo }) => upTo >= this.#turns.all);
    if (audit && isRoundOver()) this.#roundBeganMs = Date.now();
    await this.#compare(this.#due(period, audit));
    for (let listing = 1; ; listing += 1) {
      try {
        const read = await this.#readOn(period);
        await this.#save();
        if (audit && isRoundOver()) this.#auditedMs = this.#roundBeganMs;
        const isValid = marker !== null && !isDiscarded(marker, this.#newest);
        return { marker: isValid ? marker : null, ...read };
      } catch (error) {
        if (!isNotFound(error) || listing === LISTINGS) throw error;
      }
    }
  }

  /** After `read`: the segments that were stored after this time, by the store's clock. */
  async *storedAfter(sinceMs: number): AsyncGenerator<SegmentRef> {
    const runs = this.#runsOf(this.#chapters.filter(({ modifiedMs }) => modifiedMs > sinceMs));
    for (const range of [...runs.map((it) => it.range), { after: this.#end }])
      for await (const it of this.#list(range)) if (it.modifiedMs > sinceMs) yield it;
  }

  get #end(): number {
    return this.#chapters.at(-1)?.upTo ?? 0;
  }

  /** Starts from the stored index. Where another one differs later, the segments decide. */
  async #learn(): Promise<void> {
    for (const other of await this.#copy.news()) {
      this.#markerKey ??= other.markerKey;
      if (this.#chapters.length === 0) {
        this.#chapters = other.chapters;
        this.#turns.all = other.auditedFrom;
        continue;
      }
      const idOf = ({ upTo, sum, unreadable }: Chapter): string =>
        [upTo, sum, unreadable.length].join();
      const same = new Set(other.chapters.map(idOf));
      for (const it of this.#chapters) if (!same.has(idOf(it))) this.touch(it.upTo);
    }
  }

  #due(period: Period | undefined, audit: Reading['audit']): readonly Chapter[] {
    const chapters = this.#chapters;
    const inTurn = (turn: keyof typeof TURNS, among: readonly Chapter[]): readonly Chapter[] => {
      const below = among.filter(({ upTo }) => upTo < this.#turns[turn]);
      const taken = (below.length > 0 ? below : among).slice(-TURNS[turn]);
      this.#turns[turn] = taken[0]?.upTo ?? 0;
      return taken;
    };
    const unbacked = chapters.filter(({ upTo }) => upTo > (audit?.backedUp ?? 0));
    return [
      ...inTurn('holes', withHoles(chapters)),
      ...(audit ? [...inTurn('all', chapters), ...inTurn('unbacked', unbacked)] : []),
      ...(period ? chapters.slice(...boundsOf(chapters, period)) : []),
    ];
  }

  /**
   * Retention and lifecycle rules delete the oldest segments, and merges change the newest, so both
   * ends are always compared. So are the neighbors of a chapter that has changed.
   */
  async #compare(due: readonly Chapter[]): Promise<void> {
    for (const { upTo } of due) this.touch(upTo);
    const compared = new Set<Chapter>();
    for (;;) {
      const chapters = this.#chapters;
      const counts = [...this.#touched];
      const wanted = new Set(counts.map((count) => chapters.find(({ upTo }) => upTo >= count)));
      wanted.add(chapters[0]).add(chapters.at(-1));
      const next = chapters.filter((it) => wanted.has(it) && !compared.has(it));
      for (const run of this.#runsOf(next)) {
        for (const [chapter, modifiedMs] of await this.#unchanged(run)) {
          const current = { ...chapter, modifiedMs };
          this.#replace(chapter, [current]);
          compared.add(current);
        }
        for (const chapter of run.chapters.filter((it) => this.#chapters.includes(it))) {
          const { after, upTo } = this.#rangeOf(chapter);
          for (const part of await this.#readAgain(chapter)) compared.add(part);
          this.#touched.add(after).add(upTo + 1);
        }
      }
      for (const count of counts) this.#touched.delete(count);
      if (next.length === 0) return;
    }
  }

  /** Those that the store still has as they were summarized, with their newest `modifiedMs`. */
  async #unchanged(run: Run): Promise<ReadonlyMap<Chapter, number>> {
    const listings = new Map<Chapter, Listed>();
    let index = 0;
    for await (const segment of this.#list(run.range)) {
      while (segment.to > (run.chapters[index]?.upTo ?? Infinity)) index += 1;
      const chapter = run.chapters[index];
      if (chapter === undefined) break;
      const { first = segment, ...print }: Listed = listings.get(chapter) ?? NO_KEYS;
      listings.set(chapter, { ...withSegment(print, segment), first, last: segment });
    }
    const unchanged = new Map<Chapter, number>();
    await forEachConcurrently([...listings], async ([chapter, listed]) => {
      if (listed.keys !== chapter.keys || listed.sum !== chapter.sum) return;
      // A listing does not show that objects have moved to or from a cold storage class.
      const unreadable = new Set(chapter.unreadable.map(({ key }) => key));
      const samples = [listed.first, listed.last, ...chapter.unreadable];
      for (const key of new Set(samples.flatMap((it) => (!it || it.isDamaged ? [] : [it.key]))))
        if ((await isReadable(this.#store, key, this.#call)) === unreadable.has(key)) return;
      unchanged.set(chapter, listed.modifiedMs);
    });
    return unchanged;
  }

  async #readAgain(chapter: Chapter): Promise<readonly Chapter[]> {
    const parts: Chapter[] = [];
    const listing = this.#list(this.#rangeOf(chapter));
    for await (const batch of inBatches(listing, this.#limits.chapterKeys))
      parts.push(await this.#summarize(batch));
    this.#replace(chapter, parts);
    this.#unsaved.isChanged = true;
    return parts;
  }

  async #summarize(segments: readonly SegmentRef[]): Promise<Chapter> {
    let isWhole = true;
    // While retention runs, no listing of the oldest segments stays true for long enough.
    const onDeleted = (): void => {
      isWhole = false;
    };
    const options = { ...this.#call, writer: this.#newest, onDeleted };
    const read = await readSpans(this.#store, segments, options);
    const chapter = chapterOf(this.#timeline, segments, read);
    // No listing has this sum, so the chapter is read again even if the segment comes back.
    return isWhole ? chapter : { ...chapter, sum: Math.abs(chapter.sum - 1) };
  }

  /** Reads what follows the last chapter, and the period. */
  async #readOn(period: Period | undefined): Promise<Omit<StoredArchive, 'marker'>> {
    const recent = await this.#summarizeOlder();
    const read = async (segments: readonly SegmentRef[], cache?: Map<string, SegmentHeader>) =>
      await readSpans(this.#store, segments, { ...this.#call, writer: this.#newest, cache });
    this.#noteWriters(this.#chapters);
    const tail = await read(recent, this.#headers);
    this.#noteWriters([tail]);
    for (const chapter of this.#chapters.filter((it) => this.#hasOtherDiscards(it)))
      await this.#readAgain(chapter);
    this.#compact();
    const chapters = this.#chapters;
    const [start, end] = period && !period.staysSummarized ? boundsOf(chapters, period) : [0, 0];
    const parts: Omit<StoredArchive, 'marker'>[] = [...chapters, tail];
    if (start < end) {
      const isToEnd = end === chapters.length;
      const after = chapters[start - 1]?.upTo ?? 0;
      const range = { after, upTo: isToEnd ? Infinity : (chapters[end - 1]?.upTo ?? 0) };
      const opened: Omit<StoredArchive, 'marker'>[] = [];
      for await (const batch of inBatches(this.#list(range), this.#limits.recentKeys)) {
        const { spans, unreadable } = await read(batch, new Map(this.#headers));
        opened.push({ spans: spans.map(packed), unreadable });
      }
      parts.splice(start, isToEnd ? parts.length : end - start, ...opened);
    }
    return {
      spans: parts.flatMap((it) => it.spans),
      unreadable: parts.flatMap((it) => it.unreadable),
    };
  }

  /** Adds chapters for the segments after the last one. @returns those that are too recent */
  async #summarizeOlder(): Promise<readonly SegmentRef[]> {
    const { chapterKeys, fewestKeys, recentMs, recentKeys } = this.#limits;
    const recent: SegmentRef[] = [];
    let added = 0;
    for await (const batch of inBatches(this.#list({ after: this.#end }), chapterKeys)) {
      recent.push(...batch);
      for (;;) {
        const young = recent.findIndex(({ lastCommitMs }) => lastCommitMs > Date.now() - recentMs);
        const old = young < 0 ? recent.length : Math.max(young, recent.length - recentKeys);
        if (old < fewestKeys) break;
        const last = recent[Math.min(old, chapterKeys) - 1]?.to;
        const taken = recent.splice(0, recent.findLastIndex(({ to }) => to === last) + 1);
        this.#chapters = [...this.#chapters, await this.#summarize(taken)];
        added += 1;
        this.#unsaved.hasGrown = true;
        this.#unsaved.isChanged ||= added > 2;
        if (added % CHAPTERS_PER_STEP !== 0) continue;
        // The first reading of a large archive takes long, and the next process continues it.
        this.#compact();
        await this.#save();
      }
    }
    return recent;
  }

  #noteWriters(parts: readonly Pick<StoredArchive, 'spans'>[]): void {
    const writers = new Set(parts.flatMap(({ spans }) => spans.map(({ writer }) => writer)));
    this.#newest = newestWriter([this.#newest, ...writers]);
  }

  /** Whether the newest primary has discarded other segments than those that were left out. */
  #hasOtherDiscards({ spans, discardedBy }: Chapter): boolean {
    const newest = this.#newest;
    if (discardedBy !== undefined && discardedBy !== (newest && nameOf(newest))) return true;
    return spans.some((span) => isDiscarded(span, newest));
  }

  #compact(): void {
    this.#chapters = compacted(this.#chapters, this.#limits.chapterKeys, this.#limits.mostChapters);
  }

  async #save(): Promise<void> {
    if (this.#options.saves !== true) return;
    const { isChanged, hasGrown, markers } = this.#unsaved;
    const isStale = hasGrown || (this.#chapters.length > 0 && !this.#copy.isCurrent);
    const isDue = performance.now() - this.#savedMs >= this.#limits.saveMs;
    if (!isChanged && !(isStale && isDue) && markers < this.#limits.chapterKeys) return;
    const content = { chapters: this.#chapters, markerKey: this.#markerKey };
    if (!(await this.#copy.replace({ ...content, auditedFrom: this.#turns.all }))) return;
    this.#unsaved = { isChanged: false, hasGrown: false, markers: 0 };
    this.#savedMs = performance.now();
  }

  #list(range: CountRange): AsyncGenerator<SegmentRef> {
    return segmentsIn(this.#store, this.#timeline, range, this.#call);
  }

  #replace(chapter: Chapter, parts: readonly Chapter[]): void {
    this.#chapters = this.#chapters.toSpliced(this.#chapters.indexOf(chapter), 1, ...parts);
  }

  #rangeOf(chapter: Chapter): Required<CountRange> {
    const previous = this.#chapters[this.#chapters.indexOf(chapter) - 1];
    return { after: previous?.upTo ?? 0, upTo: chapter.upTo };
  }

  /** Consecutive chapters share one listing. */
  #runsOf(chapters: readonly Chapter[]): readonly Run[] {
    const runs: Run[] = [];
    for (const chapter of chapters) {
      const [range, last] = [this.#rangeOf(chapter), runs.at(-1)];
      if (last?.range.upTo !== range.after) runs.push({ range, chapters: [chapter] });
      else {
        last.range = { after: last.range.after, upTo: range.upTo };
        last.chapters.push(chapter);
      }
    }
    return runs;
  }
}

interface Run {
  range: Required<CountRange>;
  readonly chapters: Chapter[];
}

/**
 * The archive for a reader that has `gtids`. Every span that adds to them has its segments.
 * @param timeline from `timelineFolder`
 * @throws StoreError
 */
export async function readArchiveAfter(
  store: Store,
  timeline: string,
  gtids: GtidSet,
  call: StoreCall = {},
): Promise<StoredArchive> {
  return await new ArchiveIndex(store, timeline, call).read({ period: { after: gtids } });
}
