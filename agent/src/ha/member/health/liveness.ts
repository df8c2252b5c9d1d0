/**
 * Checks that mysqld answers a query and completes a small write. A hang causes a failover, so a
 * slow machine must not be mistaken for one. A stopped process or a broken connection counts at
 * once, a running process gets more time, and a stalled disk gets the most. Time in which a
 * saturated disk completes requests, or InnoDB admits other statements first, does not count.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { aborted, tick, whileProgressing } from '@radondb/runtime';
import type { EventLoopMonitor } from '../../cluster/event-loop.ts';
import { DISK_HUNG } from '../../disk/disk-fault.ts';
import type { MemberContext } from '../context.ts';
import { liveEpoch } from '../epoch-mark.ts';
import { isElected, servingEpoch } from '../roles.ts';

const ANSWER_EVERY_MS = 250;
const WRITE_EVERY_MS = 500;
/** Bounds the delay in detecting a primary's exit. One check takes tens of microseconds. */
const EXIT_CHECK_MS = 10;
/** One to nine seconds into a shutdown, mysqld returns OK for unacknowledged commits (fact 1). */
const SHUTDOWN_CHECK_MS = 100;
/** A timer may fire slightly before its deadline on the monotonic clock. */
const EARLY_MS = 2;
/**
 * Longer than `disconnectClients` takes. It closes every session that is logging in, including the
 * agent's, so a broken connection is retried unless this member is serving as the primary.
 */
const RECONNECT_AFTER_MS = 350;
/** Long, because a hung replica does no harm until another member fails. */
const RESTART_AFTER_MS = 60_000;

/** Late writes get this much time in total, because the volume may be degraded rather than busy. */
const SATURATED_LIMIT_MS = 300_000;
/** That time is available again when no write has been late for this long. */
const RECOVERED_MS = 60_000;
const SATURATED = 'DiskSaturated';

type ProbeResult = 'done' | 'late' | 'broken' | null;

export class LivenessProbe {
  readonly #context: MemberContext;
  readonly #onChange: () => void;
  #unanswered = false;
  #stalled = false;
  /** When a replica's queries began to time out, in monotonic milliseconds. */
  #silentSinceMs: number | null = null;
  #restarts = 0;
  #lateWrites = { totalMs: 0, lastAtMs: 0 };
  /** For how long mysqld ran without finishing the checks that a pause interrupted. */
  readonly #waitedMs = { answer: 0, ping: 0 };

  constructor(context: MemberContext, onChange: () => void) {
    this.#context = context;
    this.#onChange = onChange;
  }

  async run(signal: AbortSignal, loop?: EventLoopMonitor): Promise<void> {
    this.#watchExitWhileElected(signal, loop);
    const { clock } = this.#context;
    await Promise.all([
      this.#every(ANSWER_EVERY_MS, signal, async () => {
        const askedAtMs = clock.monotonicMs();
        const answers = await this.#answers();
        if (answers !== null) this.#record(() => (this.#unanswered = !answers), askedAtMs);
      }),
      this.#every(WRITE_EVERY_MS, signal, async () => {
        const askedAtMs = clock.monotonicMs();
        const writes = await this.#writes();
        if (writes !== null) this.#record(() => (this.#stalled = !writes), askedAtMs);
      }),
      this.#watchShutdown(signal),
    ]);
  }

  /** It polls, because Linux signals an exit only after it has freed the memory of the process. */
  #watchExitWhileElected(signal: AbortSignal, loop: EventLoopMonitor | undefined): void {
    let timer: NodeJS.Timeout | undefined;
    // Every second check uses the wake-up of raft's tick.
    loop?.listeners.add(() => {
      if (timer === undefined) return;
      timer.refresh();
      this.#checkExit();
    });
    const adjust = (): void => {
      clearInterval(timer);
      timer = undefined;
      if (isElected(this.#context) && !signal.aborted)
        timer = setInterval(() => this.#checkExit(), EXIT_CHECK_MS);
    };
    adjust();
    void aborted(signal).then(this.#context.cluster.subscribe(adjust)).then(adjust);
  }

  /** Reports an exit at once, to start the election. This member's promise waits for the exit. */
  #checkExit(): void {
    const { server, log, supervisor, primaryState } = this.#context;
    const { serving } = primaryState;
    const { exiting } = supervisor;
    if (serving === null || exiting === serving || servingEpoch(this.#context) === null) return;
    if (!server.isEnding()) return;
    supervisor.markExiting(serving);
    log.info({ epoch: serving.epoch }, 'mysqld of the primary is exiting');
    this.#onChange();
  }

  /** Only the agent may shut down a primary (I1). */
  async #watchShutdown(signal: AbortSignal): Promise<void> {
    const { server, supervisor, primaryState, cluster } = this.#context;
    const isPrimary = (): boolean => isElected(this.#context);
    for (; !signal.aborted; await tick(SHUTDOWN_CHECK_MS, signal)) {
      // Clients may still be connected during fencing or a switchover.
      if (liveEpoch(primaryState.mayHaveClients, server) === null)
        await cluster.until(isPrimary, signal).catch(() => {});
      else if (await server.isClosing()) await supervisor.kill('UnexpectedShutdown');
    }
  }

  /** Returns null if the result is unknown, because mysqld exited or was paused meanwhile. */
  async #answers(): Promise<boolean | null> {
    const { server, config, supervisor } = this.#context;
    const { hungAfterMs } = config.times;
    const { pauses } = supervisor;
    let answer = await this.#probe('answer', hungAfterMs);
    if (answer === 'late') {
      const isStopped = await server.isStopped();
      // This agent has just paused it.
      if (supervisor.pauses !== pauses) return null;
      // The process is running, and may only be short of CPU time.
      if (!isStopped) answer = await this.#probe('answer', 2 * hungAfterMs);
    }
    this.#restartIfUnresponsive(answer === 'late');
    return answer === null ? null : answer === 'done';
  }

  /**
   * Nothing else restarts a hung replica. Only timeouts count: if connections fail, for example
   * because of a wrong password, replication may still work.
   */
  #restartIfUnresponsive(isSilent: boolean): void {
    const { clock, log, cluster, config, supervisor } = this.#context;
    // The raft leader replaces a hung primary, and enforces the deadline of a promotion.
    if (!isSilent || isElected(this.#context)) {
      this.#silentSinceMs = null;
      return;
    }
    const nowMs = clock.monotonicMs();
    this.#silentSinceMs ??= nowMs;
    // Stagger the voters in case the machine is slow, and back off in case restarts do not help.
    const position = cluster.state.config.voters.indexOf(config.member) + 1;
    if (nowMs - this.#silentSinceMs < RESTART_AFTER_MS * (position + 1) * 2 ** this.#restarts)
      return;
    this.#silentSinceMs = null;
    this.#restarts += 1;
    supervisor
      .kill('ReplicaUnresponsive')
      .catch((error: unknown) => log.warn({ error: String(error) }, 'cannot kill mysqld'));
  }

  async #writes(): Promise<boolean | null> {
    // A replica would refuse the write without touching its disk.
    if (!isElected(this.#context) && this.#context.observed.observation?.superReadOnly) return true;
    const written = await this.#probe('ping', this.#context.config.times.stalledAfterMs);
    return written === null ? null : written === 'done';
  }

  async #probe(what: 'answer' | 'ping', deadlineMs: number, isRetry = false): Promise<ProbeResult> {
    const { server, clock, log, supervisor } = this.#context;
    const { generation } = server;
    const { pauses, pausedMs } = supervisor;
    if (supervisor.isSuspended) return null;
    const beganAtMs = clock.monotonicMs();
    try {
      await this.#ask(what, deadlineMs);
      this.#waitedMs[what] = 0;
      return server.generation === generation && server.state === 'up' ? 'done' : null;
    } catch (error) {
      if (server.generation !== generation || server.state !== 'up') return null;
      if (supervisor.isStopping) return null;
      if (supervisor.pauses !== pauses) {
        // Only the time in which mysqld ran counts. It adds up, so that frequent pauses hide no hang.
        const tookMs = clock.monotonicMs() - beganAtMs;
        this.#waitedMs[what] += tookMs - (supervisor.pausedMs - pausedMs);
        if (this.#waitedMs[what] < 2 * deadlineMs) return null;
      }
      const result = clock.monotonicMs() - beganAtMs < deadlineMs - EARLY_MS ? 'broken' : 'late';
      if (result === 'broken' && !isRetry && servingEpoch(this.#context) === null) {
        await sleep(RECONNECT_AFTER_MS);
        return await this.#probe(what, deadlineMs, true);
      }
      log.warn({ error: String(error) }, 'mysqld failed a liveness check');
      return result;
    }
  }

  /** A failover would not help a busy disk: the replicas must write the same data. */
  async #ask(what: 'answer' | 'ping', stallMs: number): Promise<void> {
    const { server, clock, config, findings, observed } = this.#context;
    const beganAtMs = clock.monotonicMs();
    const { totalMs, lastAtMs } = this.#lateWrites;
    const usedMs = what === 'ping' && beganAtMs - lastAtMs < RECOVERED_MS ? totalMs : 0;
    let isPending = true;
    const isProgressing = async (): Promise<boolean> => {
      // A volume can keep serving reads although it completes no write.
      if (findings.get('DiskHealthy')?.reason === DISK_HUNG.reason) return false;
      if (!(await server.isDiskBusy())) {
        // Statements that wait for a stalled disk fill InnoDB's queue too.
        const mayQueue = what === 'ping' && observed.syncingSinceMs === null;
        return mayQueue && (await server.sql.isPingQueued(config.times.hungAfterMs));
      }
      if (await server.isStopped()) return false;
      const isLate = isPending && what === 'ping' && clock.monotonicMs() - beganAtMs > stallMs;
      if (isLate && servingEpoch(this.#context) !== null && !findings.has('Available')) {
        const message = `commits on ${config.member} are waiting for its disk, which is busy with other reads or writes`;
        findings.report({ type: 'Available', status: 'False', reason: SATURATED, message });
      }
      return true;
    };
    try {
      await whileProgressing({ stallMs, isProgressing }, (signal) =>
        server.sql[what](Math.max(stallMs, SATURATED_LIMIT_MS - usedMs), signal),
      );
    } finally {
      isPending = false;
      const nowMs = clock.monotonicMs();
      if (what === 'ping' && nowMs - beganAtMs >= stallMs - EARLY_MS)
        this.#lateWrites = { totalMs: usedMs + nowMs - beganAtMs, lastAtMs: nowMs };
      if (what === 'ping' && findings.get('Available')?.reason === SATURATED)
        findings.clear('Available');
    }
  }

  #record(update: () => void, askedAtMs: number | null = null): void {
    const { observed } = this.#context;
    update();
    const hung = this.#unanswered || this.#stalled;
    if (observed.hung === hung) return;
    observed.recordLiveness(hung, askedAtMs);
    this.#onChange();
  }

  async #every(ms: number, signal: AbortSignal, work: () => Promise<void>): Promise<void> {
    while (!signal.aborted) {
      if (this.#context.server.state === 'up') await work();
      else {
        this.#silentSinceMs = null;
        this.#record(() => (this.#unanswered = this.#stalled = false));
      }
      await tick(ms, signal);
    }
  }
}
