/** A store in memory that counts requests as a bucket bills them. */

import { hash } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { setImmediate } from 'node:timers/promises';
import { backupFolder } from '@radondb/api/backup';
import { StoreError } from '../../src/store/store.ts';
import { aManifest } from '../backups/a-backup.ts';
import { commitMsOf, TIMELINE } from './an-archive.ts';

const PAGE_KEYS = 1_000;
const NOTHING_GENERATED = { from: () => [], get: () => undefined };

export class MemoryStore {
  description = 'memory';
  objects = new Map();
  requests = { list: 0, get: 0, put: 0, delete: 0 };
  /** Called before each request. It may throw. */
  before = (_method, _key) => {};
  /** The clock that dates its objects. Without it, each object is a millisecond newer. */
  now;
  #generated;
  #deleted = new Set();
  #clockMs = Date.now();

  /** @param generated objects that are computed on demand, so that they need no memory */
  constructor(generated = NOTHING_GENERATED) {
    this.#generated = generated;
  }

  /** The requests that `work` makes. */
  async count(work) {
    this.requests = { list: 0, get: 0, put: 0, delete: 0 };
    await work();
    return { ...this.requests };
  }

  async put(key, body) {
    this.#request('put', key);
    this.set(key, body instanceof Uint8Array ? Buffer.from(body) : await buffer(body));
  }

  set(key, content) {
    this.#clockMs = this.now?.() ?? this.#clockMs + 1;
    this.objects.set(key, { key, bytes: content.length, modifiedMs: this.#clockMs, content });
  }

  async *get(key) {
    this.#request('get', key);
    const content = this.objects.get(key)?.content;
    const chunks = content ? [content] : !this.#deleted.has(key) && this.#generated.get(key);
    if (!chunks) throw new StoreError('STORE_NOT_FOUND', `${key} does not exist`);
    yield* chunks;
  }

  async *list(prefix, { startAfter = '' } = {}) {
    if (!prefix.endsWith('/')) throw new Error(`${prefix} is no folder`);
    this.#request('list', prefix);
    let listed = 0;
    const from = startAfter < prefix ? prefix : startAfter;
    for (const { key, bytes, modifiedMs } of this.#from(from)) {
      if (!key.startsWith(prefix)) return;
      if (listed > 0 && listed % PAGE_KEYS === 0) {
        this.#request('list', prefix);
        // As with a real store, the event loop turns. Node frees combined signals only then.
        await setImmediate();
      }
      listed += 1;
      if (key > startAfter) yield { key, bytes, modifiedMs };
    }
  }

  async folders(folder) {
    this.#request('list', folder);
    const below = [...this.objects.keys()].filter((key) => key.startsWith(folder));
    return [...new Set(below.map((key) => key.slice(folder.length).split('/')[0]))].toSorted();
  }

  async delete(key) {
    this.#request('delete', key);
    if (!this.objects.delete(key)) this.#deleted.add(key);
  }

  async discardUnfinished() {}

  /** A backup without data that has the transactions up to `last`. */
  addBackup(last, gtids, timeline = TIMELINE) {
    const consistentAt = new Date(commitMsOf(last)).toISOString();
    const sizes = { storedBytes: 1, bytes: 1, diskBytes: 1 };
    const sha256 = hash('sha256', Buffer.alloc(1));
    const data = { file: 'data.tar.zst', sha256, recipients: [], ...sizes };
    const manifest = { ...aManifest(last), timeline, consistentAt, gtids: String(gtids), data };
    const folder = backupFolder(timeline, manifest.id);
    this.set(folder + data.file, Buffer.alloc(1));
    this.set(`${folder}manifest.json`, Buffer.from(JSON.stringify(manifest)));
    return manifest;
  }

  #request(method, key) {
    this.before(method, key);
    this.requests[method] += 1;
  }

  *#from(start) {
    const keys = [...this.objects.keys()].filter((key) => key >= start).toSorted();
    const stored = keys.map((key) => this.objects.get(key));
    for (const object of this.#generated.from(start)) {
      while (stored[0]?.key < object.key) yield stored.shift();
      if (!this.#deleted.has(object.key) && !this.objects.has(object.key)) yield object;
    }
    yield* stored;
  }
}
