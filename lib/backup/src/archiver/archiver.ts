/**
 * The primary's archiver. The tail loop uploads new transactions. The housekeeping loop runs
 * `Housekeeping` periodically, and never delays the tail.
 */
import { isDeepStrictEqual } from 'node:util';
import {
  containsGtids,
  countGtids,
  EMPTY_GTIDS,
  isEmptyGtids,
  subtractGtids,
  unionGtids,
} from '@radondb/api/gtid';
import { messageOf, pause } from '@radondb/runtime';
import { ArchiveIndex, type IndexLimits } from './archive-index.ts';
import { listSegments, readSpans } from './catalog.ts';
import type { Archive } from './chain.ts';
import { isDiscarded } from './discarded.ts';
import { Housekeeping } from './housekeeping.ts';
import type { History } from './ledger.ts';
import { Merger } from './merger.ts';
import type { ArchiverState } from './messages.ts';
import { Progress } from './progress.ts';
import { Tail, type Watermark } from './tail.ts';
import type { ArchiveTarget } from './upload.ts';

const TIMES = Object.freeze({
  /** Between surveys, and between markers. */
  housekeepingMs: 60_000,
  /** The shortest pause, while a backup or the filling of a hole is awaited. */
  eagerMs: 1_000,
  mergeMs: 600_000,
  retryMs: 1_000,
});

export interface ArchiverParts {
  readonly target: ArchiveTarget;
  readonly series?: string | undefined;
  readHistory(archive: Archive): Promise<History>;
  onState(state: ArchiverState): void;
  readonly times?: Partial<Record<keyof typeof TIMES, number>>;
  readonly limits?: IndexLimits;
}

/** A condition that a survey may soon find resolved. */
type Pending =
  | { readonly kind: 'store-error' | 'foreign-history' | 'first-upload' }
  | { readonly kind: 'gap'; readonly needsBackup: boolean; readonly missing: string };

export class Archiver {
  readonly #parts: ArchiverParts;
  readonly #times: Readonly<Record<keyof typeof TIMES, number>>;
  readonly #progress: Progress;
  readonly #housekeeping: Housekeeping;
  readonly #merger: Merger;
  readonly #index: ArchiveIndex;
  readonly #errors = new Map<'tail' | 'housekeeping', string>();
  #wake: () => void = () => {};

  constructor(parts: ArchiverParts, first: Watermark) {
    this.#parts = parts;
    this.#times = { ...TIMES, ...parts.times };
    this.#merger = new Merger(parts.target, this.#times.mergeMs);
    const { store, timeline, writer, signal } = parts.target;
    const options = { writer, signal, saves: true, limits: parts.limits };
    this.#index = new ArchiveIndex(store, timeline, options);
    this.#progress = new Progress(first);
    this.#housekeeping = new Housekeeping(this.#progress, {
      ...parts,
      index: this.#index,
      merger: this.#merger,
      intervalMs: this.#times.housekeepingMs,
    });
  }

  advance(watermark: Watermark): void {
    this.#progress.watermark = watermark;
    this.#wake();
  }

  /** Resolves when the target's signal aborts. Failures are reported and retried. */
  async run(): Promise<void> {
    this.#parts.target.signal.addEventListener('abort', () => this.#wake(), { once: true });
    await Promise.all([this.#tailLoop(), this.#housekeepingLoop()]);
  }

  /** Archives the first watermark and ends. Failures are retried until the target's signal aborts. */
  async finish(): Promise<void> {
    const work = async (): Promise<void> => {
      this.#progress.tail ??= await this.#openTail();
      // The agent waits longer for a store that has answered.
      this.#publish();
      await this.#catchUp(this.#progress.watermark);
      // The survey of a large store can take longer than the agent waits.
      this.#publish();
      if (!this.#progress.isForeign() && this.#progress.watermark.atMs > 0)
        await this.#housekeeping.markIfDue();
      await this.#housekeeping.survey();
      if (!this.#progress.isForeign()) await this.#housekeeping.fillHoles();
    };
    while (!(await this.#attempt('tail', work))) {
      await this.#pause(this.#times.retryMs);
      this.#parts.target.signal.throwIfAborted();
    }
  }

  async #tailLoop(): Promise<void> {
    const { signal } = this.#parts.target;
    while (!signal.aborted) {
      const watermark = this.#progress.watermark;
      const isDone = await this.#attempt('tail', () => this.#catchUp(watermark));
      if (!isDone || this.#progress.isForeign()) await this.#pause(this.#times.retryMs);
      else if (watermark === this.#progress.watermark && !signal.aborted)
        await new Promise<void>((resolve) => (this.#wake = resolve));
    }
  }

  async #catchUp(watermark: Watermark): Promise<void> {
    const progress = this.#progress;
    if (progress.isForeign()) return;
    progress.tail ??= await this.#openTail();
    while (!progress.isForeign()) {
      const next = await progress.tail.next(watermark);
      if (next === null) break;
      this.#merger.add(next.cut, next.uploaded.key);
      this.#errors.delete('tail');
      progress.recordUpload(next.uploaded);
      // A long backlog is reported as it shrinks.
      if (!containsGtids(progress.tail.passed, watermark.gtids)) this.#publish();
    }
    if (containsGtids(progress.tail.passed, watermark.gtids)) progress.caughtUp = watermark;
  }

  /** Reads only the end of the archive, so that a new primary resumes quickly. */
  async #openTail(): Promise<Tail> {
    const { target } = this.#parts;
    const { spans, marker } = await this.#readEnd();
    this.#progress.checkHistory({ spans, marker }, target.writer);
    const ends = [
      ...spans.flatMap((it) => [it.before, it.gtids]),
      ...(marker ? [marker.gtids] : []),
    ];
    const isUsable = ends.length > 0 && !this.#progress.isForeign();
    return new Tail(target, isUsable ? ends.reduce((all, set) => unionGtids(all, set)) : null);
  }

  async #readEnd(): Promise<Archive> {
    const { store, timeline, writer, signal } = this.#parts.target;
    const marker = await this.#index.marker();
    if (marker === null || isDiscarded(marker, writer)) return await this.#index.read();
    const after = Math.max(0, countGtids(marker.gtids) - 1);
    const segments = await listSegments(store, timeline, { signal, after });
    return { marker, spans: (await readSpans(store, segments, { signal, writer })).spans };
  }

  async #housekeepingLoop(): Promise<void> {
    const { housekeepingMs, eagerMs } = this.#times;
    let previous: Pending | null = null;
    let sinceMs = 0;
    while (!this.#parts.target.signal.aborted) {
      // At a start, new transactions come first.
      if (this.#progress.tail === null) {
        await this.#pause(eagerMs / 10);
        continue;
      }
      await this.#attempt('housekeeping', () => this.#housekeeping.runOnce());
      const pending = this.#pending();
      if (!isDeepStrictEqual(pending, previous)) sinceMs = performance.now();
      previous = pending;
      // The longer nothing changes, the less often the store is surveyed.
      const backoffMs = Math.max(eagerMs, (performance.now() - sinceMs) / 10);
      await this.#pause(pending === null ? housekeepingMs : Math.min(housekeepingMs, backoffMs));
    }
  }

  #pending(): Pending | null {
    if (this.#errors.has('housekeeping')) return { kind: 'store-error' };
    if (this.#progress.isForeign()) return { kind: 'foreign-history' };
    if (this.#progress.caughtUp === null) return { kind: 'first-upload' };
    const { backups, windows } = this.#progress.ledger;
    const last = backups?.length ? windows.at(-1) : undefined;
    const hasWindow = last !== undefined && last.toMs >= last.fromMs && last.stop === undefined;
    const missing = this.#progress.missing();
    if (hasWindow && isEmptyGtids(missing)) return null;
    return { kind: 'gap', needsBackup: !hasWindow, missing: String(missing) };
  }

  async #attempt(loop: 'tail' | 'housekeeping', work: () => Promise<void>): Promise<boolean> {
    try {
      await work();
      this.#errors.delete(loop);
    } catch (error) {
      this.#progress.uploads.failures += 1;
      this.#errors.set(loop, messageOf(error));
    }
    if (!this.#parts.target.signal.aborted) this.#publish();
    return !this.#errors.has(loop);
  }

  #publish(): void {
    const { archived, backups, windows } = this.#progress.ledger;
    const isOwn = !this.#progress.isForeign();
    const missing = isOwn ? this.#progress.missing() : EMPTY_GTIDS;
    const open = windows.filter(({ fromMs, toMs }) => isOwn && toMs >= fromMs);
    this.#parts.onState({
      caughtUpMs: this.#progress.caughtUp?.monotonicMs ?? null,
      archived: isOwn ? String(archived) : '',
      missing: String(missing),
      unprotected: String(subtractGtids(missing, this.#progress.ledger.restorable)),
      survey: backups && {
        hasBackup: backups.length > 0,
        isUpgraded: this.#housekeeping.isOfEarlierSeries(backups.at(-1)),
        windows: open.map(({ fromMs, toMs }) => ({ fromMs, toMs })),
        laterWrites: this.#housekeeping.laterWrites,
        check: this.#housekeeping.check,
        failedReplay: windows.at(-1)?.stop?.gtid,
      },
      foreign: String(this.#progress.foreign),
      error: this.#errors.get('tail') ?? this.#errors.get('housekeeping') ?? null,
      refusesDeletes: this.#housekeeping.refusesDeletes,
      keepsVersions: this.#parts.target.store.keepsVersions === true,
      uploads: { ...this.#progress.uploads },
    });
  }

  async #pause(ms: number): Promise<void> {
    await pause(ms, this.#parts.target.signal);
  }
}
