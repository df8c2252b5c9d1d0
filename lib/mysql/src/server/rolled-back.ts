import { open } from 'node:fs/promises';

/**
 * Matches this message of crash recovery at `log_error_verbosity=3`, any part of which may be
 * missing: "Successfully committed M, rolled back N internal transaction(s). Successfully rolled
 * back K XA transaction(s)." A committed count must never be mistaken for a rolled-back one.
 */
const ROLLED_BACK =
  /\[MY-013911\](?:.*\brolled back (\d+) internal transaction)?(?:.*\brolled back (\d+)(?:, prepared \d+)? XA transaction)?/u;

const READ_BYTES = 64 * 1024;

/** The numbers of ordinary (internal) and XA transactions that crash recovery has rolled back. */
export interface RolledBack {
  readonly internal: number;
  readonly xa: number;
  /** The transactions of both kinds that it has committed instead. */
  readonly committed: number;
}

export function rolledBackIn(line: string): RolledBack {
  const [found, internal, xa] = ROLLED_BACK.exec(line) ?? [];
  const counts = found === undefined ? [] : [...line.matchAll(/\bcommitted (\d+)/gu)];
  const committed = counts.reduce((sum, [, count]) => sum + Number(count), 0);
  return { internal: Number(internal ?? 0), xa: Number(xa ?? 0), committed };
}

/**
 * Returns the maximum counts instead of their sum, as a later start can repeat the same rollback.
 */
export async function rolledBackSince(logFile: string, from: number): Promise<RolledBack> {
  let most: RolledBack = { internal: 0, xa: 0, committed: 0 };
  await using handle = await open(logFile, 'r');
  const lines = handle.readLines({ start: from, highWaterMark: READ_BYTES });
  for await (const line of lines) {
    const { internal, xa, committed } = rolledBackIn(line);
    most = {
      internal: Math.max(most.internal, internal),
      xa: Math.max(most.xa, xa),
      committed: Math.max(most.committed, committed),
    };
  }
  return most;
}
