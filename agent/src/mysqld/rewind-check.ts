import { open } from 'node:fs/promises';
import { xidOf } from '../binlog/index.ts';
import { type RewoundServer, whyNotRewound } from '../core/rewind.ts';
import type { MysqldSqlAdapter } from './mysqld-sql.ts';
import { text } from './observe.ts';
import type { RewindRecord } from './rewind.ts';

/**
 * "Successfully committed M, rolled back N internal transaction(s). Successfully rolled back K XA transaction(s).", any part of which may be
 * missing; written by recovery when `log_error_verbosity` is 3. What was committed must never pass for rolled back.
 */
const ROLLED_BACK =
  /\[MY-013911\](?:.*\brolled back (\d+) internal transaction)?(?:.*\brolled back (\d+)(?:, prepared \d+)? XA transaction)?/u;
const READ_BYTES = 64 * 1024;

/** Why the server that was just started on a cut binlog is not what it should be; null: it is, exactly. */
export async function checkRewound(
  sql: MysqldSqlAdapter,
  record: RewindRecord,
  logFile: string,
): Promise<string | null> {
  const seen: RewoundServer = {
    executed: (await sql.content()).executed,
    rolledBack: (await rolledBackSince(logFile, record.logFrom)).internal,
    prepared: await preparedXids(sql),
  };
  return whyNotRewound(record, seen);
}

/** As `xidOf` writes them. */
export async function preparedXids(sql: MysqldSqlAdapter): Promise<readonly string[]> {
  const rows = await sql.rows('prepared transactions', 'XA RECOVER CONVERT XID');
  return rows.map((row) =>
    xidOf({
      formatId: Number(row['formatID']),
      globalLength: Number(row['gtrid_length']),
      data: Buffer.from(text(row['data']).replace(/^0x/iu, ''), 'hex'),
    }),
  );
}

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
