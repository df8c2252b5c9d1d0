/** Stops a primary's writes before its disk is full, so that statements fail instead of hanging. */
import { timeoutSignal } from '@radondb/runtime';
import type { DiskSpace } from '@radondb/runtime/files';
import { wantedVoters } from '../../core/cluster-log.ts';
import { crashDelayMs } from '../../core/crash-delay.ts';
import { classifySpace, describeSpace, type SpaceVerdict } from '../../core/disk-space.ts';
import { FillRate } from '../../core/fill-rate.ts';
import type { MemberContext } from '../context.ts';
import { type EpochMark, liveEpoch } from '../epoch-mark.ts';
import type { Member } from '../member.ts';
import { reportsOf } from '../peer-reports.ts';
import { staysReadOnly, trustedEpoch } from '../roles.ts';

const TYPE = 'DiskSpace';
const REASON = { low: 'DiskNearlyFull', none: 'DiskFull' } as const;
const SWITCHOVER_MS = 10_000;
const DENY_MS = 2_000;
const FIND_TARGET_AFTER_MS = 3_000;
const FIND_TARGET_EVERY_MS = 5_000;
/** How often mysqld retries a commit that waits for disk space. */
const MYSQLD_RETRY_MS = 60_000;

export class SpaceGuard {
  readonly #context: MemberContext;
  readonly #space: () => Promise<DiskSpace>;
  readonly #rate = new FillRate();
  #verdict: SpaceVerdict = 'enough';
  #askAgainAtMs = Number.NEGATIVE_INFINITY;
  /** The epoch and mysqld process in which writes were stopped. */
  #stopped: EpochMark | null = null;
  /** Set if the disk filled up between two checks, so that commits are waiting for space. */
  #stalled: EpochMark | null = null;

  /** @param space measures the file system that has the member's data */
  constructor(context: MemberContext, space: () => Promise<DiskSpace>) {
    this.#context = context;
    this.#space = space;
  }

  /** Stops or resumes the writes of a primary, and moves it away from a full disk if that helps. */
  async check(member: Pick<Member, 'guard' | 'switchover'>): Promise<void> {
    const { log, server, supervisor } = this.#context;
    if (await this.measure()) {
      const isBlocked = this.#mustStop() && (await this.#endLongWrites());
      await member.guard((signal) => this.act(signal, isBlocked));
    }
    const to = await this.findTarget();
    if (to === null) return;
    if (!this.isStalled()) {
      log.warn({ to }, 'the disk is full; switching over to a member with free space');
      await member.switchover({ to, timeoutMs: SWITCHOVER_MS }, timeoutSignal(SWITCHOVER_MS));
    } else if ((await server.sql.areCommitsStalled()) && this.isStalled())
      await supervisor.kill('DiskFull', { to });
  }

  /** Returns true if `act` must stop or resume writes. */
  async measure(): Promise<boolean> {
    const space = this.#rate.track(await this.#space(), this.#context.clock.monotonicMs());
    const before = this.#verdict;
    this.#verdict = classifySpace(space, before);
    this.#context.observed.recordSpace(this.#verdict);
    if (this.#verdict === 'enough') this.#context.findings.clear(TYPE);
    else {
      this.#context.findings.report({
        type: TYPE,
        status: 'False',
        reason: REASON[this.#verdict],
        message: describeSpace(space, this.#verdict),
      });
    }
    return this.#mustStop() || this.#mayResume();
  }

  /**
   * Must run in the member's turn, so that it cannot undo a fence, promise or promotion. Those wait
   * for it until the signal aborts.
   * @param isBlocked super_read_only would wait for a statement, and stall all writers meanwhile
   */
  async act(signal?: AbortSignal, isBlocked = false): Promise<void> {
    const { server, log, clock } = this.#context;
    const epoch = trustedEpoch(this.#context);
    if (epoch === null) return;
    const now = { epoch, generation: server.generation };
    if (this.#mustStop()) {
      // The other disks may be filling up too. Give their members time to report that.
      if (!this.#isStopped() && !this.isStalled())
        this.#askAgainAtMs = clock.monotonicMs() + FIND_TARGET_AFTER_MS;
      if (!isBlocked && (await server.sql.denyWrites(DENY_MS, signal))) {
        this.#stopped = now;
        this.#stalled = null;
        log.warn({ epoch }, 'the disk is full; rejecting writes with super_read_only');
        return;
      }
    } else if (this.#isStopped()) {
      await server.sql.allowWrites(staysReadOnly(this.#context));
      this.#stopped = null;
      log.info({ epoch }, 'disk space is available; accepting writes again');
      return;
    }
    if (signal?.aborted === true) return;
    const wasStalled = this.isStalled();
    this.#stalled = (await server.sql.areCommitsStalled()) ? now : null;
    if (!wasStalled && this.#stalled !== null)
      log.warn({ epoch }, 'a full disk is blocking commits');
  }

  /**
   * Whether commits are waiting for disk space. No statement can end them, only a kill. mysqld
   * retries once a minute, so this can be true when space is available again.
   */
  isStalled(): boolean {
    const stalled = liveEpoch(this.#stalled, this.#context.server);
    return stalled !== null && stalled === trustedEpoch(this.#context);
  }

  /**
   * Finds an in-sync voter with free space to replace this primary, at a limited rate. W further
   * voters need free space too, because this member will soon stop acknowledging. Returns null if a
   * failover would not help, would come too late, or is disabled.
   */
  async findTarget(): Promise<string | null> {
    const { cluster, config, clock } = this.#context;
    const now = clock.monotonicMs();
    const { enabled } = config.failover;
    const delayMs = crashDelayMs(config.failover, cluster);
    const mayKill = this.isStalled() && delayMs < MYSQLD_RETRY_MS;
    const maySwitchOver = this.#isStopped() && this.#verdict === 'none';
    if (!(mayKill || maySwitchOver) || !enabled || now < this.#askAgainAtMs) return null;
    this.#askAgainAtMs = now + FIND_TARGET_EVERY_MS;
    const { state } = cluster;
    const wanted = wantedVoters(state);
    const others = state.config.voters.filter((it) => it !== config.member && wanted.includes(it));
    const reports = await reportsOf(this.#context, others);
    const eligible = reports.flatMap((it) =>
      it?.state === 'following' && it.findings.every(({ type }) => type !== TYPE) ? it.member : [],
    );
    return eligible.length > state.config.w ? (eligible[0] ?? null) : null;
  }

  async #endLongWrites(): Promise<boolean> {
    const { server, log, disconnections } = this.#context;
    try {
      return await server.sql.endLongWrites((ended) => {
        disconnections.record('agent', 'DiskFull', 1);
        log.warn({ ...ended }, 'the disk is full; closed a session that blocked super_read_only');
      });
    } catch (error) {
      log.warn({ error: String(error) }, 'cannot end the statements that block super_read_only');
      return false;
    }
  }

  #mustStop(): boolean {
    if (this.#verdict !== 'none' || trustedEpoch(this.#context) === null) return false;
    // A canceled switchover turns `super_read_only` off again.
    return !this.#isStopped() || this.#context.observed.observation?.superReadOnly === false;
  }

  #mayResume(): boolean {
    return this.#verdict !== 'none' && (this.#isStopped() || this.isStalled());
  }

  /** Whether this guard has stopped writes in the current epoch and mysqld process. */
  #isStopped(): boolean {
    const stopped = liveEpoch(this.#stopped, this.#context.server);
    return stopped !== null && stopped === trustedEpoch(this.#context);
  }
}
