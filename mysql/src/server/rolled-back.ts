import { open } from 'node:fs/promises';

/**
 * "Successfully committed M, rolled back N internal transaction(s). Successfully rolled back K XA transaction(s).", any part of which may be
 * missing; written by recovery when `log_error_verbosity` is 3. What was committed must never pass for rolled back.
 */
const ROLLED_BACK =
  /\[MY-013911\](?:.*\brolled back (\d+) internal transaction)?(?:.*\brolled back (\d+)(?:, prepared \d+)? XA transaction)?/u;

const READ_BYTES = 64 * 1024;

/** How many transactions recovery has rolled back: InnoDB's own, and those that a client coordinates. */
export interface RolledBack {
  readonly internal: number;
  readonly xa: number;
}

/** What a line of mysqld's log says about it. */
export function rolledBackIn(line: string): RolledBack {
  const [, internal, xa] = ROLLED_BACK.exec(line) ?? [];
  return { internal: Number(internal ?? 0), xa: Number(xa ?? 0) };
}

/** The highest counts that one start wrote: not their sum, a transaction may be rolled back again by the next. */
export async function rolledBackSince(logFile: string, from: number): Promise<RolledBack> {
  let most: RolledBack = { internal: 0, xa: 0 };
  const handle = await open(logFile, 'r');
  try {
    const lines = handle.readLines({ start: from, highWaterMark: READ_BYTES });
    for await (const line of lines) {
      const { internal, xa } = rolledBackIn(line);
      most = { internal: Math.max(most.internal, internal), xa: Math.max(most.xa, xa) };
    }
  } finally {
    await handle.close();
  }
  return most;
}
