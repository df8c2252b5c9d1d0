/** Replaces many small segments by one. It reads the local binlog, so it needs no private key. */
import { unionGtids } from '@radondb/api/gtid';
import { isMissing } from '@radondb/runtime/files';
import { StoreError } from '../store/store.ts';
import type { Cut } from './cursor.ts';
import { DIGESTED_BYTES } from './format.ts';
import { type ArchiveTarget, uploadSegment } from './upload.ts';

/** Larger parts are not worth a second upload. */
const SMALL_PART_BYTES = 1024 ** 2;

interface Group {
  cut: Cut;
  readonly keys: string[];
  readonly beganMs: number;
  /** Whether the merged segment is in the store. */
  isStored?: true;
}

export class Merger {
  readonly #target: ArchiveTarget;
  readonly #afterMs: number;
  readonly #groups: Group[] = [];

  /** @param afterMs how long the parts of one merged segment are collected */
  constructor(target: ArchiveTarget, afterMs: number) {
    this.#target = target;
    this.#afterMs = afterMs;
  }

  add(cut: Cut, key: string): void {
    const group = this.#groups.at(-1);
    const mostBytes = this.#target.recipients.length > 0 ? DIGESTED_BYTES : Infinity;
    const adjoins = group?.cut.source === cut.source && group.cut.end === cut.offset;
    if (!adjoins || this.#isDue(group) || cut.end - group.cut.offset > mostBytes) {
      this.#groups.push({ cut, keys: [key], beganMs: performance.now() });
      return;
    }
    group.keys.push(key);
    group.cut = {
      ...group.cut,
      end: cut.end,
      gtids: unionGtids(group.cut.gtids, cut.gtids),
      lastCommitMs: Math.max(group.cut.lastCommitMs, cut.lastCommitMs),
    };
  }

  /** Leaves all segments so far as they are. */
  forget(): void {
    this.#groups.length = 0;
  }

  /** After a failure of the store, the next call continues. @throws StoreError */
  async mergeDue(): Promise<void> {
    const last = this.#groups.at(-1);
    const due = this.#groups.length - (last === undefined || this.#isDue(last) ? 0 : 1);
    for (const group of this.#groups.slice(0, due)) {
      try {
        await this.#merge(group);
      } catch (error) {
        if (error instanceof StoreError) throw error;
        // The file has been purged or cannot be read, so the parts stay.
        group.keys.length = 0;
        if (!isMissing(error)) throw error;
      }
      this.#groups.shift();
    }
  }

  /** Parts are deleted only after the merged segment is stored. */
  async #merge(group: Group): Promise<void> {
    const { store, signal } = this.#target;
    const { cut, keys } = group;
    if (group.isStored !== true) {
      if (keys.length < 2 || (cut.end - cut.offset) / keys.length > SMALL_PART_BYTES) return;
      await uploadSegment(this.#target, cut);
      group.isStored = true;
    }
    for (const key of [...keys]) {
      await store.delete(key, { signal });
      keys.shift();
    }
  }

  #isDue({ beganMs }: Group): boolean {
    return performance.now() - beganMs >= this.#afterMs;
  }
}
