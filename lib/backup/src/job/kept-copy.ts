/** The prepared clone on the Backup's volume, with what the next Job needs to continue its upload. */
import { randomBytes } from 'node:crypto';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { BackupDraft, PartedManifest } from '@radondb/api/backup';
import {
  readJson,
  readText,
  removeDurably,
  syncTree,
  writeJsonDurably,
} from '@radondb/runtime/files';

/** In the working directory. Everything else in it belongs to one Job. */
export const KEPT_NAMES = Object.freeze({ copy: 'copy', journal: 'copy.json', user: 'copy.user' });

interface Uploaded {
  /** A digest of everything that decides the content of a part. */
  readonly layout: string;
  /** The stored parts by their index. */
  readonly parts: Record<number, PartedManifest['data']['parts'][number]>;
}

interface Journal {
  readonly manifest: BackupDraft;
  readonly uploaded?: Uploaded;
}

export class KeptCopy {
  readonly folder: string;
  readonly #file: string;
  readonly #userFile: string;
  readonly #user = randomBytes(8).toString('hex');
  #journal: Journal | null = null;
  #saving = Promise.resolve();

  private constructor(directory: string) {
    this.folder = join(directory, KEPT_NAMES.copy);
    this.#file = join(directory, KEPT_NAMES.journal);
    this.#userFile = join(directory, KEPT_NAMES.user);
  }

  /** Takes over what an earlier Job has left. */
  static async open(directory: string): Promise<KeptCopy> {
    const kept = new KeptCopy(directory);
    await writeFile(kept.#userFile, kept.#user);
    // Without a journal that can be read, the backup starts again.
    kept.#journal = (await readJson(kept.#file).catch(() => null)) as Journal | null;
    return kept;
  }

  /** Undefined unless the folder has a prepared clone. */
  get manifest(): BackupDraft | undefined {
    return this.#journal?.manifest;
  }

  get uploaded(): Uploaded | undefined {
    return this.#journal?.uploaded;
  }

  /** A pod that was deleted by force can still be running when the next Job mounts its volume. */
  async isTakenOver(): Promise<boolean> {
    return (await readText(this.#userFile)) !== this.#user;
  }

  /** The files are synced during the upload, and the journal is written only afterwards. */
  keep(manifest: BackupDraft): void {
    this.#saving = syncTree(this.folder);
    this.#save({ manifest });
  }

  record(uploaded: Uploaded): void {
    if (this.#journal !== null) this.#save({ ...this.#journal, uploaded });
  }

  /** @throws what syncing the files or writing the journal has thrown */
  async saved(): Promise<void> {
    await this.#saving;
  }

  /** The journal goes first, so that a half-deleted folder is never uploaded. */
  async discard(): Promise<void> {
    await this.#saving.catch(() => {});
    this.#saving = Promise.resolve();
    this.#journal = null;
    await removeDurably(this.#file);
    await rm(this.folder, { recursive: true, force: true });
  }

  #save(journal: Journal): void {
    this.#journal = journal;
    this.#saving = this.#saving.then(async () => {
      const isNewest = this.#journal === journal;
      if (isNewest && !(await this.isTakenOver())) await writeJsonDurably(this.#file, journal);
    });
    this.#saving.catch(() => {});
  }
}
