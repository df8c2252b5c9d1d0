/** Describes how far a start has come, from its error log at `log_error_verbosity=3`. */
import { createReadStream } from 'node:fs';
import { createInterface } from 'node:readline';
import { logSize } from './log-tail.ts';

/** The messages that begin a phase after the redo log has been applied. */
const LATER_PHASES: readonly (readonly [RegExp, string])[] = [
  [/InnoDB initialization has ended/, 'opening the tables'],
  [/Server upgrade from .* started/, 'upgrading the system tables'],
  [/Starting XA crash recovery/, 'committing or rolling back prepared transactions'],
  [/XA crash recovery finished/, 'finishing the start'],
];

export class RecoveryProgress {
  /** Null until the log names a phase. */
  description: string | null = null;
  #offset: number;
  #firstLsn: number | null = null;
  #scanned: string | null = null;

  /** @param offset where the log of this start begins */
  constructor(offset: number) {
    this.#offset = offset;
  }

  async readNewLines(logFile: string): Promise<void> {
    const start = this.#offset;
    this.#offset = await logSize(logFile);
    if (this.#offset <= start) return;
    const input = createReadStream(logFile, { start, end: this.#offset - 1 });
    for await (const line of createInterface({ input })) this.add(line);
  }

  add(line: string): void {
    const lsn = /(?:parse redo log at lsn =|scanned up to log sequence number) (\d{1,20})/.exec(
      line,
    );
    const percent = /\[InnoDB\] (\d{1,3})%$/.exec(line)?.[1];
    if (lsn !== null) {
      this.#firstLsn ??= Number(lsn[1]);
      const mib = Math.max(0, Math.round((Number(lsn[1]) - this.#firstLsn) / 1024 ** 2));
      // A start after a clean shutdown also logs its position.
      if (mib === 0) return;
      this.#scanned = `crash recovery has read ${mib} MiB of redo log`;
      this.description = this.#scanned;
    } else if (percent !== undefined && this.#scanned !== null)
      this.description = `${this.#scanned} and applied ${percent}% of the current batch`;
    else this.description = LATER_PHASES.find(([it]) => it.test(line))?.[1] ?? this.description;
  }
}
