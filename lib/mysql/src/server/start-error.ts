import { DAMAGED } from './log-tail.ts';

/** mysqld failed to start. `logTail` is the end of its log, and `hint` is the remedy, if known. */
export class MysqldStartError extends Error {
  readonly code = 'MYSQLD_START';
  readonly hint: string | null;
  readonly logTail: readonly string[];
  /** The files are damaged: only a clone helps. */
  readonly damaged: boolean;

  constructor(what: string, hint: string | null, logTail: readonly string[]) {
    const parts = [what, ...(hint === null ? [] : [hint]), ...logTail];
    super(parts.join('\n  '));
    this.name = 'MysqldStartError';
    this.hint = hint;
    this.logTail = logTail;
    this.damaged = hint === DAMAGED;
  }
}

/** Whether mysqld has not started for a known cause other than its data, such as a full disk. */
export function isHostFailure(error: unknown): boolean {
  return error instanceof MysqldStartError && error.hint !== null && !error.damaged;
}
