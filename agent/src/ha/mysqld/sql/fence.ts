import { equalGtids, parseGtidSet, unionGtids } from '@radondb/api/gtid';
import { BINLOG_INDEX, BinlogTail } from '@radondb/mysql/binlog';
import {
  MysqlStatementError,
  MysqlUnreachableError,
  only,
  quote,
  type Session,
} from '@radondb/mysql/client';
import { INNODB_NOW } from '@radondb/mysql/sql';
import { anySignal, timeoutSignal } from '@radondb/runtime';
import type { RowDataPacket } from 'mysql2/promise';
import { UnsafeServerError } from '../errors.ts';
import { readBase } from '../files/disk-content.ts';
import { IS_NO_READ } from './binlog-activity.ts';
import { isClient, isOn, text } from './observe.ts';
import type { PatientSessions } from './patient-sessions.ts';
import { restrictRoot } from './read-only.ts';
import { waitFor } from './wait-for.ts';

const STATEMENT_MS = 5_000;
const LOCK_WAIT_TIMEOUT = 1205;
const QUERY_INTERRUPTED = 1317;
const OPTION_PREVENTS = 1290;
const WRITABLE_FOR_AGENT = 'GLOBAL super_read_only=OFF';
const WRITABLE = `${WRITABLE_FOR_AGENT}, GLOBAL read_only=OFF`;
const CONNECTED = `SELECT @@GLOBAL.max_connections AS most,
  (SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Threads_connected') AS connected`;
/** The time between two samples. One is not enough, because every commit passes this state. */
const STALL_SAMPLE_MS = 1_000;
const COMMITTING = `SELECT @@GLOBAL.gtid_executed AS executed, GROUP_CONCAT(THREAD_ID) AS threads,
  (SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Rpl_semi_sync_source_wait_sessions') AS waiting,
  (SELECT SUM_NUMBER_OF_BYTES_WRITE FROM performance_schema.file_summary_by_event_name WHERE EVENT_NAME = 'wait/io/file/sql/binlog') AS written
  FROM performance_schema.threads WHERE TYPE = 'FOREGROUND' AND PROCESSLIST_STATE = 'waiting for handler commit' AND ${IS_NO_READ}`;
/** Server threads, and logins in progress, which face offline_mode after authentication. */
const NON_CLIENTS = ['system user', 'event_scheduler', 'mysql.session', 'unauthenticated user'];

/** Blocks and unblocks client connections and writes. */
export class Fence {
  readonly #sessions: PatientSessions;
  readonly #ownUsers: readonly string[];
  readonly #dataFolder: string;
  readonly #binlog: BinlogTail;

  constructor(sessions: PatientSessions, ownUsers: readonly string[], dataFolder: string) {
    this.#sessions = sessions;
    this.#ownUsers = ownUsers;
    this.#dataFolder = dataFolder;
    this.#binlog = new BinlogTail(dataFolder, BINLOG_INDEX);
  }

  async allowWrites(staysReadOnly: boolean): Promise<void> {
    await this.#use('allow writes', async (session) => {
      await session.execute(`SET ${staysReadOnly ? WRITABLE_FOR_AGENT : WRITABLE}`);
    });
  }

  /** It leaves read_only and the event scheduler as they are. */
  async openReadOnly(): Promise<void> {
    await this.#use('disable offline_mode', async (session) => {
      await session.execute(`SET ${WRITABLE_FOR_AGENT}`);
      await restrictRoot(session);
      await session.execute('SET GLOBAL offline_mode=OFF');
    });
  }

  /** Uses a single statement, because all clients are waiting. */
  async open(): Promise<void> {
    const open = `SET ${WRITABLE}, GLOBAL offline_mode=OFF`;
    await this.#use('disable offline_mode', async (session) => {
      try {
        await session.execute(`${open}, GLOBAL event_scheduler=ON`);
      } catch (error) {
        // my.cnf has event_scheduler=DISABLED, which makes the whole statement fail.
        if (!(error instanceof MysqlStatementError && error.errno === OPTION_PREVENTS)) throw error;
        await session.execute(open);
      }
    });
  }

  async allowReadOnlyClients(): Promise<void> {
    await this.#use('allow read-only clients', async (session) => {
      const scheduler = only(
        await session.rows('SELECT @@GLOBAL.event_scheduler AS value'),
        'allow read-only clients',
      );
      if (isOn(scheduler['value'])) await session.execute('SET GLOBAL event_scheduler=OFF');
      const row = only(
        await session.rows('SELECT @@GLOBAL.super_read_only AS value'),
        'allow read-only clients',
      );
      if (!isOn(row['value']))
        throw new UnsafeServerError('cannot allow clients on a replica with super_read_only=OFF');
      await session.execute('SET GLOBAL offline_mode=OFF');
    });
  }

  /**
   * Fences with offline_mode, which unlike super_read_only does not wait for running statements
   * (fact 6). It spares clients with CONNECTION_ADMIN, so those are killed individually.
   */
  async shut(deadlineMs: number, onClosing?: (sessions: number) => void): Promise<void> {
    const use = { what: 'enable offline_mode', deadlineMs };
    await this.#sessions.use(use, async (session) => {
      const now = only(
        await session.rows(
          `SELECT @@GLOBAL.offline_mode AS offline, @@GLOBAL.event_scheduler AS scheduler,
            (SELECT COUNT(*) FROM performance_schema.processlist p WHERE ${isClient(this.#ownUsers)}
              AND p.COMMAND NOT REGEXP '^(Quit|Killed|Connect)$') AS clients`,
        ),
        'shut',
      );
      if (!isOn(now['offline'])) onClosing?.(Number(now['clients']));
      const changes = [
        // Stop the scheduler first, so that no new event starts.
        ...(isOn(now['scheduler']) ? ['GLOBAL event_scheduler=OFF'] : []),
        // Setting it again would abort logins, and a replica takes a second to reconnect.
        ...(isOn(now['offline']) ? [] : ['GLOBAL offline_mode=ON']),
      ];
      // Use a single statement to keep the outage short.
      if (changes.length > 0) await session.execute(`SET ${changes.join(', ')}`);
      // A login that hangs, for example in an authentication plugin, must not make the fence fail.
      const loginsUntilMs = performance.now() + deadlineMs / 2;
      const isShut = await waitFor(
        async () => await this.#isShut(session, performance.now() < loginsUntilMs),
        { deadlineMs, everyMs: 2 },
      );
      if (isShut !== true) throw new MysqlUnreachableError('timed out disconnecting clients');
    });
  }

  /** SET waits for running statements, so it is bounded by lock_wait_timeout and KILL QUERY. */
  async denyWrites(deadlineMs: number, signal?: AbortSignal): Promise<boolean> {
    // If it is already on, as on a replica, no write is running. This saves a new connection.
    const before = await this.#readOnlyState();
    if (before.superReadOnly) return true;
    const deadline = timeoutSignal(deadlineMs);
    const within = signal === undefined ? deadline : anySignal(deadline, signal);
    let id = 0;
    const deny = this.#sessions
      .use(
        { what: 'enable super_read_only', deadlineMs: deadlineMs + STATEMENT_MS, keep: false },
        async (session) => {
          id = session.id;
          if (within.aborted) return false;
          // The timeout must come first to apply to the second assignment.
          await session.execute(
            `SET SESSION lock_wait_timeout=${Math.max(1, Math.ceil(deadlineMs / 1_000))}, GLOBAL super_read_only=ON`,
          );
          return true;
        },
      )
      .catch((error: unknown) => {
        if (
          error instanceof MysqlStatementError &&
          [LOCK_WAIT_TIMEOUT, QUERY_INTERRUPTED].includes(error.errno)
        )
          return false;
        throw error;
      });
    const giveUp = (): void => {
      this.#use(
        'enable super_read_only',
        async (session) => await session.execute(`KILL QUERY ${id}`),
      ).catch(() => {});
    };
    within.addEventListener('abort', giveUp, { once: true });
    try {
      if (await deny) return (await this.#readOnlyState()).superReadOnly;
    } finally {
      within.removeEventListener('abort', giveUp);
    }
    // An interrupted SET super_read_only leaves read_only on.
    if (!before.readOnly)
      await this.#use(
        'enable super_read_only',
        async (session) => await session.execute('SET GLOBAL read_only=OFF'),
      );
    return (await this.#readOnlyState()).superReadOnly;
  }

  /**
   * A commit in doubt is in the binlog but not in gtid_executed. The binlog is read second, so a
   * commit between the two reads gives false, and the caller retries.
   */
  async isQuiet(): Promise<boolean> {
    const row = await this.#use('check for commits in doubt', async (session) =>
      only(
        await session.rows(`SELECT @@GLOBAL.gtid_executed AS executed,
          (SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Rpl_semi_sync_source_wait_sessions') AS waiting`),
        'quiet',
      ),
    );
    if (Number(row['waiting'] ?? 0) !== 0) return false;
    const { content, whole } = await this.#binlog.read();
    if (!whole) return false;
    const known = unionGtids(await readBase(this.#dataFolder), content);
    return equalGtids(known, parseGtidSet(text(row['executed'])));
  }

  async raiseMaxConnections(extraConnections: number): Promise<boolean> {
    return await this.#use('raise max_connections', async (session) => {
      const row = only(await session.rows(CONNECTED), 'raise max_connections');
      const most = Number(row['most']);
      if (Number(row['connected']) < most) return false;
      await session.execute(`SET GLOBAL max_connections=${most + extraConnections}`);
      return true;
    });
  }

  async areCommitsStalled(): Promise<boolean> {
    return await this.#use('check for stalled commits', async (session) => {
      const before = committingIn(only(await session.rows(COMMITTING), 'commits'));
      if (before.threads.length === 0 || before.waiting) return false;
      await new Promise((resolve) => setTimeout(resolve, STALL_SAMPLE_MS));
      const after = committingIn(only(await session.rows(COMMITTING), 'commits'));
      const isStalled = after.progress === before.progress && !after.waiting;
      return isStalled && before.threads.some((it) => after.threads.includes(it));
    });
  }

  async #isShut(session: Session, awaitsLogins: boolean): Promise<true | null> {
    // Only SHOW PROCESSLIST marks a disconnected session as Killed. Such a session remains listed
    // for as long as its commit waits for acknowledgements.
    const all = await session.rows('SHOW PROCESSLIST');
    const left = all.filter((row) => this.#isClient(row) && row['Command'] !== 'Killed');
    for (const client of left) {
      // It may have ended in between.
      await session.execute(`KILL CONNECTION ${Number(client['Id'])}`).catch(() => {});
    }
    return left.length === 0 && !(awaitsLogins && all.some(isKilledLogin)) ? true : null;
  }

  #isClient(row: RowDataPacket): boolean {
    const user = text(row['User']);
    return (
      !NON_CLIENTS.includes(user) && !this.#ownUsers.includes(user) && row['Command'] !== 'Daemon'
    );
  }

  async #readOnlyState(): Promise<{ readOnly: boolean; superReadOnly: boolean }> {
    return await this.#use('enable super_read_only', async (session) => {
      const row = only(
        await session.rows(
          'SELECT @@GLOBAL.read_only AS clients, @@GLOBAL.super_read_only AS everyone',
        ),
        'super_read_only',
      );
      return { readOnly: isOn(row['clients']), superReadOnly: isOn(row['everyone']) };
    });
  }

  async #use<T>(what: string, work: (session: Session) => Promise<T>): Promise<T> {
    return await this.#sessions.patiently({ what, deadlineMs: STATEMENT_MS }, work);
  }
}

/**
 * mysqld has closed its socket, but its TLS handshake can still write to that file descriptor, and
 * so into the next file that mysqld opens. In a promotion, that is the new binlog.
 */
function isKilledLogin(row: RowDataPacket): boolean {
  return row['Command'] === 'Killed' && text(row['User']) === 'unauthenticated user';
}

/** Privileges that bypass fencing or can change the agent's configuration (fact 6). */
const DANGEROUS = [
  'CONNECTION_ADMIN',
  'SUPER',
  'SYSTEM_VARIABLES_ADMIN',
  'REPLICATION_SLAVE_ADMIN',
  'BINLOG_ADMIN',
];

/** Finds unlocked, non-internal accounts with such a privilege, directly or through a role. */
export function bypassQuery(ownUsers: readonly string[]): string {
  const dangerous = DANGEROUS.map(quote).join(', ');
  return `WITH RECURSIVE powers (user, host) AS (
      SELECT USER, HOST FROM mysql.user WHERE Super_priv = 'Y'
      UNION SELECT USER, HOST FROM mysql.global_grants WHERE PRIV IN (${dangerous})
      UNION SELECT e.TO_USER, e.TO_HOST FROM mysql.role_edges e JOIN powers p ON e.FROM_USER = p.user AND e.FROM_HOST = p.host)
    SELECT DISTINCT CONCAT(QUOTE(u.USER), '@', QUOTE(u.HOST)) AS account FROM powers p
      JOIN mysql.user u ON u.USER = p.user AND u.HOST = p.host
      WHERE u.account_locked = 'N' AND u.USER NOT IN (${ownUsers.map(quote).join(', ')}) ORDER BY account`;
}

/**
 * Finds clones, and transactions and DDL statements that are older than the limit. Two kinds of
 * transaction are left out, because they may never end: one that is idle and has no changes, and
 * one that waits for another client's table lock or global read lock.
 * @param memberUsers the clones of these accounts continue through a switchover
 */
export function longTransactionsQuery(
  olderThanSeconds: number,
  ownUsers: readonly string[],
  memberUsers: readonly string[],
): string {
  const age = Number(olderThanSeconds);
  return `SELECT t.trx_mysql_thread_id AS id, TIMESTAMPDIFF(MICROSECOND, t.trx_started, ${INNODB_NOW}) / 1000000 AS age, 'transaction' AS what
      FROM information_schema.innodb_trx t JOIN performance_schema.processlist p ON p.ID = t.trx_mysql_thread_id
      WHERE ${isClient(ownUsers)} AND TIMESTAMPDIFF(MICROSECOND, t.trx_started, ${INNODB_NOW}) / 1000000 > ${age}
        AND (p.COMMAND <> 'Sleep' OR t.trx_rows_modified > 0)
        AND COALESCE(p.STATE, '') NOT REGEXP '^Waiting for (global read lock|commit lock|table metadata lock|table flush)$'
    UNION ALL SELECT p.ID, p.TIME, 'DDL' FROM performance_schema.processlist p
      WHERE ${isClient(ownUsers)} AND p.TIME > ${age} AND p.INFO REGEXP '^[[:space:]]*(ALTER|CREATE|DROP|OPTIMIZE|RENAME|TRUNCATE|ANALYZE|REPAIR)[[:space:]]'
    UNION ALL SELECT p.ID, p.TIME, 'clone' FROM performance_schema.processlist p
      WHERE p.COMMAND LIKE '%clone%' AND p.USER NOT IN (${memberUsers.map(quote).join(', ')})`;
}

function committingIn(row: RowDataPacket): {
  readonly threads: readonly string[];
  /** Whether a commit is waiting for an acknowledgement, which also blocks later ones. */
  readonly waiting: boolean;
  /** Changes with every commit or binlog write. */
  readonly progress: string;
} {
  const threads = text(row['threads'] ?? '').split(',');
  return {
    threads: threads.filter((it) => it !== ''),
    waiting: Number(row['waiting'] ?? 0) !== 0,
    progress: `${text(row['executed'])} ${Number(row['written'] ?? 0)}`,
  };
}
