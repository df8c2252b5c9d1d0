/** A store in Azure Blob Storage or Google Cloud Storage. */

import { codeOf, messageOf } from '@radondb/runtime';
import type { Bucket, Finish, Page, Query, Request } from './bucket.ts';
import { download } from './download.ts';
import { sendParts } from './parts.ts';
import { IDLE_TIMEOUT_MS, Repeater } from './repeater.ts';
import {
  asFolder,
  type Chunks,
  isNotFound,
  type PutCall,
  type Store,
  type StoreCall,
  type StoredObject,
  StoreError,
  type StoreOptions,
} from './store.ts';
import { chunksOf, within } from './time-limit.ts';
import { commit, consistsOf, writtenPart } from './written.ts';

/** The SDKs do not report an idle upload, so one gets another idle timeout for this many bytes. */
const BYTES_PER_TIMEOUT = 2 * 1024 ** 2;

export class BucketStore implements Store {
  readonly description: string;
  readonly #bucket: Bucket;
  readonly #prefix: string;
  readonly #repeater: Repeater;
  readonly #idleMs: number;

  constructor(bucket: Bucket, prefix: string | undefined, options: StoreOptions) {
    this.#bucket = bucket;
    this.#prefix = asFolder(prefix ?? '');
    this.#repeater = new Repeater(options);
    this.#idleMs = options.idleTimeoutMs ?? IDLE_TIMEOUT_MS;
    this.description = `${bucket.url}/${this.#prefix}`.slice(0, -1);
  }

  get keepsVersions(): boolean {
    return this.#bucket.keepsVersions;
  }

  async put(key: string, body: Uint8Array | Chunks, call: PutCall = {}): Promise<void> {
    const name = this.#prefix + key;
    const request = this.#requests('write', key, call);
    const finish: Finish = (send, bytes, parts) =>
      commit(
        (onAttempt) =>
          request((signal) => {
            onAttempt();
            return send(signal);
          }, bytes),
        () => consistsOf(this.get(key, call), parts()),
      );
    const write = (whole: Buffer): Promise<void> =>
      finish(
        (signal) => this.#bucket.write(name, whole, signal),
        whole.length,
        () => [writtenPart(whole)],
      );
    if (body instanceof Uint8Array)
      return await write(Buffer.from(body.buffer, body.byteOffset, body.length));
    const upload = this.#bucket.upload(name, request, finish);
    await sendParts(
      body,
      this.#bucket.partBytes(call.maxBytes ?? 0),
      (part, number, isLast) =>
        isLast && number === 1 ? write(part) : upload(part, number, isLast),
      call.buffers,
    );
  }

  get(key: string, call: StoreCall = {}): Chunks {
    const request = this.#requests('read', key, call);
    return download(
      async (from) => {
        const response = await request((signal) =>
          this.#bucket.read(this.#prefix + key, from, signal),
        );
        return { ...response, body: chunksOf(response.body, this.#idleMs, call.signal) };
      },
      (cause) => this.#failure('read', key, cause),
      call.signal,
    );
  }

  async *list(
    folder: string,
    call: StoreCall & { readonly startAfter?: string | undefined } = {},
  ): AsyncIterable<StoredObject> {
    const { startAfter = '' } = call;
    const from = startAfter > folder ? this.#prefix + startAfter : undefined;
    for await (const { objects } of this.#pages(folder, { from }, call)) {
      for (const object of objects) {
        const key = object.key.slice(this.#prefix.length);
        // Web consoles create an empty object for each folder.
        if (key > startAfter && !key.endsWith('/')) yield { ...object, key };
      }
    }
  }

  async folders(folder: string, call: StoreCall = {}): Promise<readonly string[]> {
    const names: string[] = [];
    for await (const { folders } of this.#pages(folder, { byFolder: true }, call))
      names.push(...folders.map((it) => it.slice(this.#prefix.length + folder.length, -1)));
    return names;
  }

  async delete(key: string, call: StoreCall = {}): Promise<void> {
    const request = this.#requests('delete', key, call);
    try {
      await request((signal) => this.#bucket.delete(this.#prefix + key, signal));
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
  }

  /** Both services discard the parts of an unfinished upload after a week. */
  async discardUnfinished(): Promise<void> {}

  /** The connections belong to the SDKs, and idle ones do not keep the process alive. */
  close(): void {}

  async *#pages(folder: string, more: Partial<Query>, call: StoreCall): AsyncIterable<Page> {
    const request = this.#requests('list', folder, call);
    let token: string | undefined;
    do {
      const query = { ...more, prefix: this.#prefix + folder, token };
      const page: Page = await request((signal) => this.#bucket.list(query, signal));
      yield page;
      ({ token } = page);
    } while (token);
  }

  #requests(verb: string, key: string, { signal }: StoreCall): Request {
    return (send, bytes = 0) =>
      this.#repeater.run(
        () => within(this.#idleMs * (1 + bytes / BYTES_PER_TIMEOUT), signal, send),
        (cause) => this.#failure(verb, key, cause),
        signal,
      );
  }

  /** The SDK's error is not kept as the cause, because it refers to the signed request. */
  #failure(verb: string, key: string, error: unknown): StoreError {
    if (error instanceof StoreError) return error;
    const [code, reason] = this.#bucket.explain(error);
    // The query of a URL can hold a SAS token or the ID of an upload session.
    const [line = ''] = messageOf(error).replaceAll(/\?\S+/g, '').split('\n', 1);
    const detail = line.trim() || codeOf(error);
    const what = `${verb} ${this.description}/${key}`;
    return new StoreError(code, `Cannot ${what}: ${reason}${detail && ` (${detail})`}`);
  }
}
