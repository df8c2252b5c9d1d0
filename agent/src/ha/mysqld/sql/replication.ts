import { setTimeout as delay } from 'node:timers/promises';
import {
  containsGtids,
  EMPTY_GTIDS,
  type GtidSet,
  isEmptyGtids,
  parseGtidSet,
  subtractGtids,
  unionGtids,
} from '@radondb/api/gtid';
import { applyStaleGrant, removeStandIns } from '@radondb/mysql/accounts';
import {
  MysqlStatementError,
  MysqlUnreachableError,
  only,
  quote,
  type Session,
} from '@radondb/mysql/client';
import { hasStoppedAtHash, setClassicHashing } from '@radondb/mysql/server';
import { Turn } from '@radondb/runtime';
import type { FollowOptions, OnDrop, ReplicationSource, ServerContent } from '../../ports.ts';
import type { RelayGate } from '../../relay-gate/gate.ts';
import { withoutSuperReadOnly } from '../accounts/site-accounts.ts';
import { UnsafeServerError } from '../errors.ts';
import { killApplierBlockers } from './applier-blockers.ts';
import { changeSource, type DialedSource, isSameSource } from './change-source.ts';
import { type ChannelState, readChannel, readReceiver } from './channel-state.ts';
import { isOn, text } from './observe.ts';
import type { PatientSessions } from './patient-sessions.ts';
import { waitFor } from './wait-for.ts';

const STATEMENT_MS = 10_000;
const STOP_POLL_MS = 20;
/** A receiver that has not stopped by then loses its connection through the gate (fact 9). */
const DISCONNECT_AFTER_MS = 50;
/** How long the agent retries a connection before it leaves that to mysqld. */
const CONNECT_SOON_MS = 1_000;
const CONNECT_POLL_MS = 5;
/** How often a wait for GTIDs checks that the applier is still running. */
const WAIT_SLICE_SECONDS = 0.25;
const ACCESS_DENIED = 1045;
/** STOP REPLICA exceeded `rpl_stop_replica_timeout`. The thread stops after its current task. */
const STILL_STOPPING = [1875, 1876];
/** Receiver thread states. After a disconnect, only the state shows that mysqld is retrying. */
const RECEIVES = /^(?:Waiting for source to send event|Queueing source event)/u;
const RECONNECTS = /^(?:Waiting to reconnect|Reconnecting) after a failed /u;

/** The receiver (IO thread) and the applier (SQL threads) of the default replication channel. */
export class Replication {
  readonly #sessions: PatientSessions;
  readonly #localAddress: string;
  readonly #gate: () => RelayGate | null;
  readonly #ownUsers: readonly string[];
  /** Serializes changes to the channel. */
  readonly #turn = new Turn();
  /** The receiver's user and password, which mysqld does not store in any table or file. */
  #startedWith: string | null = null;
  #mayHaveStandIns = true;
  onBlockersKilled: (sessions: number) => void = () => {};

  constructor(
    sessions: PatientSessions,
    options: {
      readonly ownUsers: readonly string[];
      readonly localAddress?: string;
      readonly gate: () => RelayGate | null;
    },
  ) {
    this.#sessions = sessions;
    this.#ownUsers = options.ownUsers;
    this.#localAddress = options.localAddress ?? '';
    this.#gate = options.gate;
  }

  /** Call it when mysqld has exited. */
  reset(): void {
    this.#mayHaveStandIns = true;
    this.#startedWith = null;
  }

  /**
   * A connecting receiver can take seconds to stop (fact 9). It cannot acknowledge in that state,
   * and disabling rpl_semi_sync_replica_enabled keeps it from starting to.
   */
  async stopReceiver(deadlineMs: number): Promise<boolean> {
    try {
      return await this.#turn.take(async () => {
        const use = { what: 'stop the receiver', deadlineMs };
        // Run both in parallel, because an election is waiting. Await both even if one fails: a
        // late SET would disable the acknowledgements of the next receiver.
        const [receiver, switchedOff] = await Promise.allSettled([
          this.#sessions.ordered(use, async (session) => {
            // This does nothing on a server without a receiver, such as a primary.
            await this.#endReceiver(session);
            // STOP can return early or fail silently, so verify the state (fact 9).
            return (await readReceiver(session)).state === 'OFF';
          }),
          this.#sessions.ordered(use, async (session) => {
            await session.execute('SET GLOBAL rpl_semi_sync_replica_enabled=OFF');
          }),
        ]);
        if (receiver.status === 'rejected') throw receiver.reason;
        if (switchedOff.status === 'rejected') throw switchedOff.reason;
        return receiver.value;
      });
    } catch (error) {
      if (error instanceof MysqlUnreachableError) return false;
      throw error;
    }
  }

  async content(): Promise<ServerContent> {
    return await this.#use('read the GTID sets', async (session) => {
      const row = only(
        await session.rows(`SELECT @@server_uuid AS uuid, @@GLOBAL.super_read_only AS read_only, @@GLOBAL.gtid_purged AS purged,
          (SELECT RECEIVED_TRANSACTION_SET FROM performance_schema.replication_connection_status WHERE CHANNEL_NAME = '') AS retrieved,
          @@GLOBAL.gtid_executed AS executed`),
        'content',
      );
      return {
        superReadOnly: isOn(row['read_only']),
        executed: parseGtidSet(text(row['executed'])),
        retrieved: parseGtidSet(text(row['retrieved'])),
        purged: parseGtidSet(text(row['purged'])),
        serverUuid: text(row['uuid']),
      };
    });
  }

  /** Configures and starts the receiver. @throws if it needs `onDrop` and has none (I5) */
  async receive(wanted: ReplicationSource, options: FollowOptions): Promise<void> {
    await this.#change('change the replication source', async (session) => {
      const source = await this.#dialed(wanted);
      const before = await this.#readRepaired(session);
      const sameSource = isSameSource(before, source);
      const key = JSON.stringify([source.user, source.password]);
      const runs = before.receiver === 'ON' || before.receiver === 'CONNECTING';
      const keeps =
        sameSource &&
        runs &&
        before.acknowledge === options.acknowledge &&
        // The variable takes effect only when the receiver connects.
        (before.receiver !== 'ON' || before.acknowledging === options.acknowledge) &&
        this.#startedWith === key &&
        before.receiverErrno !== ACCESS_DENIED;
      if (!keeps) await this.#restartReceiver(session, source, { ...options, before, sameSource });
      this.#startedWith = key;
    });
  }

  async aim(wanted: ReplicationSource, onDrop: OnDrop): Promise<void> {
    await this.#change('prepare the next replication source', async (session) => {
      const source = await this.#dialed(wanted);
      const before = await readChannel(session);
      const isIdle = before.receiver === 'OFF' && before.applier === 'ON';
      if (!isIdle || before.applierFailed || isSameSource(before, source)) return;
      await session.execute(changeSource(source, before));
      const { retrieved } = before;
      await reportLostRelayLog(session, { retrieved, reported: EMPTY_GTIDS }, onDrop);
    });
  }

  /** Starts the applier with this SOURCE_DELAY. */
  async apply(delaySeconds: number): Promise<void> {
    await this.#change('apply the relay log', async (session) => {
      const now = await this.#readRepaired(session);
      if (now.delaySeconds !== delaySeconds) await this.#setDelay(session, delaySeconds);
      else if (now.applier !== 'ON') await this.#beginApplier(session);
    });
  }

  async stopApplier(signal?: AbortSignal): Promise<void> {
    await this.#change('stop the applier', (session) => this.#endApplier(session, signal));
  }

  async resetReplicaIfApplied(): Promise<boolean> {
    return await this.#change('remove the replication source', async (session) => {
      const now = await readChannel(session);
      if (now.source === null) return true;
      const isIdle = now.receiver === 'OFF' && now.applier === 'OFF';
      if (!isIdle || !containsGtids(now.executed, now.retrieved)) return false;
      await session.execute('RESET REPLICA ALL');
      this.#startedWith = null;
      return true;
    });
  }

  async startApplier(): Promise<void> {
    await this.#change('start the applier', async (session) => {
      const now = await this.#readRepaired(session);
      // Without a source there is no relay log to apply.
      if (now.source !== null && now.applier !== 'ON') await this.#beginApplier(session);
    });
  }

  async applyUpTo(void_: GtidSet, deadlineMs: number, signal?: AbortSignal): Promise<boolean> {
    const deadline = performance.now() + deadlineMs;
    const until = isEmptyGtids(void_) ? '' : ` UNTIL SQL_BEFORE_GTIDS = ${quote(void_.toString())}`;
    const began = await this.#change('apply the relay log up to a GTID', async (session) => {
      if ((await readChannel(session)).source === null) return false;
      await this.#endApplier(session, signal);
      await this.#beginApplier(session, until);
      return true;
    });
    if (!began) return true;
    const ended = await waitFor(
      async () =>
        await this.#use('apply the relay log up to a GTID', async (session) => {
          const now = await readChannel(session);
          if (now.applierFailed) return (await this.#resume(until)) ? null : ('failed' as const);
          // If the relay log has no void transaction, the applier never stops by itself.
          if (now.applier !== 'ON' || containsGtids(now.executed, now.retrieved))
            return 'applied' as const;
          return null;
        }),
      { deadlineMs: Math.max(1, deadline - performance.now()), everyMs: 5 },
    );
    await this.stopApplier(signal);
    return ended === 'applied';
  }

  async waitExecuted(
    set: GtidSet,
    options: { readonly deadlineMs: number; readonly signal: AbortSignal },
  ): Promise<boolean> {
    const { signal } = options;
    const reached = await waitFor(
      async (remainingMs) => {
        const seconds = Math.min(WAIT_SLICE_SECONDS, remainingMs / 1_000);
        const use = { what: 'wait for transactions', deadlineMs: STATEMENT_MS, signal };
        return await this.#sessions.patiently(use, async (session) => {
          const rows = await session.rows(
            `SELECT WAIT_FOR_EXECUTED_GTID_SET(${quote(set.toString())}, ${seconds.toFixed(3)}) AS late`,
          );
          if (Number(only(rows, 'wait')['late']) === 0) return true;
          if ((await readChannel(session)).applierFailed)
            return (await this.#resume()) ? null : false;
          this.onBlockersKilled(await killApplierBlockers(session, this.#ownUsers));
          return null;
        });
      },
      { deadlineMs: options.deadlineMs, everyMs: 0, signal },
    );
    return reached === true;
  }

  async resetReplica(): Promise<void> {
    await this.#change('reset the replica', async (session) => {
      await this.#endReceiver(session);
      await this.#endApplier(session);
      await session.execute('RESET REPLICA ALL');
    });
    this.#startedWith = null;
  }

  async #beginApplier(session: Session, until = ''): Promise<void> {
    if (this.#mayHaveStandIns)
      await removeStandIns(session, (work) => withoutSuperReadOnly(session, work));
    this.#mayHaveStandIns = false;
    await session.execute(`START REPLICA SQL_THREAD${until} FOR CHANNEL ''`);
  }

  /** Reads the channel after taking a failed applier past a stale GRANT or a missing MD5(). */
  async #readRepaired(session: Session): Promise<ChannelState> {
    const found = await readChannel(session);
    return found.applierFailed && (await this.#repair(session))
      ? await readChannel(session)
      : found;
  }

  /** Resolves to whether a failed applier runs again. */
  async #resume(until = ''): Promise<boolean> {
    return await this.#change('resume the applier', async (session) => {
      if (!(await this.#repair(session))) return (await readChannel(session)).applier === 'ON';
      await this.#beginApplier(session, until);
      return true;
    });
  }

  async #repair(session: Session): Promise<boolean> {
    try {
      if (await hasStoppedAtHash(session))
        return await withoutSuperReadOnly(session, () => setClassicHashing(session, true));
      return await applyStaleGrant(session, '', (work) => {
        this.#mayHaveStandIns = true;
        return withoutSuperReadOnly(session, work);
      });
    } catch (error) {
      // The receiver must still start. The applier's own error is reported, and leads to a rebuild.
      if (error instanceof MysqlStatementError) return false;
      throw error;
    }
  }

  async #dialed(source: ReplicationSource): Promise<DialedSource> {
    const local = await this.#gate()?.addressFor(source);
    return { ...source, ...local, bind: local === undefined ? this.#localAddress : '' };
  }

  /** Stops the receiver and shuts the gate, so that it cannot reconnect (I3). */
  async #endReceiver(session: Session): Promise<void> {
    const gate = this.#gate();
    // If the statement fails, the receiver must still be restarted to pass the gate again.
    this.#startedWith = null;
    const timer = setTimeout(() => void gate?.shut().catch(() => {}), DISCONNECT_AFTER_MS);
    await stopThread(session, 'IO_THREAD').finally(() => clearTimeout(timer));
    await gate?.shut();
  }

  async #restartReceiver(
    session: Session,
    source: DialedSource,
    change: FollowOptions & { readonly before: ChannelState; readonly sameSource: boolean },
  ): Promise<void> {
    const { acknowledge, before, sameSource, onDrop } = change;
    // Changing the source with both threads stopped drops the relay log (I5, fact 3). A former
    // primary has nothing to apply, and its applier would hang until source-side semi-sync is off.
    if (
      before.source !== null &&
      before.applier !== 'ON' &&
      !containsGtids(before.executed, before.retrieved)
    )
      await this.#beginApplier(session);
    if (before.receiver !== 'OFF') await this.#endReceiver(session);
    if (!sameSource) {
      const reported = await reportDrop(session, before, onDrop);
      await session.execute(changeSource(source, before));
      await reportLostRelayLog(session, { retrieved: before.retrieved, reported }, onDrop);
    }
    await session.execute(`SET GLOBAL rpl_semi_sync_replica_enabled=${acknowledge ? 'ON' : 'OFF'}`);
    const start = async (): Promise<void> => {
      await session.execute(
        `START REPLICA IO_THREAD USER=${quote(source.user)} PASSWORD=${quote(source.password)}`,
      );
    };
    await this.#gate()?.admit(source);
    await start();
    await connectSoon(session, start, change.signal);
  }

  /** Stops only the applier. The receiver must be running, which preserves the relay log. */
  async #setDelay(session: Session, delaySeconds: number): Promise<void> {
    await this.#endApplier(session);
    await session.execute(`CHANGE REPLICATION SOURCE TO SOURCE_DELAY=${Math.trunc(delaySeconds)}`);
    await this.#beginApplier(session);
  }

  /**
   * If the source died while sending a transaction, STOP waits a minute for the rest, and delays
   * the promotion. A partial transaction was never acknowledged, so its thread is killed and rolls
   * it back. The check repeats until STOP returns, because the worker may still be busy at first.
   * If it hits a worker within a complete transaction, START applies that transaction again.
   */
  async #endApplier(session: Session, cancel?: AbortSignal): Promise<void> {
    const over = new AbortController();
    const stop = stopThread(session, 'SQL_THREAD', cancel).finally(() =>
      over.abort(new Error('the applier has stopped')),
    );
    const signal = over.signal;
    const ending = delay(STOP_POLL_MS, undefined, { signal })
      .then(async () => {
        const unblock = async (): Promise<null> => {
          await this.#use('stop the applier', async (other) => {
            await killPartialTransactions(other);
            this.onBlockersKilled(await killApplierBlockers(other, this.#ownUsers));
          });
          return null;
        };
        await waitFor(unblock, { deadlineMs: STATEMENT_MS, everyMs: STOP_POLL_MS, signal });
      })
      .catch(() => null);
    await Promise.all([stop, ending]);
  }

  async #change<T>(what: string, work: (session: Session) => Promise<T>): Promise<T> {
    const use = { what, deadlineMs: STATEMENT_MS };
    return await this.#turn.take(() => this.#sessions.ordered(use, work));
  }

  async #use<T>(what: string, work: (session: Session) => Promise<T>): Promise<T> {
    return await this.#sessions.patiently({ what, deadlineMs: STATEMENT_MS }, work);
  }
}

/** Waits for a busy thread until the session times out or the signal aborts. */
async function stopThread(
  session: Session,
  thread: 'IO_THREAD' | 'SQL_THREAD',
  signal?: AbortSignal,
): Promise<void> {
  for (;;) {
    try {
      await session.execute(`STOP REPLICA ${thread}`);
      return;
    } catch (error) {
      const isBusy = error instanceof MysqlStatementError && STILL_STOPPING.includes(error.errno);
      if (!isBusy || signal?.aborted) throw error;
    }
  }
}

/**
 * The new source enables offline_mode just as its replicas connect, which aborts their logins and
 * dump requests. mysqld retries after a second at the earliest, so this retries immediately.
 */
async function connectSoon(
  session: Session,
  start: () => Promise<void>,
  signal: AbortSignal | undefined,
): Promise<void> {
  const untilMs = performance.now() + CONNECT_SOON_MS;
  let failedBefore: string | null = null;
  while (performance.now() < untilMs && signal?.aborted !== true) {
    const { state, stage, failedAt } = await readReceiver(session);
    if (state === 'OFF' || RECEIVES.test(stage)) return;
    const failed = RECONNECTS.test(stage) || (failedAt !== null && failedAt !== failedBefore);
    if (!failed) {
      await new Promise((resolve) => setTimeout(resolve, CONNECT_POLL_MS));
      continue;
    }
    failedBefore = failedAt;
    await stopThread(session, 'IO_THREAD');
    await start();
  }
}

/** Workers that await the rest of a transaction, or the coordinator if it has not assigned it. */
const PARTIAL_TRANSACTIONS = `SELECT t.PROCESSLIST_ID AS id FROM performance_schema.replication_applier_status_by_worker w
  JOIN performance_schema.threads t USING (THREAD_ID)
  WHERE w.CHANNEL_NAME = '' AND w.APPLYING_TRANSACTION <> '' AND t.PROCESSLIST_STATE = 'Waiting for an event from Coordinator'
  UNION ALL SELECT t.PROCESSLIST_ID FROM performance_schema.replication_applier_status_by_coordinator c
  JOIN performance_schema.threads t USING (THREAD_ID)
  WHERE c.CHANNEL_NAME = '' AND c.PROCESSING_TRANSACTION <> '' AND t.PROCESSLIST_STATE LIKE '%waiting for more updates'`;

async function killPartialTransactions(session: Session): Promise<void> {
  for (const thread of await session.rows(PARTIAL_TRANSACTIONS)) {
    // It may have ended in between.
    await session.execute(`KILL ${Number(thread['id'])}`).catch(() => {});
  }
}

/**
 * Reports and returns the GTIDs that a change of source may drop. A failed applier that was just
 * restarted counts as stopped, because it can fail again at any moment.
 */
async function reportDrop(
  session: Session,
  before: ChannelState,
  onDrop: OnDrop | undefined,
): Promise<GtidSet> {
  // Skip a second read, because writes are waiting. Any loss is detected after the change.
  if (before.applier === 'ON' && !before.applierFailed) return EMPTY_GTIDS;
  const now = await readChannel(session);
  const isApplying = now.applier === 'ON' && !before.applierFailed;
  if (now.source === null || isApplying || containsGtids(now.executed, now.retrieved))
    return EMPTY_GTIDS;
  if (onDrop === undefined)
    throw new UnsafeServerError(
      'cannot change the replication source: the applier is stopped, and unapplied transactions in the relay log would be lost',
    );
  const dropped = subtractGtids(now.retrieved, now.executed);
  await onDrop(dropped, 'next');
  return dropped;
}

async function reportLostRelayLog(
  session: Session,
  { retrieved, reported }: { readonly retrieved: GtidSet; readonly reported: GtidSet },
  onDrop: OnDrop | undefined,
): Promise<void> {
  const after = await readChannel(session);
  const lost = subtractGtids(retrieved, unionGtids(after.executed, after.retrieved, reported));
  if (isEmptyGtids(lost)) return;
  if (onDrop === undefined)
    throw new UnsafeServerError(`the relay log was purged with unapplied transactions: ${lost}`);
  await onDrop(lost, 'done');
}
