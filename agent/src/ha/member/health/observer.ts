/** Reads the status of mysqld twice a second, and passes it to the checks of the current role. */
import { tick } from '@radondb/runtime';
import { PauseShare } from '../../core/pause-share.ts';
import { isMigrating, upstreamOf } from '../../core/site.ts';
import type { MemberContext } from '../context.ts';
import { liveEpoch } from '../epoch-mark.ts';
import { PrimaryChecks } from '../primary/checks.ts';
import { CommitSampler } from '../primary/commits.ts';
import { observeApplier } from '../repair/stopped-applier.ts';
import { ReplicaChecks } from '../replica/checks.ts';
import { CutOffCheck } from '../replica/cut-off.ts';
import { updateLag } from '../replica/lag.ts';
import { confirmEpoch } from '../replica/read-state.ts';
import { isLead, servingEpoch } from '../roles.ts';

const INTERVAL_MS = 500;
/** Once a minute. */
const MAINTENANCE_ROUNDS = 120;

export class Observer {
  readonly #context: MemberContext;
  readonly #onChange: () => void;
  readonly #guardWrites: () => Promise<void>;
  readonly #primary: PrimaryChecks;
  readonly #replica: ReplicaChecks;
  readonly #commits: CommitSampler;
  readonly #cutOff: CutOffCheck;
  readonly #pauses = new PauseShare();
  #guarding = false;
  #rounds = 0;

  constructor(context: MemberContext, onChange: () => void, guardWrites: () => Promise<void>) {
    this.#context = context;
    this.#onChange = onChange;
    this.#guardWrites = guardWrites;
    this.#primary = new PrimaryChecks(context);
    this.#replica = new ReplicaChecks(context, onChange);
    this.#commits = new CommitSampler(context);
    this.#cutOff = new CutOffCheck(context);
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, observed, server, supervisor } = this.#context;
    while (!signal.aborted) {
      this.#guard();
      confirmEpoch(this.#context);
      const pausedMs = servingEpoch(this.#context) === null ? null : supervisor.pausedMs;
      observed.recordPauses(this.#pauses.note(clock.monotonicMs(), pausedMs));
      if (server.state === 'up' && !supervisor.isPaused) await this.#round();
      await tick(INTERVAL_MS, signal);
    }
  }

  /** Not awaited, because a long step may hold the member's turn. */
  #guard(): void {
    if (this.#guarding) return;
    this.#guarding = true;
    this.#guardWrites()
      .catch((error: unknown) =>
        this.#context.log.debug(
          { error: String(error) },
          'cannot apply the disk limit or spec.readOnly, or commit no-ops',
        ),
      )
      .finally(() => {
        this.#guarding = false;
      });
  }

  async #round(): Promise<void> {
    const { server, config, file, clock, primaryState, replicaState, observed } = this.#context;
    const { generation } = server;
    // Read before the query, because the required acknowledgements may increase while it runs.
    const { waitsFor, serving } = primaryState;
    const { readable } = replicaState;
    try {
      const seen = await server.sql.observe(config.times.hungAfterMs);
      if (server.generation !== generation || server.state !== 'up') return;
      observed.trackBlockedCommits(seen, servingEpoch(this.#context) !== null, clock.monotonicMs());
      observed.record(seen);
      observed.sampled.ring();
      updateLag(this.#context);
      this.#commits.sample(seen);
      this.#cutOff.run();
      observeApplier(this.#context, seen);
      // The setting was changed at run time.
      if (file.record.syncsRelayLog === true && !seen.syncsRelayLog)
        await file.update({ syncsRelayLog: false });
      // The observation is stale if the member began or stopped serving during the query.
      const isSame = primaryState.serving === serving && replicaState.readable === readable;
      if (isSame && this.#isOpen() && seen.offline) this.#reopen();
      if (isSame) this.#checkRole(Math.min(waitsFor, primaryState.waitsFor));
      this.#rounds += 1;
      if (this.#rounds % MAINTENANCE_ROUNDS !== 1) return;
      await this.#checkFenceBypass();
      await server.rotateErrorLog();
    } catch (error) {
      if (server.generation !== generation || server.state !== 'up') return;
      // LivenessProbe decides whether mysqld hangs.
      this.#context.log.debug({ error: String(error) }, 'cannot read the status of mysqld');
    }
  }

  /** Whether this member accepts clients, as the primary or as a replica. */
  #isOpen(): boolean {
    const { readable } = this.#context.replicaState;
    return (
      servingEpoch(this.#context) !== null || liveEpoch(readable, this.#context.server) !== null
    );
  }

  /**
   * Makes the member's loop turn `offline_mode` off again. A user may have set it, or a statement
   * that timed out may have taken effect after the one that reverted it.
   */
  #reopen(): void {
    const { log, primaryState, replicaState } = this.#context;
    log.warn({}, 'offline_mode is unexpectedly ON; turning it off');
    primaryState.stopServing();
    replicaState.stopServing();
    this.#onChange();
  }

  #checkRole(waitsFor: number): void {
    const serving = servingEpoch(this.#context);
    const { state } = this.#context.cluster;
    if (serving !== null) this.#primary.run(serving, waitsFor);
    else if (isLead(this.#context) && (upstreamOf(state) === null || isMigrating(state)))
      // The channel to a migration's source is watched in migration/lead.ts.
      this.#context.findings.clear('ReplicationHealthy');
    else if (liveEpoch(this.#context.replicaState.following, this.#context.server) !== null)
      this.#replica.run();
  }

  /** Reports accounts that can bypass `offline_mode`, and therefore fencing (fact 6). */
  async #checkFenceBypass(): Promise<void> {
    const accounts = await this.#context.server.sql.accountsThatBypassFence();
    if (accounts.length === 0) {
      this.#context.findings.clear('FenceHolds');
      return;
    }
    this.#context.findings.report({
      type: 'FenceHolds',
      status: 'False',
      reason: 'AccountsBypassFence',
      message: `${accounts.join(', ')} may connect to a fenced primary: revoke CONNECTION_ADMIN, SUPER, SYSTEM_VARIABLES_ADMIN, REPLICATION_SLAVE_ADMIN and BINLOG_ADMIN`,
    });
  }
}
