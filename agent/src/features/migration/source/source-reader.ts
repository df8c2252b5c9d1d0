/** A member's own read-only session on the source (M1). It reconnects after any failure. */
import { isDeepStrictEqual } from 'node:util';
import { containsGtids, parseGtidSet } from '@radondb/api';
import { readAccounts, type SourceAccount } from '@radondb/migration/accounts';
import type { ByteConnection, ServerLogin } from '@radondb/mysql/client';
import { MYSQL_8, openReader, seriesOf } from '@radondb/mysql/rows';
import { isSystemSchema } from '@radondb/mysql/sql';
import { timeoutSignal } from '@radondb/runtime';
import type { SourceFacts } from '../../../ha/core/migration.ts';
import { parseOwned } from '../../../ha/sites/hold-back.ts';

const FACTS_MS = 10_000;
const ACCOUNTS_MS = 120_000;

/** The transactions in progress are read first: one that ends in between is then executed. */
const OWNED = 'SELECT @@GLOBAL.gtid_owned';
const FACTS = `SELECT @@server_uuid, @@GLOBAL.read_only, @@GLOBAL.super_read_only,
  @@GLOBAL.sync_binlog = 1 AND @@GLOBAL.innodb_flush_log_at_trx_commit = 1, UNIX_TIMESTAMP(),
  @@GLOBAL.binlog_format, @@GLOBAL.gtid_purged, @@GLOBAL.gtid_executed,
  (SELECT COUNT(*) FROM performance_schema.replication_applier_status WHERE SERVICE_STATE = 'ON')`;

interface Session {
  readonly connection: ByteConnection;
  readonly ended: AbortController;
  /** These change only with a restart, which ends the session. */
  readonly version: string;
  readonly logsReplicaUpdates: boolean;
}

export class SourceReader {
  readonly login: ServerLogin;
  #session: Session | null = null;

  constructor(login: ServerLogin) {
    this.login = login;
  }

  async facts(signal: AbortSignal): Promise<SourceFacts> {
    return await this.#use(readFacts, signal);
  }

  /** The deadline starts again whenever `work` calls `onProgress`. */
  async use<T>(
    work: (source: ByteConnection, onProgress: () => void) => Promise<T>,
    signal: AbortSignal,
  ): Promise<T> {
    return await this.#use(({ connection }, onProgress) => work(connection, onProgress), signal);
  }

  /** One call at a time. */
  async #use<T>(
    work: (session: Session, onProgress: () => void) => Promise<T>,
    signal: AbortSignal,
  ): Promise<T> {
    const ended = this.#session?.ended ?? new AbortController();
    const end = (): void => ended.abort();
    let isLate = false;
    const timer = setTimeout(() => {
      isLate = true;
      end();
    }, FACTS_MS);
    signal.addEventListener('abort', end, { once: true });
    try {
      signal.throwIfAborted();
      this.#session ??= await openSession(this.login, ended);
      return await work(this.#session, () => timer.refresh());
    } catch (error) {
      end();
      this.#session = null;
      throw isLate ? new Error(`no response within ${FACTS_MS / 1_000} s`) : error;
    } finally {
      clearTimeout(timer);
      signal.removeEventListener('abort', end);
    }
  }

  async accounts(
    target: Parameters<typeof readAccounts>[1],
    signal: AbortSignal,
  ): Promise<readonly SourceAccount[]> {
    const within = timeoutSignal(ACCOUNTS_MS, signal);
    return (await readAccounts(this.login, target, within)).accounts;
  }

  close(): void {
    this.#session?.ended.abort();
    this.#session = null;
  }
}

/** Keeps `current` if it has that login, and closes it otherwise. */
export function readerOf(login: ServerLogin, current: SourceReader | null): SourceReader {
  if (current !== null && isDeepStrictEqual(current.login, login)) return current;
  current?.close();
  return new SourceReader(login);
}

async function openSession(login: ServerLogin, ended: AbortController): Promise<Session> {
  const connection = await openReader(login, ended.signal);
  const version = await connection.value('SELECT @@version');
  const logs = await connection.rows("SHOW GLOBAL VARIABLES LIKE 'log\\_%\\_updates'");
  const logsReplicaUpdates = logs.some(([, value]) => value === 'ON');
  return { connection, ended, version, logsReplicaUpdates };
}

async function readFacts(session: Session): Promise<SourceFacts> {
  const { connection, version, logsReplicaUpdates } = session;
  const show = seriesOf(version) > MYSQL_8 + 1 ? 'SHOW BINARY LOG STATUS' : 'SHOW MASTER STATUS';
  const [file = '', offset, included = '', ignored = ''] = (await connection.rows(show))[0] ?? [];
  // The schema radondb can be migrated under another name.
  const isData = (it: string): boolean => it === 'radondb' || (it !== '' && !isSystemSchema(it));
  const ignoresData = ignored.split(',').some(isData);
  const owned = parseOwned(await connection.value(OWNED));
  const channels = await connection.records(
    seriesOf(version) > MYSQL_8 ? 'SHOW REPLICA STATUS' : 'SHOW SLAVE STATUS',
  );
  const [[, uptime] = []] = await connection.rows("SHOW GLOBAL STATUS LIKE 'Uptime'");
  const [row = []] = await connection.rows(FACTS);
  const [uuid = '', readOnly, superReadOnly, durable, now, format, ...rest] = row;
  const [purged = '', gtids = '', appliers] = rest;
  const executed = parseGtidSet(gtids);
  // Group Replication's channels are only in performance_schema, which can also be switched off.
  const isActive = (channel: Readonly<Record<string, string | null>>): boolean =>
    Object.entries(channel).some(([name, is]) => /_(IO|SQL)_Running$/u.test(name) && is !== 'No') ||
    !containsGtids(executed, parseGtidSet(channel['Retrieved_Gtid_Set'] ?? ''));
  const replicates = Number(appliers) > 0 || channels.some(isActive);
  return {
    uuid,
    startedAt: Number(now) - Number(uptime),
    executed,
    purged: parseGtidSet(purged),
    owned,
    readOnly: readOnly === '1',
    superReadOnly: superReadOnly === '1',
    replicates,
    isDurable: durable === '1',
    filtersBinlog: included !== '' || ignoresData || (replicates && !logsReplicaUpdates),
    logsStatements: format !== 'ROW',
    binlogEnd: { file, offset: Number(offset) },
  };
}
