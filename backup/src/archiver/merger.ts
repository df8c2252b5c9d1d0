/** Replaces many small segments by one. It reads the local binlog, so it needs no private key. */
import { unionGtids } from '@radondb/api/gtid';
import { isMissing } from '@radondb/runtime/files';
import type { Cut } from './cursor.ts';
import { type ArchiveTarget, uploadSegment } from './upload.ts';

/** Larger parts are not worth a second upload. */
const SMALL_PART_BYTES = 1024 ** 2;

interface Group {
  cut: Cut;
  readonly keys: string[];
  readonly beganMs: number;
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
    if (group?.cut.source !== cut.source || group.cut.end !== cut.offset || this.#isDue(group)) {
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

  /** Parts are deleted only after the merged segment is stored. @throws StoreError */
  async mergeDue(): Promise<void> {
    const { store, signal } = this.#target;
    const last = this.#groups.at(-1);
    const due = this.#groups.length - (last === undefined || this.#isDue(last) ? 0 : 1);
    for (const { cut, keys } of this.#groups.splice(0, due)) {
      if (keys.length < 2 || (cut.end - cut.offset) / keys.length > SMALL_PART_BYTES) continue;
      try {
        await uploadSegment(this.#target, cut);
      } catch (error) {
        // The file has been purged.
        if (isMissing(error)) continue;
        throw error;
      }
      for (const key of keys) await store.delete(key, { signal });
    }
  }

  #isDue({ beganMs }: Group): boolean {
    return performance.now() - beganMs >= this.#afterMs;
  }
}
