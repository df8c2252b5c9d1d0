/**
 * Stops the writes of clients on a primary, for `spec.readOnly`. It uses read_only and not
 * super_read_only, because the agent must still write barriers, liveness checks and accounts.
 */
import { isNotOperatorSql } from '@radondb/api/v1';
import { MysqlStatementError, only, type Session } from '@radondb/mysql/client';
import { nameList } from '@radondb/runtime';
import { isOn } from './observe.ts';

const LOCK_WAIT_TIMEOUT = 1205;

/** The locked root account is the definer of many migrated procedures, which run with its privileges. */
const ROOT_CAN_WRITE = `SELECT 1 FROM information_schema.ROUTINES WHERE DEFINER = 'root@localhost'
  AND EXISTS (SELECT 1 FROM mysql.user WHERE User = 'root' AND Host = 'localhost' AND Super_priv = 'Y') LIMIT 1`;

/**
 * read_only does not stop XA PREPARE and XA COMMIT, nor an event that drops itself when it ends.
 * Both lists of transactions are read, because one can be switched off and the other is cached.
 */
const MAY_WRITE = `NAME = 'thread/sql/event_worker'
  OR THREAD_ID IN (SELECT OWNER_THREAD_ID FROM performance_schema.metadata_locks
    WHERE OBJECT_TYPE = 'TABLE' AND LOCK_TYPE LIKE 'SHARED_WRITE%')
  OR PROCESSLIST_ID IN (SELECT trx_mysql_thread_id FROM information_schema.innodb_trx WHERE trx_rows_modified > 0)`;

/** Accounts that read_only does not stop, and that can log in or have a procedure to act through. */
const EXEMPT = `WITH RECURSIVE exempt (user, host) AS (
    SELECT USER, HOST FROM mysql.user WHERE Super_priv = 'Y'
    UNION SELECT USER, HOST FROM mysql.global_grants WHERE PRIV = 'CONNECTION_ADMIN'
    UNION SELECT e.TO_USER, e.TO_HOST FROM mysql.role_edges e JOIN exempt x ON e.FROM_USER = x.user AND e.FROM_HOST = x.host)
  SELECT CONCAT(u.USER, '@', u.HOST) AS account FROM exempt x JOIN mysql.user u ON u.USER = x.user AND u.HOST = x.host
  WHERE (u.account_locked = 'N' AND ${isNotOperatorSql('u.USER')})
    OR CAST(CONCAT(u.USER, '@', u.HOST) AS BINARY) IN (SELECT CAST(DEFINER AS BINARY) FROM information_schema.ROUTINES
      WHERE ROUTINE_TYPE = 'PROCEDURE' AND SECURITY_TYPE = 'DEFINER' AND ROUTINE_SCHEMA <> 'radondb')
  ORDER BY account`;

/** Affects this server only: the session must not write to the binlog. @returns whether it did anything */
export async function restrictRoot(session: Session): Promise<boolean> {
  if ((await session.rows(ROOT_CAN_WRITE)).length === 0) return false;
  await session.execute("REVOKE SUPER, CONNECTION_ADMIN ON *.* FROM 'root'@'localhost'");
  return true;
}

async function describePrepared(session: Session): Promise<string | null> {
  const { length } = await session.rows('XA RECOVER');
  if (length === 0) return null;
  return `${length} prepared XA transaction(s) can still be committed. Commit or roll back those that XA RECOVER lists`;
}

export class ReadOnlySwitch {
  /** A procedure keeps the privileges that its definer had when it was called. */
  #mayRunAsRoot = false;
  #killed: ReadonlySet<number> = new Set();

  /**
   * Changes the session's lock timeout. It can be repeated.
   * @returns what can still write; null if nothing can
   */
  async enforce(session: Session, onEnded: (sessions: number) => void): Promise<string | null> {
    try {
      await this.#turnOn(session);
    } catch (error) {
      if (!(error instanceof MysqlStatementError) || error.errno !== LOCK_WAIT_TIMEOUT) throw error;
      return 'a running statement or LOCK TABLES keeps read_only from being set. Let it finish, or end its session';
    }
    // The session that has prepared a transaction is needed to end it, and looks like a writer.
    const prepared = await describePrepared(session);
    if (prepared !== null) return prepared;
    const ending = await this.#endWriters(session, onEnded);
    if (ending > 0) return `${ending} session(s) with uncommitted writes are being closed`;
    const preparedSince = await describePrepared(session);
    if (preparedSince !== null) return preparedSince;
    const exempt = (await session.rows(EXEMPT)).map((row) => String(row['account']));
    if (exempt.length === 0) return null;
    return `read_only does not stop ${nameList(exempt)}. Revoke SUPER and CONNECTION_ADMIN, or give the stored procedures another definer`;
  }

  async #turnOn(session: Session): Promise<void> {
    await session.execute('SET SESSION lock_wait_timeout=1');
    const now = only(await session.rows('SELECT @@GLOBAL.event_scheduler AS scheduler'), 'events');
    if (isOn(now['scheduler'])) await session.execute('SET GLOBAL event_scheduler=OFF');
    if (await restrictRoot(session)) this.#mayRunAsRoot = true;
    await session.execute('SET GLOBAL read_only=ON');
  }

  /** @returns how many there were, including those that are still rolling back */
  async #endWriters(session: Session, onEnded: (sessions: number) => void): Promise<number> {
    const running = this.#mayRunAsRoot ? "OR PROCESSLIST_COMMAND IN ('Query', 'Execute')" : '';
    const ending = `OR PROCESSLIST_ID IN (${[0, ...this.#killed].join()})`;
    const writers = await session.rows(
      `SELECT PROCESSLIST_ID AS id FROM performance_schema.threads
       WHERE NAME IN ('thread/sql/one_connection', 'thread/sql/event_worker')
         AND ${isNotOperatorSql('PROCESSLIST_USER')} AND (${MAY_WRITE} ${running} ${ending})`,
    );
    const ids = writers.map((row) => Number(row['id']));
    const fresh = ids.filter((id) => !this.#killed.has(id));
    // It may have ended in between.
    for (const id of ids) await session.execute(`KILL CONNECTION ${id}`).catch(() => {});
    this.#killed = new Set(ids);
    // Statements that begin from now on have root's reduced privileges.
    this.#mayRunAsRoot = false;
    if (fresh.length > 0) onEnded(fresh.length);
    return ids.length;
  }
}
