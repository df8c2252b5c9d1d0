import { containsGtids, type GtidSet, parseGtidSet } from '@radondb/api/gtid';
import {
  MysqlStatementError,
  MysqlUnreachableError,
  only,
  quote,
  type Session,
  type SessionTarget,
} from '@radondb/mysql/client';
import { recordReplaySettings } from '@radondb/mysql/server';
import { quoteName } from '@radondb/mysql/sql';
import { PROXIED } from '@radondb/proxy';
import { type Logger, messageOf, Turn } from '@radondb/runtime';
import type {
  FollowOptions,
  MysqldSql,
  MysqlObservation,
  OnDrop,
  ProxiedSessions,
  RelayPosition,
  ReplicaAccount,
  ReplicationSource,
  ServerContent,
  SettingChange,
  TrackWork,
} from '../../ports.ts';
import { DurableGtids } from '../../relay-gate/durable-gtids.ts';
import type { RelayGate } from '../../relay-gate/gate.ts';
import { linkUser } from '../../site-ports.ts';
import {
  type ApplicationAccount,
  ensureApplicationAccount,
} from '../accounts/application-account.ts';
import { admitReplicas, replicaAccounts } from '../accounts/replica-accounts.ts';
import { logRestoreLocks } from '../accounts/restore-locks.ts';
import { dropShadows, secureAccounts } from '../accounts/shadow-accounts.ts';
import { withoutSuperReadOnly } from '../accounts/site-accounts.ts';
import { killApplierBlockers } from './applier-blockers.ts';
import { isWritingBinlog } from './binlog-activity.ts';
import { endLongWrites } from './disk-writers.ts';
import { bypassQuery, Fence, longTransactionsQuery } from './fence.ts';
import { observationOf, observationQuery } from './observe.ts';
import { PatientSessions } from './patient-sessions.ts';
import { isPingQueued, ping } from './ping.ts';
import { ReadOnlySwitch } from './read-only.ts';
import { Replication } from './replication.ts';
import { SemiSync } from './semi-sync.ts';

const OBSERVE_MS = 2_000;
const STATEMENT_MS = 5_000;
/** An account update has several statements, each of which waits for acknowledgements. */
const ACCOUNT_MS = 15_000;
const RECORD = { what: 'record the settings for replays', deadlineMs: ACCOUNT_MS, keep: false };
/** Nudges rotate through all TINYINT keys of radondb.epoch above the barrier's row. */
const NUDGE_ROWS = { first: 2, count: 254 };
/**
 * information_schema.innodb_trx is of no use here, because frequent reads keep it from being refreshed.
 * An idle transaction shortens the wait only if it comes through a member's proxy, whose mark is 1.
 * The tables are not joined, because each lookup in performance_schema scans all threads.
 */
const PROXIED_SESSIONS = `SELECT COUNT(*) AS everybody, COUNT(NULLIF(facts = 3, 0)) AS in_transaction, COALESCE(SUM(event), 0) AS events
  FROM (SELECT SUM(fact) AS facts, MAX(event) AS event FROM (
    SELECT THREAD_ID, 1 AS marked, VARIABLE_VALUE = '1' AS fact, 0 AS event
      FROM performance_schema.user_variables_by_thread WHERE VARIABLE_NAME = ${quote(PROXIED)}
    UNION ALL SELECT THREAD_ID, 0, 1, 0 FROM performance_schema.threads WHERE PROCESSLIST_COMMAND = 'Sleep'
    UNION ALL SELECT THREAD_ID, 0, 1, 0 FROM performance_schema.events_transactions_current WHERE STATE = 'ACTIVE'
    UNION ALL SELECT THREAD_ID, 0, 0, EVENT_ID FROM performance_schema.events_statements_current
  ) parts GROUP BY THREAD_ID HAVING MAX(marked)) sessions`;

const BUSY_WORKERS = `SELECT 1 FROM performance_schema.replication_applier_status_by_worker w
  JOIN performance_schema.threads t USING (THREAD_ID)
  WHERE w.APPLYING_TRANSACTION <> '' AND LOWER(COALESCE(t.PROCESSLIST_STATE, '')) NOT LIKE 'waiting%'`;

export interface MysqldSqlOptions {
  readonly target: SessionTarget;
  /** The agent's and the replication users, which do not count as clients. */
  readonly ownUsers: readonly string[];
  /** The user name is the prefix of the members' replication accounts. */
  readonly replication: { readonly user: string; readonly password: string };
  readonly dataFolder: string;
  /** Address that a receiver connects from. @default the server's choice */
  readonly localAddress?: string;
  /** The relay log gate of the running server, if it has one. */
  readonly gate: () => RelayGate | null;
  /** Called when the receiver has been started behind this gate. */
  readonly onGated?: (gate: RelayGate) => Promise<void>;
  readonly isDiskBusy?: () => Promise<boolean>;
  readonly log?: Logger;
}

/** `MysqldSql` over the admin interface, with mysql2. */
export class MysqldSqlAdapter implements MysqldSql {
  readonly #sessions: PatientSessions;
  readonly #replication: Replication;
  readonly #semiSync: SemiSync;
  readonly #fence: Fence;
  readonly #gate: () => RelayGate | null;
  readonly #observationQuery: string;
  readonly #ownUsers: readonly string[];
  readonly #replicationUser: string;
  readonly #readOnly = new ReadOnlySwitch();
  readonly #applicationTurn = new Turn();
  readonly #durable = new DurableGtids();
  readonly #onGated: MysqldSqlOptions['onGated'];
  readonly #log: Logger | undefined;
  #isOpen = false;
  /** Settings have changed since they were recorded in the binlog. */
  #hasUnrecorded = false;
  #hasAdmitted = true;
  #nudges = 0;
  /** Like `9.7.4.1`. Null if the server has no update, or is too old to tell. */
  #exactVersion: string | null = null;

  constructor(options: MysqldSqlOptions) {
    this.#sessions = new PatientSessions(options.target, options.isDiskBusy ?? (async () => false));
    this.#replicationUser = options.replication.user;
    const own = [...options.ownUsers, ...replicaAccounts(options.replication.user)];
    this.#ownUsers = own;
    this.#observationQuery = observationQuery(own);
    this.#log = options.log;
    this.#gate = options.gate;
    this.#onGated = options.onGated;
    this.#replication = new Replication(this.#sessions, { ...options, ownUsers: own });
    this.#semiSync = new SemiSync(this.#sessions);
    this.#fence = new Fence(this.#sessions, own, options.dataFolder);
  }

  /** Resolves when the agent has logged in. @throws MysqlUnreachableError */
  async connect(deadlineMs: number): Promise<void> {
    await this.#sessions.warm(deadlineMs);
    const query = 'SELECT VERSION_WITH_UPDATE() AS version';
    const [row] = await this.rows('read the version', query, { deadlineMs }).catch(() => []);
    const version = String(row?.['version']);
    this.#exactVersion = /^(\d+\.){3}[1-9]/.test(version) ? version : null;
  }

  /** Discards the connections and cached state of a mysqld that has exited. */
  reset(): void {
    this.#isOpen = false;
    this.#sessions.reset();
    this.#replication.reset();
  }

  /**
   * Speeds up a shutdown, which would wait 2 s for the agent's sessions and 8 s for dump threads
   * (9.7.4). No commit may be waiting. A replica that reconnects just in time still costs 2 s.
   */
  async disconnectBeforeShutdown(): Promise<void> {
    await this.#semiSync.disconnectReplicas().catch(() => {});
    this.reset();
  }

  async waits(): ReturnType<SemiSync['waits']> {
    return await this.#semiSync.waits();
  }

  async observe(deadlineMs = OBSERVE_MS): Promise<MysqlObservation> {
    const gate = this.#gate();
    const durablePartOf = gate && this.#durable.beforeRead(gate);
    const rows = await this.rows('read the server status', this.#observationQuery, {
      deadlineMs,
    });
    const read = observationOf(only(rows, 'observe'), gate);
    const seen = { ...read, version: this.#exactVersion ?? read.version };
    if (durablePartOf === null || containsGtids(seen.executed, seen.retrieved)) return seen;
    return { ...seen, durablyRetrieved: await durablePartOf(seen.retrieved) };
  }

  async answer(deadlineMs: number, signal?: AbortSignal): Promise<void> {
    const use = { what: 'check that mysqld responds', deadlineMs, signal };
    await this.#sessions.use(use, (session) => session.execute('DO 1'));
  }

  async ping(deadlineMs: number, signal?: AbortSignal): Promise<void> {
    await this.#sessions.use({ what: 'ping', deadlineMs, signal }, ping);
  }

  async isPingQueued(deadlineMs: number): Promise<boolean> {
    return await this.#sessions.use({ what: "read InnoDB's queue", deadlineMs }, isPingQueued);
  }

  async isWritingBinlog(connections: readonly number[], deadlineMs: number): Promise<boolean> {
    const use = { what: 'check the binary log', deadlineMs };
    return await this.#sessions.use(use, (session) => isWritingBinlog(session, connections));
  }

  async stopReceiver(deadlineMs: number): Promise<boolean> {
    this.#sessions.isOpenPrimary = false;
    this.#isOpen = false;
    return await this.#replication.stopReceiver(deadlineMs);
  }

  async aim(source: ReplicationSource, onDrop: OnDrop): Promise<void> {
    await this.#replication.aim(source, onDrop);
  }

  onBlockersKilled(listener: (sessions: number) => void): void {
    this.#replication.onBlockersKilled = listener;
  }

  trackSlowStatements(track: TrackWork): void {
    this.#sessions.track = track;
  }

  async isApplying(): Promise<boolean> {
    const limit = { deadlineMs: OBSERVE_MS };
    return (await this.rows('read the state of the applier', BUSY_WORKERS, limit)).length > 0;
  }

  async unblockAppliers(): Promise<void> {
    const use = { what: 'disconnect the clients that block replication', deadlineMs: STATEMENT_MS };
    const killed = await this.#sessions.use(use, (it) => killApplierBlockers(it, this.#ownUsers));
    this.#replication.onBlockersKilled(killed);
  }

  async applierPosition(): Promise<RelayPosition | null> {
    const query = "SHOW REPLICA STATUS FOR CHANNEL ''";
    const [row] = await this.rows('read the position of the applier', query);
    if (row === undefined) return null;
    return { file: String(row['Relay_Log_File']), offset: Number(row['Relay_Log_Pos']) };
  }

  async content({ waitsForSync } = { waitsForSync: true }): Promise<ServerContent> {
    const gate = this.#gate();
    const held = await this.#replication.content();
    // With `durability: strict`, a transaction counts as received only when it is durable (I8).
    if (waitsForSync && !containsGtids(held.executed, held.retrieved)) await gate?.sync();
    return held;
  }

  /**
   * The receiver starts first, because the primary needs its acknowledgements, and disabling
   * source-side semi-sync takes up to a second. The applier starts last, or its commits would wait
   * for acknowledgements that never come.
   */
  async follow(source: ReplicationSource, options: FollowOptions): Promise<void> {
    const gate = this.#gate();
    await this.#replication.receive(source, options);
    if (gate !== null) await this.#onGated?.(gate);
    await this.#semiSync.disableSemiSyncSource();
    await this.#replication.apply(options.delaySeconds ?? 0);
  }

  async stopApplier(): Promise<void> {
    await this.#replication.stopApplier();
  }

  async resetReplicaIfApplied(): Promise<boolean> {
    return await this.#replication.resetReplicaIfApplied();
  }

  async startApplier(): Promise<void> {
    await this.#replication.startApplier();
  }

  async applyUpTo(void_: GtidSet, deadlineMs: number, signal?: AbortSignal): Promise<boolean> {
    return await this.#replication.applyUpTo(void_, deadlineMs, signal);
  }

  async waitExecuted(
    set: GtidSet,
    options: { readonly deadlineMs: number; readonly signal: AbortSignal },
  ): Promise<boolean> {
    return await this.#replication.waitExecuted(set, options);
  }

  async resetReplica(): Promise<void> {
    await this.#replication.resetReplica();
  }

  async configureSource(w: number): Promise<void> {
    await this.#semiSync.configureSource(w);
  }

  async rotateBinlog(): Promise<void> {
    await this.execute('rotate the binlog', 'FLUSH BINARY LOGS');
  }

  async setWaitCount(w: number): Promise<void> {
    await this.#semiSync.setWaitCount(w);
  }

  async admitReplicas(
    accounts: readonly ReplicaAccount[],
    options?: { readonly isReadOnly: boolean },
  ): Promise<void> {
    const how = { user: this.#replicationUser, isAgain: !this.#hasAdmitted };
    this.#hasAdmitted = false;
    await this.#sessions.patiently(
      { what: 'update the replication accounts', deadlineMs: STATEMENT_MS },
      async (session) => {
        const admit = (): Promise<void> => admitReplicas(session, how, accounts);
        await (options?.isReadOnly ? withoutSuperReadOnly(session, admit) : admit());
      },
    );
    this.#hasAdmitted = true;
  }

  async nudge(epoch: number, deadlineMs: number): Promise<void> {
    // Use another row, because an unacknowledged nudge holds its lock until this one succeeds.
    const row = NUDGE_ROWS.first + (this.#nudges % NUDGE_ROWS.count);
    this.#nudges += 1;
    await this.#sessions.use(
      { what: 'commit a transaction to release waiting commits', deadlineMs, keep: false },
      async (session) => {
        await session.execute("SET SESSION sql_log_bin=1, gtid_next='AUTOMATIC'");
        await session.execute(
          `REPLACE INTO radondb.epoch (id, epoch, server_uuid) VALUES (${row}, ${Math.trunc(epoch)}, @@server_uuid)`,
        );
      },
    );
  }

  async allowWrites(staysReadOnly = false): Promise<void> {
    await this.#fence.allowWrites(staysReadOnly);
  }

  async secureAccounts(): Promise<string | null> {
    const use = { what: 'check the internal accounts', deadlineMs: STATEMENT_MS };
    const user = this.#replicationUser;
    const shadows = await this.#sessions.patiently(use, (session) => secureAccounts(session, user));
    return shadows.length === 0 ? null : dropShadows(shadows, user);
  }

  async enforceReadOnly(
    signal: AbortSignal,
    onEnded: (sessions: number) => void,
  ): Promise<string | null> {
    const use = { what: 'enable read_only', deadlineMs: STATEMENT_MS, keep: false, signal };
    return await this.#sessions.use(use, (session) => this.#readOnly.enforce(session, onEnded));
  }

  /** The connection is destroyed at the deadline: KILL does not end a semi-sync wait (fact 1). */
  async barrier(epoch: number, deadlineMs: number, signal?: AbortSignal): Promise<GtidSet> {
    return await this.#sessions.use(
      { what: 'commit the barrier transaction', deadlineMs, keep: false, signal },
      async (session) => {
        await session.execute(
          "SET SESSION sql_log_bin=1, session_track_gtids='OWN_GTID', gtid_next='AUTOMATIC'",
        );
        const result = await session.execute(
          `REPLACE INTO radondb.epoch (id, epoch, server_uuid) VALUES (1, ${Math.trunc(epoch)}, @@server_uuid)`,
        );
        // No client transaction may run under settings that the binlog does not have yet.
        await this.#recordSettings(session).catch((error: unknown) => {
          if (!(error instanceof MysqlStatementError)) throw error;
        });
        return trackedGtids(result);
      },
    );
  }

  async open(staysReadOnly = false): Promise<void> {
    this.#sessions.isOpenPrimary = true;
    this.#isOpen = true;
    await (staysReadOnly ? this.#fence.openReadOnly() : this.#fence.open());
    // Not awaited, because fencing may follow at once. The next opening repeats it after a failure.
    if (this.#hasUnrecorded && this.#isOpen)
      this.#sessions.use(RECORD, (it) => this.#recordSettings(it)).catch(() => {});
  }

  async allowReadOnlyClients(): Promise<void> {
    await this.#fence.allowReadOnlyClients();
  }

  async shut(deadlineMs: number, onClosing?: (sessions: number) => void): Promise<void> {
    this.#isOpen = false;
    await this.#fence.shut(deadlineMs, onClosing);
  }

  async denyWrites(deadlineMs: number, signal?: AbortSignal): Promise<boolean> {
    return await this.#fence.denyWrites(deadlineMs, signal);
  }

  async isQuiet(): Promise<boolean> {
    return await this.#fence.isQuiet();
  }

  async raiseMaxConnections(extraConnections: number): Promise<boolean> {
    return await this.#fence.raiseMaxConnections(extraConnections);
  }

  async endLongWrites(onEnded: Parameters<MysqldSql['endLongWrites']>[0]): Promise<boolean> {
    const use = { what: 'end long write statements', deadlineMs: STATEMENT_MS };
    return await this.#sessions.use(use, (session) => endLongWrites(session, onEnded));
  }

  async areCommitsStalled(): Promise<boolean> {
    return await this.#fence.areCommitsStalled();
  }

  async longTransactions(olderThanSeconds: number): ReturnType<MysqldSql['longTransactions']> {
    const user = this.#replicationUser;
    const members = [user, linkUser({ user }), ...replicaAccounts(user)];
    const query = longTransactionsQuery(olderThanSeconds, this.#ownUsers, members);
    const rows = await this.rows('find long transactions', query);
    return rows.map((row) => ({
      id: Number(row['id']),
      ageSeconds: Number(row['age']),
      what: String(row['what']),
    }));
  }

  async proxiedSessions(deadlineMs: number): Promise<ProxiedSessions> {
    return await this.#sessions.use(
      { what: 'list proxied sessions', deadlineMs },
      async (session) => {
        const row = only(await session.rows(PROXIED_SESSIONS), 'list proxied sessions');
        return {
          all: Number(row['everybody']),
          inTransaction: Number(row['in_transaction']),
          events: Number(row['events']),
        };
      },
    );
  }

  async setGlobals(changes: readonly SettingChange[]): Promise<void> {
    if (changes.length === 0) return;
    await this.#sessions.patiently(
      { what: 'set system variables', deadlineMs: STATEMENT_MS },
      async (session) => {
        for (const { name, value } of changes) {
          const literal =
            value === null ? 'DEFAULT' : value.kind === 'number' ? value.text : quote(value.text);
          await session.execute(`SET GLOBAL ${quoteName(name)} = ${literal}`);
        }
      },
    );
    this.#hasUnrecorded = true;
    if (!this.#isOpen) return;
    // mysqld has accepted the settings, so a failure only makes the caller repeat the request.
    await this.#sessions
      .use(RECORD, (it) => this.#recordSettings(it))
      .catch((error: unknown) => {
        throw new MysqlUnreachableError(messageOf(error));
      });
  }

  async #recordSettings(session: Session): Promise<void> {
    this.#hasUnrecorded = false;
    await recordReplaySettings(session).catch((error: unknown) => {
      this.#hasUnrecorded = true;
      this.#log?.warn({ error: messageOf(error) }, 'cannot record the settings for replays');
      throw error;
    });
  }

  async accountsThatBypassFence(): Promise<readonly string[]> {
    const rows = await this.rows('find accounts that bypass fencing', bypassQuery(this.#ownUsers));
    return rows.map((row) => String(row['account']));
  }

  async ensureApplicationAccount(account: ApplicationAccount): Promise<void> {
    const use = { what: 'update the application account', deadlineMs: ACCOUNT_MS, keep: false };
    await this.#applicationTurn.take(() =>
      this.#sessions.patiently(use, async (session) => {
        await ensureApplicationAccount(session, account);
        await logRestoreLocks(session);
      }),
    );
  }

  async write<T>(
    options: { readonly what: string; readonly deadlineMs: number; readonly signal: AbortSignal },
    work: (session: Session) => Promise<T>,
  ): Promise<T> {
    return await this.#sessions.use({ ...options, keep: false }, async (session) => {
      await session.execute(
        "SET SESSION sql_log_bin=1, gtid_next='AUTOMATIC', sql_mode='STRICT_TRANS_TABLES,NO_ENGINE_SUBSTITUTION'",
      );
      return await work(session);
    });
  }

  async execute(what: string, sql: string, deadlineMs?: number): Promise<void> {
    await this.rows(what, sql, deadlineMs === undefined ? {} : { deadlineMs });
  }

  /** Without a deadline, it waits for a slow disk. */
  async rows(
    what: string,
    sql: string,
    { deadlineMs, signal }: { readonly deadlineMs?: number; readonly signal?: AbortSignal } = {},
  ): ReturnType<Session['rows']> {
    const use = { what, deadlineMs: deadlineMs ?? STATEMENT_MS, signal };
    const how = deadlineMs === undefined ? 'patiently' : 'use';
    return await this.#sessions[how](use, (session) => session.rows(sql));
  }

  async close(): Promise<void> {
    this.#sessions.close();
  }
}

/** Reads the result of session_track_gtids, which mysql2's types omit. */
function trackedGtids(result: object): GtidSet {
  const changes: unknown = 'stateChanges' in result ? result.stateChanges : null;
  const gtids: unknown =
    typeof changes === 'object' && changes !== null && 'gtids' in changes ? changes.gtids : null;
  if (!Array.isArray(gtids) || gtids.length === 0)
    throw new Error('mysqld did not report the GTID of the barrier transaction');
  return parseGtidSet(gtids.map(String).join(','));
}
