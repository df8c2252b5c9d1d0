/** A primary's archiver. The binlog is a model; surveys, markers and windows are the real ones. */
import { hash } from 'node:crypto';
import { timelineFolder } from '@radondb/api/backup';
import { containsGtids, EMPTY_GTIDS, subtractGtids } from '@radondb/api/gtid';
import { ArchiveIndex } from '../../src/archiver/archive-index.ts';
import { type ArchiveWriter, encodeSegmentHeader } from '../../src/archiver/format.ts';
import { historyReader } from '../../src/archiver/history.ts';
import { Housekeeping } from '../../src/archiver/housekeeping.ts';
import { Progress } from '../../src/archiver/progress.ts';
import { recordReplacement } from '../../src/archiver/replacement.ts';
import type { Window, World } from './world.ts';

/** Positions in the history. */
interface Cut {
  readonly from: number;
  readonly to: number;
}

export class Primary {
  readonly writer: ArchiveWriter;
  readonly index: ArchiveIndex;
  /** Where each binlog file begins in the history. */
  files: number[];
  readonly #world: World;
  readonly #progress: Progress;
  readonly #housekeeping: Housekeeping;
  #passed: number | undefined;
  #unmerged: (Cut & { readonly key: string })[] = [];

  constructor(world: World, writer: ArchiveWriter, files: number[]) {
    const { store, timeline, replaces, limits } = world;
    this.#world = world;
    this.writer = writer;
    this.files = files;
    const target = { store, timeline: timelineFolder(timeline), writer };
    this.index = new ArchiveIndex(store, target.timeline, { writer, saves: true, limits });
    this.#progress = new Progress({ gtids: world.executed });
    const readHistory = historyReader(store, timeline, {}, { replaces, base: writer.base });
    this.#housekeeping = new Housekeeping(this.#progress, {
      target,
      index: this.index,
      intervalMs: 0,
      readHistory,
    });
  }

  get isForeign(): boolean {
    return this.#progress.isForeign();
  }

  /** Jobs wait for this. */
  get ownsTimeline(): boolean {
    return this.#progress.ledger.backups !== null && !this.isForeign;
  }

  /** `status.recoverable`. */
  get windows(): readonly Window[] {
    return this.#progress.ledger.windows.filter((it) => !this.isForeign && it.toMs >= it.fromMs);
  }

  /** Uploads the new transactions. */
  async tail(): Promise<void> {
    const { store, timeline, replaces, history, executed } = this.#world;
    const progress = this.#progress;
    progress.watermark = { gtids: executed, atMs: Date.now() };
    if (this.#passed === undefined) {
      if (replaces !== undefined) await recordReplacement(store, timeline, replaces, {});
      progress.checkHistory(await this.index.read(), this.writer);
      this.#passed = this.files.at(-1);
    }
    if (this.isForeign) return;
    for (const cut of this.#cuts((at) => at >= this.#passed))
      this.#unmerged.push({ ...cut, key: await this.#upload(cut) });
    this.#passed = history.length;
    progress.caughtUp = progress.watermark;
  }

  /** It ends with a survey, as a later round would: the status may lag by one round. */
  async housekeeping(): Promise<void> {
    await this.tail();
    if (!this.ownsTimeline) await this.#housekeeping.survey();
    if (this.isForeign) return;
    await this.#housekeeping.markIfDue();
    await this.#housekeeping.survey();
    const { archived } = this.#progress.ledger;
    const holes = this.#cuts((at) => !containsGtids(archived, this.#world.history[at].own));
    for (const cut of holes) {
      await this.#upload(cut);
      this.index.touch(cut.to);
    }
    if (holes.length > 0) await this.#housekeeping.survey();
  }

  async merge(): Promise<void> {
    const parts = this.#unmerged.splice(0).filter(({ from }) => from >= this.files.at(-1));
    if (parts.length < 2 || this.isForeign) return;
    await this.#upload({ from: parts[0].from, to: parts.at(-1).to });
    for (const { key } of parts) await this.#world.store.delete(key);
  }

  #cuts(isWanted: (at: number) => boolean): readonly Cut[] {
    const cuts: Cut[] = [];
    for (let at = this.files[0]; at < this.#world.history.length; at += 1) {
      if (!isWanted(at)) continue;
      const continues = cuts.at(-1)?.to === at && !this.files.includes(at);
      cuts.push({ from: continues ? cuts.pop().from : at, to: at + 1 });
    }
    return cuts;
  }

  async #upload({ from, to }: Cut): Promise<string> {
    const { store, timeline, history } = this.#world;
    const content = history.slice(from, to);
    const body = Buffer.from(JSON.stringify(content.map(({ id }) => id)));
    const before = history[from - 1]?.executed ?? EMPTY_GTIDS;
    const file = [this.writer, this.files.findLast((start) => start <= from)];
    const header = {
      writer: this.writer,
      source: hash('sha256', JSON.stringify(file)).slice(0, 12),
      before,
      gtids: subtractGtids(history[to - 1].executed, before),
      lastCommitMs: Math.max(...content.map(({ commitUs }) => commitUs / 1_000)),
      bytes: body.length,
      stored: { bytes: body.length, sha256: hash('sha256', body) },
    };
    const { key, line } = encodeSegmentHeader(timelineFolder(timeline), header);
    await store.put(key, Buffer.concat([line, body]));
    this.#progress.recordUpload({ key, header, storedBytes: body.length });
    return key;
  }
}
