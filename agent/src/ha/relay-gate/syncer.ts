/**
 * Syncs the relay log of a running mysqld. Calls that can wait for the disk are asynchronous. The
 * status of a file is in memory, so it is read directly, which saves each acknowledgement some time.
 */
import fs from 'node:fs';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { type Checkpoint, HEAD_BYTES, identityOf } from './protocol.ts';

const PREFIX = 'relay-log.';
const INDEX = `${PREFIX}index`;

const open = promisify(fs.open);
const close = promisify(fs.close);
const readFile = promisify(fs.readFile);

interface OpenFile {
  readonly name: string;
  readonly fd: number;
}

export class RelayLogSyncer {
  readonly #folder: string;
  /** The version of each file at its last sync. */
  readonly #versions = new Map<string, string>();
  /** Kept open so that its inode number is not reused: mysqld replaces the index to change it. */
  #index: (OpenFile & { readonly version: string }) | null = null;
  /** Kept open so that a write error is reported here even if mysqld has seen it first. */
  #newest: (OpenFile & { identity?: string }) | null = null;
  #synced: Checkpoint['synced'];
  #last: Promise<void> = Promise.resolve();
  #hasLastBegun = true;

  constructor(dataFolder: string) {
    this.#folder = dataFolder;
  }

  get synced(): Checkpoint['synced'] {
    return this.#synced;
  }

  /** Whether mysqld has rotated, purged or reset the relay log since the last sync. */
  get hasIndexChanged(): boolean {
    const index = this.#stat(INDEX);
    return (index && versionOf(index)) !== this.#index?.version;
  }

  /**
   * Makes everything durable that mysqld wrote before this call. Calls that arrive during a sync
   * share the next one and its promise, and all resolve in their order. After an error, every call
   * fails.
   */
  sync(): Promise<void> {
    if (!this.#hasLastBegun) return this.#last;
    this.#hasLastBegun = false;
    this.#last = this.#last.then(async () => {
      this.#hasLastBegun = true;
      if (this.#index === null || this.hasIndexChanged) await this.#syncAllFiles();
      this.#synced = await this.#syncNewest();
    });
    return this.#last;
  }

  async #syncNewest(): Promise<Checkpoint['synced']> {
    const newest = this.#newest;
    if (newest === null) return undefined;
    const bytes = Number((await this.#syncFile(newest)).size);
    if (newest.identity !== undefined) return { identity: newest.identity, bytes };
    const head = Buffer.alloc(HEAD_BYTES);
    await promisify(fs.read)(newest.fd, head, 0, HEAD_BYTES, 0);
    const identity = identityOf(newest.name, head);
    if (bytes >= HEAD_BYTES) newest.identity = identity;
    return { identity, bytes };
  }

  /** After a rotation, purge or reset. It lists the directory, because the index briefly disappears. */
  async #syncAllFiles(): Promise<void> {
    await this.#syncNewest();
    for (const file of [this.#index, this.#newest]) if (file !== null) await close(file.fd);
    const index = await this.#open(INDEX);
    this.#index = index && { ...index, version: versionOf(await this.#syncFile(index)) };
    const last = index && (await readFile(index.fd, 'utf8')).trim().split('\n').at(-1);
    this.#newest = last ? await this.#open(basename(last)) : null;
    const all = await fs.promises.readdir(this.#folder);
    const names = new Set(all.filter((it) => it.startsWith(PREFIX)));
    for (const name of this.#versions.keys()) if (!names.has(name)) this.#versions.delete(name);
    for (const name of names) await this.#syncIfChanged(name);
    const folder = await open(this.#folder, 'r');
    await promisify(fs.fsync)(folder);
    await close(folder);
  }

  async #syncIfChanged(name: string): Promise<void> {
    const status = this.#stat(name);
    if (status === undefined || this.#versions.get(name) === versionOf(status)) return;
    const file = await this.#open(name);
    if (file === null) return;
    await this.#syncFile(file);
    await close(file.fd);
  }

  /** Returns the state of the file before the sync. */
  async #syncFile({ name, fd }: OpenFile): Promise<fs.BigIntStats> {
    const file = fs.fstatSync(fd, { bigint: true });
    const version = versionOf(file);
    // mysqld deletes only relay logs that it has applied or was told to discard.
    if (file.nlink === 0n || this.#versions.get(name) === version) return file;
    await new Promise<void>((resolve, reject) =>
      fs.fdatasync(fd, (error) => (error ? reject(error) : resolve())),
    );
    this.#versions.set(name, version);
    return file;
  }

  #stat(name: string): fs.BigIntStats | undefined {
    return fs.statSync(join(this.#folder, name), { bigint: true, throwIfNoEntry: false });
  }

  async #open(name: string): Promise<OpenFile | null> {
    try {
      return { name, fd: await open(join(this.#folder, name), 'r') };
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
      throw error;
    }
  }
}

function versionOf({ ino, size, ctimeNs }: fs.BigIntStats): string {
  return `${ino} ${size} ${ctimeNs}`;
}
