/** Syncs the relay log of a running mysqld. The calls block, so they belong on the gate's thread. */
import fs from 'node:fs';
import { basename, join } from 'node:path';
import { type Checkpoint, HEAD_BYTES, identityOf } from './protocol.ts';

const PREFIX = 'relay-log.';
const INDEX = `${PREFIX}index`;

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
  #newest: OpenFile | null = null;
  #syncedBytes = 0;

  constructor(dataFolder: string) {
    this.#folder = dataFolder;
  }

  get synced(): Checkpoint['synced'] {
    if (this.#newest === null) return undefined;
    const head = Buffer.alloc(HEAD_BYTES);
    fs.readSync(this.#newest.fd, head, { position: 0 });
    return { identity: identityOf(this.#newest.name, head), bytes: this.#syncedBytes };
  }

  /** Makes everything durable that mysqld wrote before this call. After an error, do not retry. */
  sync(): void {
    const index = this.#stat(INDEX);
    if (index === undefined || versionOf(index) !== this.#index?.version) this.#syncAllFiles();
    this.#syncNewest();
  }

  #syncNewest(): void {
    if (this.#newest !== null) this.#syncedBytes = Number(this.#syncFile(this.#newest).size);
  }

  /** After a rotation, purge or reset. It lists the directory, because the index briefly disappears. */
  #syncAllFiles(): void {
    this.#syncNewest();
    for (const file of [this.#index, this.#newest]) if (file !== null) fs.closeSync(file.fd);
    const index = this.#open(INDEX);
    this.#index = index && { ...index, version: versionOf(this.#syncFile(index)) };
    const last = index && fs.readFileSync(index.fd, 'utf8').trim().split('\n').at(-1);
    this.#newest = last ? this.#open(basename(last)) : null;
    const names = new Set(fs.readdirSync(this.#folder).filter((it) => it.startsWith(PREFIX)));
    for (const name of this.#versions.keys()) if (!names.has(name)) this.#versions.delete(name);
    for (const name of names) {
      const file = this.#open(name);
      if (file === null) continue;
      this.#syncFile(file);
      fs.closeSync(file.fd);
    }
    const folder = fs.openSync(this.#folder, 'r');
    fs.fsyncSync(folder);
    fs.closeSync(folder);
  }

  /** Returns the state of the file before the sync. */
  #syncFile({ name, fd }: OpenFile): fs.BigIntStats {
    const file = fs.fstatSync(fd, { bigint: true });
    const version = versionOf(file);
    // mysqld deletes only relay logs that it has applied or was told to discard.
    if (file.nlink === 0n || this.#versions.get(name) === version) return file;
    fs.fdatasyncSync(fd);
    this.#versions.set(name, version);
    return file;
  }

  #stat(name: string): fs.BigIntStats | undefined {
    return fs.statSync(join(this.#folder, name), { bigint: true, throwIfNoEntry: false });
  }

  #open(name: string): OpenFile | null {
    try {
      return { name, fd: fs.openSync(join(this.#folder, name), 'r') };
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
      throw error;
    }
  }
}

function versionOf({ ino, size, ctimeNs }: fs.BigIntStats): string {
  return `${ino} ${size} ${ctimeNs}`;
}
