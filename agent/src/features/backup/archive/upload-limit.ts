/** How long a stopping primary waits for its last upload. Pure. */
import type { ArchiverState } from '@radondb/backup/archiver';

const SILENT_MS = 10_000;
const FOR_TRANSACTIONS = { failingMs: 10_000, totalMs: 40_000 };
const FOR_MARKER = { failingMs: 3_000, totalMs: 10_000 };

/** All times count from the start of the upload. */
export class UploadLimit {
  readonly #limits: typeof FOR_MARKER;
  /** Null while the store works. */
  #failingSinceMs: number | null = 0;
  ms: number = SILENT_MS;

  constructor(hasTransactions: boolean) {
    this.#limits = hasTransactions ? FOR_TRANSACTIONS : FOR_MARKER;
  }

  note({ error }: ArchiverState, atMs: number): void {
    const { failingMs, totalMs } = this.#limits;
    this.#failingSinceMs = error === null ? null : (this.#failingSinceMs ?? atMs);
    this.ms = Math.min(totalMs, (this.#failingSinceMs ?? totalMs) + failingMs);
  }
}
