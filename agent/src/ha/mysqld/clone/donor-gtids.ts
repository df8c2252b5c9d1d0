import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { type GtidSet, parseGtidSet } from '@radondb/api/gtid';
import { MysqlStatementError, OWN_DEFAULTS, only, Sessions } from '@radondb/mysql/client';
import type { ReplicationSource } from '../../ports.ts';
import { text } from '../sql/observe.ts';

const DEADLINE_MS = 30_000;
/** A new primary becomes writable first, and only then sets the passwords of the other members. */
const ADMISSION_MS = 10_000;
const RETRY_MS = 500;
/** Access denied, and account locked. */
const NOT_ADMITTED = [1045, 3118];

/** Reads `gtid_executed` from a donor. A clone that starts afterwards must contain all of it. */
export async function readDonorGtids(
  donor: ReplicationSource,
  signal: AbortSignal,
  variable: 'gtid_executed' | 'gtid_purged' = 'gtid_executed',
): Promise<GtidSet> {
  const untilMs = performance.now() + ADMISSION_MS;
  for (;;) {
    try {
      return await readOnce(donor, signal, variable);
    } catch (error) {
      const isRefused = error instanceof MysqlStatementError && NOT_ADMITTED.includes(error.errno);
      if (!isRefused || performance.now() > untilMs) throw error;
    }
    await sleep(RETRY_MS, undefined, { signal });
  }
}

async function readOnce(
  donor: ReplicationSource,
  signal: AbortSignal,
  variable: string,
): Promise<GtidSet> {
  const { host, port, user, password, caFile } = donor;
  const ssl = caFile ? { ca: await readFile(caFile, 'utf8') } : { rejectUnauthorized: false };
  const tls = caFile === null ? {} : { ssl };
  using sessions = new Sessions({ host, port, user, password, ...tls }, OWN_DEFAULTS);
  const what = 'read the GTIDs of the donor';
  return await sessions.use({ what, deadlineMs: DEADLINE_MS, signal }, async (session) => {
    const row = only(await session.rows(`SELECT @@GLOBAL.${variable} AS gtids`), what);
    return parseGtidSet(text(row['gtids']));
  });
}
