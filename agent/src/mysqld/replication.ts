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
  type Sessions,
} from '@radondb/mysql/client';
import type { ReplicationSource, ServerContent } from '../ports.ts';
import type { RelayGate } from '../relay-gate/gate.ts';
import { killApplierBlockers } from './applier-blockers.ts';
import { changeSource, type DialedSource, isSameSource } from './change-source.ts';
import { type ChannelState, readChannel, readReceiver } from './channel-state.ts';
import { UnsafeServerError } from './errors.ts';
import { isOn, text } from './observe.ts';
import { pastSuperReadOnly } from './site-accounts.ts';
import { waitFor } from './wait-for.ts';

const STATEMENT_MS = 10_000;
const HALVES_EVERY_MS = 20;
/** A receiver that has not stopped by then loses its connection through the gate (fact 9). */
const DISCONNECT_AFTER_MS = 50;
/** After that the server tries by itself. */
const CONNECT_SOON_MS = 1_000;
const CONNECT_LOOK_MS = 5;
/** Slices of a wait, between which the applier is asked whether it still runs. */
const WAIT_SLICE_SECONDS = 0.25;
const ACCESS_DENIED = 1045;
/** Stages of the receiver (MySQL 9.7, "Replication I/O (Receiver) Thread States"). When it was cut off the server tries again without an error number: only its stage tells. */
const RECEIVES = /^(?:Waiting for source to send event|Queueing source event)/u;
const RECONNECTS = /^(?:Waiting to reconnect|Reconnecting) after a failed /u;

/** Told what a change of the source drops that was received and not applied: next, unless it rejects; or just now, unforeseen. */
export type OnDrop = (dropped: GtidSet, when: 'next' | 'done') => Promise<void>;

/** The receiver (IO thread) and the applier (SQL threads) of the default replication channel. */
export class Replication {
  readonly #sessions: Sessions;
  readonly #localAddress: string;
  readonly #gate: () => RelayGate | null;
  readonly #ownUsers: readonly string[];
  /** Changes of the channel one after the other. */
  #last: Promise<unknown> = Promise.resolve();
  /** User and password that the receiver was started with; the server is never told them in a table or a file. */
  #startedWith: string | null = null;
  #mayHaveStandIns = true;
  onBlockersKilled: (sessions: number) => void = () => {};

  constructor(
    sessions: Sessions,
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

  /** mysqld has ended. */
  reset(): void {
    this.#mayHaveStandIns = true;
    this.#startedWith = null;
  }

  /**
   * A receiver that only connects may hold up its stop for seconds (fact 9); it cannot acknowledge then, and with the variable off it
   * cannot begin to.
   */
  async stopReceiver(deadlineMs: number): Promise<boolean> {
    const deadline = performance.now() + deadlineMs;
    try {
      return await this.#inTurn(async () => {
        const use = {
          what: 'stop the receiver',
          deadlineMs: Math.max(1, deadline - performance.now()),
        };
        // Side by side: an election waits for both. And both have ended then: a late one would silence the next receiver.
        const [receiver, switchedOff] = await Promise.allSettled([
          this.#sessions.use(use, async (session) => {
            // Where there is none, as on a primary, this does nothing.
            await this.#endReceiver(session);
            // STOP can return early or fail silently; this is the proof (fact 9).
            return (await readReceiver(session)).state === 'OFF';
          }),
          this.#sessions.use(use, async (session) => {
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

  /** The receiver only. @throws when the relay log would be dropped (I5) */
  async receive(
    wanted: ReplicationSource,
    options: {
      readonly acknowledge: boolean;
      readonly signal?: AbortSignal;
      readonly onDrop?: OnDrop;
    },
  ): Promise<void> {
    await this.#inTurn(() =>
      this.#use('change the replication source', async (session) => {
        const source = await this.#dialed(wanted);
        const before = await this.#readRepaired(session);
        const sameSource = isSameSource(before, source);
        const key = JSON.stringify([source.user, source.password]);
        const runs = before.receiver === 'ON' || before.receiver === 'CONNECTING';
        const keeps =
          sameSource &&
          runs &&
          before.acknowledge === options.acknowledge &&
          // Takes effect when the receiver connects only.
          (before.receiver !== 'ON' || before.acknowledging === options.acknowledge) &&
          this.#startedWith === key &&
          before.receiverErrno !== ACCESS_DENIED;
        if (!keeps)
          await this.#restartReceiver(session, source, { ...options, before, sameSource });
        this.#startedWith = key;
      }),
    );
  }

  async aim(wanted: ReplicationSource, onDrop: OnDrop): Promise<void> {
    await this.#inTurn(() =>
      this.#use('prepare the next replication source', async (session) => {
        const source = await this.#dialed(wanted);
        const before = await readChannel(session);
        const isIdle = before.receiver === 'OFF' && before.applier === 'ON';
        if (!isIdle || before.applierFailed || isSameSource(before, source)) return;
        await session.execute(changeSource(source, before));
        const { retrieved } = before;
        await admitLostRelayLog(session, { retrieved, admitted: EMPTY_GTIDS }, onDrop);
      }),
    );
  }

  /** Applies what is received, so much later. */
  async apply(delaySeconds: number): Promise<void> {
    await this.#inTurn(() =>
      this.#use('apply the relay log', async (session) => {
        const now = await this.#readRepaired(session);
        if (now.delaySeconds !== delaySeconds) await this.#setDelay(session, delaySeconds);
        else if (now.applier !== 'ON') await this.#beginApplier(session);
      }),
    );
  }

  async stopApplier(): Promise<void> {
    await this.#inTurn(() =>
      this.#use('stop the applier', async (session) => await this.#endApplier(session)),
    );
  }

  async forgetSource(): Promise<boolean> {
    return await this.#inTurn(() =>
      this.#use('remove the replication source', async (session) => {
        const now = await readChannel(session);
        if (now.source === null) return true;
        const isIdle = now.receiver === 'OFF' && now.applier === 'OFF';
        if (!isIdle || !containsGtids(now.executed, now.retrieved)) return false;
        await session.execute('RESET REPLICA ALL');
        this.#startedWith = null;
        return true;
      }),
    );
  }

  async startApplier(): Promise<void> {
    await this.#inTurn(() =>
      this.#use('start the applier', async (session) => {
        const now = await this.#readRepaired(session);
        // Without a source there is no relay log to apply.
        if (now.source !== null && now.applier !== 'ON') await this.#beginApplier(session);
      }),
    );
  }

  async applyUpTo(void_: GtidSet, deadlineMs: number): Promise<boolean> {
    const deadline = performance.now() + deadlineMs;
    const until = isEmptyGtids(void_) ? '' : ` UNTIL SQL_BEFORE_GTIDS = ${quote(void_.toString())}`;
    const began = await this.#inTurn(() =>
      this.#use('apply the relay log up to a GTID', async (session) => {
        if ((await readChannel(session)).source === null) return false;
        await this.#endApplier(session);
        await this.#beginApplier(session, until);
        return true;
      }),
    );
    if (!began) return true;
    const ended = await waitFor(
      async () =>
        await this.#use('apply the relay log up to a GTID', async (session) => {
          const now = await readChannel(session);
          if (now.applierFailed) return (await this.#resume(until)) ? null : ('failed' as const);
          // None of the void ones may be in the relay log: then the applier waits for more, which nobody sends.
          if (now.applier !== 'ON' || containsGtids(now.executed, now.retrieved))
            return 'applied' as const;
          return null;
        }),
      { deadlineMs: Math.max(1, deadline - performance.now()), everyMs: 5 },
    );
    await this.stopApplier();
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
        const use = { what: 'wait for transactions', deadlineMs: remainingMs + 1_000, signal };
        return await this.#sessions.use(use, async (session) => {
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
    await this.#inTurn(() =>
      this.#use('reset the replica', async (session) => {
        await this.#endReceiver(session);
        await this.#endApplier(session);
        await session.execute('RESET REPLICA ALL');
      }),
    );
    this.#startedWith = null;
  }

  async #beginApplier(session: Session, until = ''): Promise<void> {
    if (this.#mayHaveStandIns)
      await removeStandIns(session, (work) => pastSuperReadOnly(session, work));
    this.#mayHaveStandIns = false;
    await session.execute(`START REPLICA SQL_THREAD${until} FOR CHANNEL ''`);
  }

  /** Reads the channel after taking a failed applier past a stale GRANT. */
  async #readRepaired(session: Session): Promise<ChannelState> {
    const found = await readChannel(session);
    return found.applierFailed && (await this.#repair(session))
      ? await readChannel(session)
      : found;
  }

  /** Resolves to whether a failed applier runs again. */
  async #resume(until = ''): Promise<boolean> {
    return await this.#inTurn(() =>
      this.#use('resume the applier', async (session) => {
        if (!(await this.#repair(session))) return (await readChannel(session)).applier === 'ON';
        await this.#beginApplier(session, until);
        return true;
      }),
    );
  }

  async #repair(session: Session): Promise<boolean> {
    try {
      return await applyStaleGrant(session, '', (work) => {
        this.#mayHaveStandIns = true;
        return pastSuperReadOnly(session, work);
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
    await session.execute('STOP REPLICA IO_THREAD').finally(() => clearTimeout(timer));
    await gate?.shut();
  }

  async #restartReceiver(
    session: Session,
    source: DialedSource,
    change: {
      readonly acknowledge: boolean;
      readonly signal?: AbortSignal;
      readonly onDrop?: OnDrop;
      readonly before: ChannelState;
      readonly sameSource: boolean;
    },
  ): Promise<void> {
    const { acknowledge, before, sameSource, onDrop } = change;
    // With both threads stopped a change of the source would drop the relay log (I5, fact 3). A former primary has nothing left to apply: its
    // applier starts when it no longer waits for acknowledgements, or its first transaction would wait for ever.
    if (
      before.source !== null &&
      before.applier !== 'ON' &&
      !containsGtids(before.executed, before.retrieved)
    )
      await this.#beginApplier(session);
    if (before.receiver !== 'OFF') await this.#endReceiver(session);
    if (!sameSource) {
      const admitted = await admitDrop(session, before, onDrop);
      await session.execute(changeSource(source, before));
      await admitLostRelayLog(session, { retrieved: before.retrieved, admitted }, onDrop);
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

  /** The delay is the applier's: it alone is stopped for it, and only while the receiver runs, so that the relay log stays. */
  async #setDelay(session: Session, delaySeconds: number): Promise<void> {
    await this.#endApplier(session);
    await session.execute(`CHANGE REPLICATION SOURCE TO SOURCE_DELAY=${Math.trunc(delaySeconds)}`);
    await this.#beginApplier(session);
  }

  /**
   * A source that dies while it sends a transaction leaves a thread of the applier with the first half of it. STOP would wait a minute for the
   * rest (measured: 61 s), and the promotion with it. The half was never acknowledged; killed, its worker rolls it back. Looked for when STOP
   * takes longer than usual, until it has ended: the worker may just be busy with what it has. One that waits within a whole transaction is hit
   * as well now and then: START applies that again.
   */
  async #endApplier(session: Session): Promise<void> {
    const over = new AbortController();
    const stop = session
      .execute('STOP REPLICA SQL_THREAD')
      .finally(() => over.abort(new Error('the applier has stopped')));
    const signal = over.signal;
    const ending = delay(HALVES_EVERY_MS, undefined, { signal })
      .then(async () => {
        const look = async (): Promise<null> => {
          await this.#use('stop the applier', async (other) => {
            await endHalves(other);
            this.onBlockersKilled(await killApplierBlockers(other, this.#ownUsers));
          });
          return null;
        };
        await waitFor(look, { deadlineMs: STATEMENT_MS, everyMs: HALVES_EVERY_MS, signal });
      })
      .catch(() => null);
    await Promise.all([stop, ending]);
  }

  async #use<T>(what: string, work: (session: Session) => Promise<T>): Promise<T> {
    return await this.#sessions.use({ what, deadlineMs: STATEMENT_MS }, work);
  }

  async #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const turn = this.#last.then(work, work);
    this.#last = turn.catch(() => {});
    return await turn;
  }
}

/**
 * The new source shuts its clients out at the moment when its replicas come, and cuts off who is in the middle of logging in or of asking for
 * the log. The server would try again after a second, the shortest that it can be told; for a moment it is tried at once. Returns when
 * it is sent the log or time is up.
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
      await new Promise((resolve) => setTimeout(resolve, CONNECT_LOOK_MS));
      continue;
    }
    failedBefore = failedAt;
    await session.execute('STOP REPLICA IO_THREAD');
    await start();
  }
}

/** Threads with a transaction whose next event does not come: workers, or the coordinator when not even the name of a table has come for a worker. */
const HALVES = `SELECT t.PROCESSLIST_ID AS id FROM performance_schema.replication_applier_status_by_worker w
  JOIN performance_schema.threads t USING (THREAD_ID)
  WHERE w.CHANNEL_NAME = '' AND w.APPLYING_TRANSACTION <> '' AND t.PROCESSLIST_STATE = 'Waiting for an event from Coordinator'
  UNION ALL SELECT t.PROCESSLIST_ID FROM performance_schema.replication_applier_status_by_coordinator c
  JOIN performance_schema.threads t USING (THREAD_ID)
  WHERE c.CHANNEL_NAME = '' AND c.PROCESSING_TRANSACTION <> '' AND t.PROCESSLIST_STATE LIKE '%waiting for more updates'`;

async function endHalves(session: Session): Promise<void> {
  for (const half of await session.rows(HALVES)) {
    // It may have ended in between.
    await session.execute(`KILL ${Number(half['id'])}`).catch(() => {});
  }
}

/**
 * An applier that had stopped at an error was started a moment ago, and will stop at it again: before the change, during it or after it.
 * @returns what is given up
 */
async function admitDrop(
  session: Session,
  before: ChannelState,
  onDrop: OnDrop | undefined,
): Promise<GtidSet> {
  // Seen to run, it is not looked for again while writes wait: what a change drops all the same is found right after it.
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

async function admitLostRelayLog(
  session: Session,
  { retrieved, admitted }: { readonly retrieved: GtidSet; readonly admitted: GtidSet },
  onDrop: OnDrop | undefined,
): Promise<void> {
  const after = await readChannel(session);
  const lost = subtractGtids(retrieved, unionGtids(after.executed, after.retrieved, admitted));
  if (isEmptyGtids(lost)) return;
  if (onDrop === undefined)
    throw new UnsafeServerError(`the relay log was purged with unapplied transactions: ${lost}`);
  await onDrop(lost, 'done');
}
