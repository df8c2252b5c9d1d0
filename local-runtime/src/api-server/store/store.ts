import { messageOf } from '@radondb/runtime';
import type { Journal, JournalContent } from '../journal/journal.ts';
import type { JournalRecord } from '../journal/record.ts';
import type { KubeObject } from '../object.ts';
import { History, type StoreEvent } from './history.ts';

/** The object has changed since it was read. */
export class WriteConflict extends Error {
  override readonly name = 'WriteConflict';
}

interface PendingWrite {
  readonly record: JournalRecord;
  readonly done: (object: KubeObject | null) => void;
  readonly failed: (cause: unknown) => void;
}

export interface StoreOptions {
  /** How many changes are remembered for watchers. Each keeps a whole object in memory. */
  readonly historyLimit?: number;
}

const HISTORY_LIMIT = 1_000;
/** Bytes of journal after which a snapshot is written. */
const COMPACT_AFTER_BYTES = 32 * 1024 * 1024;

/**
 * A key-value store of objects with one global revision counter. A write becomes visible to reads
 * and watches only when it is on disk. Concurrent writes share one fsync.
 */
export class Store {
  readonly #journal: Journal;
  readonly #objects: Map<string, KubeObject>;
  readonly #history: History;
  readonly #listeners = new Set<(event: StoreEvent) => void>();
  /** Writes that are not on disk yet. The next write of a key must be based on them. */
  readonly #staged = new Map<string, KubeObject | null>();
  #pending: PendingWrite[] = [];
  #flushing: Promise<void> | null = null;
  #revision: number;
  #stagedRevision: number;
  #failure: Error | null = null;
  readonly #failed = Promise.withResolvers<Error>();
  /** Resolves when a journal write fails. All later writes fail until the server restarts. */
  readonly failed = this.#failed.promise;

  constructor(journal: Journal, content: JournalContent, options: StoreOptions = {}) {
    this.#journal = journal;
    this.#objects = new Map();
    for (const { key, object } of content.records)
      if (object !== null) this.#objects.set(key, object);
    // A new store begins at 1: `resourceVersion: "0"` means "any" to clients.
    this.#revision = Math.max(content.revision, 1);
    this.#stagedRevision = this.#revision;
    this.#history = new History(options.historyLimit ?? HISTORY_LIMIT, this.#revision);
  }

  get revision(): number {
    return this.#revision;
  }

  get oldestRevision(): number {
    return this.#history.oldest;
  }

  get(key: string): KubeObject | undefined {
    return this.#objects.get(key);
  }

  /** Like `get`, but includes staged writes. Pass the result to `write` as `base`. */
  latest(key: string): KubeObject | undefined {
    const staged = this.#staged.get(key);
    return staged === undefined ? this.#objects.get(key) : (staged ?? undefined);
  }

  /** The objects under a prefix at a revision, sorted by key. Null if the revision is too old. */
  list(prefix: string, revision = this.#revision): [string, KubeObject][] | null {
    const state =
      revision >= this.#revision
        ? this.#objects
        : this.#history.rewind(this.#objects, revision, prefix);
    if (state === null) return null;
    return [...state]
      .filter(([key]) => key.startsWith(prefix))
      .sort(([a], [b]) => (a < b ? -1 : 1));
  }

  eventsSince(revision: number): readonly StoreEvent[] | null {
    return this.#history.since(revision);
  }

  /** @returns a function that unsubscribes */
  subscribe(listener: (event: StoreEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Writes an object, or deletes it if `object` is null.
   * @param base the expected current object, or undefined if the key must not exist
   * @returns the stored object with its resourceVersion, or null for a deletion
   * @throws WriteConflict if the current object is not `base`
   */
  async write(
    key: string,
    object: KubeObject | null,
    base: KubeObject | undefined,
  ): Promise<KubeObject | null> {
    if (this.#failure !== null) throw this.#failure;
    if (this.latest(key) !== base) throw new WriteConflict(key);
    this.#stagedRevision += 1;
    const revision = this.#stagedRevision;
    const stored =
      object === null
        ? null
        : { ...object, metadata: { ...object.metadata, resourceVersion: String(revision) } };
    this.#staged.set(key, stored);
    const written = new Promise<KubeObject | null>((done, failed) => {
      this.#pending.push({ record: { revision, key, object: stored }, done, failed });
    });
    this.#flushing ??= this.#flush();
    return await written;
  }

  async #flush(): Promise<void> {
    // Let other writes of the same tick join the batch.
    await null;
    while (this.#pending.length > 0) {
      const batch = this.#pending;
      this.#pending = [];
      try {
        await this.#journal.append(batch.map((one) => one.record));
        for (const one of batch) this.#publish(one);
        if (this.#journal.size > COMPACT_AFTER_BYTES) await this.compact();
      } catch (cause) {
        // The state on disk is now unknown, so no further write is accepted or acknowledged.
        const why = `the journal cannot be written: ${messageOf(cause)}`;
        this.#failure = new Error(why, { cause });
        this.#failed.resolve(this.#failure);
        for (const one of [...batch, ...this.#pending]) one.failed(this.#failure);
        this.#pending = [];
      }
    }
    this.#flushing = null;
  }

  #publish({ record: { revision, key, object }, done }: PendingWrite): void {
    const previous = this.#objects.get(key) ?? null;
    if (object === null) this.#objects.delete(key);
    else this.#objects.set(key, object);
    if (this.#staged.get(key) === object) this.#staged.delete(key);
    this.#revision = revision;
    done(object);
    if (object === null && previous === null) return;
    const type = object === null ? 'DELETED' : previous === null ? 'ADDED' : 'MODIFIED';
    const last = object ?? {
      ...(previous as KubeObject),
      metadata: { ...(previous as KubeObject).metadata, resourceVersion: String(revision) },
    };
    const event: StoreEvent = { type, revision, key, object: last, previous };
    this.#history.add(event);
    for (const listener of this.#listeners) listener(event);
  }

  /** Writes a snapshot, so that the next start need not read the whole journal. */
  async compact(): Promise<void> {
    const records = [...this.#objects].map(([key, object]) => ({
      revision: Number(object.metadata.resourceVersion),
      key,
      object,
    }));
    await this.#journal.compact({ revision: this.#revision, records });
  }

  async close(): Promise<void> {
    await this.#flushing;
    await this.#journal.close();
  }
}
