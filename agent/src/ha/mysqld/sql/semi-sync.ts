import { setTimeout as delay } from 'node:timers/promises';
import { only, type Session } from '@radondb/mysql/client';
import type { RowDataPacket } from 'mysql2/promise';
import type { MysqldSql } from '../../ports.ts';
import { UnsafeServerError } from '../errors.ts';
import { isOn, text } from './observe.ts';
import type { PatientSessions } from './patient-sessions.ts';

const STATEMENT_MS = 5_000;
/** Short, because disconnecting the replicas only speeds up a shutdown. */
const DISCONNECT_MS = 1_000;
const MAX_POLLS = 20;
const POLL_MS = 5;
/**
 * About 3,000 years, so that a commit never times out (I1). The documented maximum of 49 days is
 * not enough: the wait uses the wall clock, which can jump by years after a boot.
 */
const MAX_TIMEOUT_MS = 100_000_000_000_000;

const READ_BACK = `SELECT @@GLOBAL.rpl_semi_sync_source_enabled AS enabled,
  @@GLOBAL.rpl_semi_sync_replica_enabled AS acknowledges,
  @@GLOBAL.rpl_semi_sync_source_wait_for_replica_count AS count,
  @@GLOBAL.rpl_semi_sync_source_timeout AS timeout,
  @@GLOBAL.rpl_semi_sync_source_wait_no_replica AS wait_no_replica,
  @@GLOBAL.rpl_semi_sync_source_wait_point AS wait_point,
  @@GLOBAL.super_read_only AS super_read_only,
  (SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Rpl_semi_sync_source_status') AS active`;

/** The primary's side of I1. */
export class SemiSync {
  readonly #sessions: PatientSessions;

  constructor(sessions: PatientSessions) {
    this.#sessions = sessions;
  }

  /**
   * Enables semi-sync last, so that it never runs with other settings. Commits that began earlier
   * do not wait (fact 1, fact 2), so call this before the server becomes writable.
   */
  async configureSource(w: number): Promise<void> {
    await this.#use('configure semi-sync', async (session) => {
      await session.execute('SET GLOBAL rpl_semi_sync_replica_enabled=OFF');
      if (w === 0) {
        await session.execute('SET GLOBAL rpl_semi_sync_source_enabled=OFF');
        const row = only(await session.rows(READ_BACK), 'semi-sync');
        if (isOn(row['enabled']) || isOn(row['acknowledges']))
          throw unsafe('semi-sync is still on', row);
        return;
      }
      await session.execute(
        `SET GLOBAL rpl_semi_sync_source_wait_for_replica_count=${count(w)}, GLOBAL rpl_semi_sync_source_timeout=${MAX_TIMEOUT_MS},
         GLOBAL rpl_semi_sync_source_wait_no_replica=ON, GLOBAL rpl_semi_sync_source_wait_point=AFTER_SYNC`,
      );
      await session.execute('SET GLOBAL rpl_semi_sync_source_enabled=ON');
      await verify(session, w);
    });
  }

  /**
   * Disables source-side semi-sync on a former primary, whose applier would otherwise wait for
   * replicas. Disabling it reports every waiting commit as successful (fact 1).
   * @throws UnsafeServerError if the server is writable or a commit is waiting
   */
  async disableSemiSyncSource(): Promise<void> {
    const use = { what: 'disable semi-sync on the former primary', deadlineMs: STATEMENT_MS };
    await this.#sessions.ordered(use, async (session) => {
      const row = only(
        await session.rows(
          `SELECT @@GLOBAL.rpl_semi_sync_source_enabled AS enabled, @@GLOBAL.super_read_only AS super_read_only,
           (SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Rpl_semi_sync_source_wait_sessions') AS waiting`,
        ),
        'semi-sync',
      );
      if (!isOn(row['enabled'])) return;
      if (!isOn(row['super_read_only']) || Number(row['waiting']) > 0)
        throw unsafe(
          'cannot disable semi-sync while a commit may be waiting for an acknowledgement',
          row,
        );
      await session.execute('SET GLOBAL rpl_semi_sync_source_enabled=OFF');
      await killDumpThreads(session);
    });
  }

  async waits(): ReturnType<MysqldSql['waits']> {
    return await this.#use('read the semi-sync status', async (session) => {
      const rows = await session.rows(
        `SELECT VARIABLE_NAME AS name, VARIABLE_VALUE AS value FROM performance_schema.global_status
         WHERE VARIABLE_NAME IN ('Rpl_semi_sync_source_status', 'Rpl_semi_sync_source_no_tx')`,
      );
      const values = new Map(rows.map((row) => [text(row['name']), row['value']]));
      return {
        sourceActive: isOn(values.get('Rpl_semi_sync_source_status')),
        unacknowledgedCommits: Number(values.get('Rpl_semi_sync_source_no_tx') ?? 0),
      };
    });
  }

  async setWaitCount(w: number): Promise<void> {
    if (w === 0) {
      await this.configureSource(0);
      return;
    }
    await this.#use('set the number of acknowledgements', async (session) => {
      const before = only(await session.rows(READ_BACK), 'semi-sync');
      if (!isOn(before['enabled'])) {
        await session.execute('SET GLOBAL rpl_semi_sync_replica_enabled=OFF');
        await session.execute(
          `SET GLOBAL rpl_semi_sync_source_timeout=${MAX_TIMEOUT_MS}, GLOBAL rpl_semi_sync_source_wait_no_replica=ON,
           GLOBAL rpl_semi_sync_source_wait_point=AFTER_SYNC`,
        );
      }
      await session.execute(`SET GLOBAL rpl_semi_sync_source_wait_for_replica_count=${count(w)}`);
      // Semi-sync is off when a cluster grows from a single voter.
      if (!isOn(before['enabled']))
        await session.execute('SET GLOBAL rpl_semi_sync_source_enabled=ON');
      await verify(session, w);
    });
  }

  /** Kills the dump threads and waits briefly for their exit. Replicas may reconnect at once. */
  async disconnectReplicas(): Promise<void> {
    const use = { what: 'disconnect replicas', deadlineMs: DISCONNECT_MS };
    await this.#sessions.use(use, async (session) => {
      const ended = new Set<number>();
      for (let poll = 0; poll < MAX_POLLS; poll += 1) {
        for (const id of await killDumpThreads(session)) ended.add(id);
        if (ended.size === 0 || !(await isAnyAlive(session, ended))) return;
        await delay(POLL_MS);
      }
    });
  }

  async #use<T>(what: string, work: (session: Session) => Promise<T>): Promise<T> {
    return await this.#sessions.patiently({ what, deadlineMs: STATEMENT_MS }, work);
  }
}

/**
 * Kills the dump threads and returns their IDs. They outlive their replicas until the next write.
 * If this server became primary again, polling their dead sockets would delay its barrier by 1 s.
 */
async function killDumpThreads(session: Session): Promise<readonly number[]> {
  const rows = await session.rows(
    `SELECT ID AS id FROM performance_schema.processlist WHERE COMMAND LIKE 'Binlog Dump%'`,
  );
  const ids = rows.map((row) => Number(row['id']));
  // One may have ended by itself meanwhile.
  for (const id of ids) await session.execute(`KILL ${id}`).catch(() => {});
  return ids;
}

async function isAnyAlive(session: Session, ids: ReadonlySet<number>): Promise<boolean> {
  const rows = await session.rows(
    `SELECT 1 FROM performance_schema.threads WHERE PROCESSLIST_ID IN (${[...ids].join(',')}) LIMIT 1`,
  );
  return rows.length > 0;
}

function count(w: number): number {
  if (!Number.isInteger(w) || w < 1) throw new RangeError(`${w} acknowledgements`);
  return w;
}

async function verify(session: Session, w: number): Promise<void> {
  const row = only(await session.rows(READ_BACK), 'semi-sync');
  const isSafe =
    isOn(row['enabled']) &&
    isOn(row['active']) &&
    !isOn(row['acknowledges']) &&
    Number(row['count']) === w &&
    Number(row['timeout']) === MAX_TIMEOUT_MS &&
    isOn(row['wait_no_replica']) &&
    text(row['wait_point']) === 'AFTER_SYNC';
  if (!isSafe) throw unsafe(`semi-sync is not configured to wait for ${w} replica(s)`, row);
}

function unsafe(what: string, row: RowDataPacket): UnsafeServerError {
  return new UnsafeServerError(`${what}: ${JSON.stringify(row)}`);
}
