/**
 * The member's loop: collect the state, choose a step (core/member-step.ts), and perform it. A new
 * epoch aborts the running step, but neither a promise nor a start of mysqld.
 */

import {
  formatGtidSet,
  isEmptyGtids,
  type MemberState,
  type PromiseAnswer,
  type PromiseRequest,
  type SwitchoverAnswer,
  type SwitchoverRequest,
} from '@radondb/api';
import type { RebuildRequest, SilenceRequest } from '@radondb/api/agent-protocol';
import { aborted, assertNever, Bell, backoffMs, codeOf, messageOf, Turn } from '@radondb/runtime';
import { stepDuringCopy } from '../core/clone.ts';
import { currentPrimaryTerm, type PrimaryTerm } from '../core/cluster-log.ts';
import { type MemberStep, nextMemberStep } from '../core/member-step.ts';
import { isMigrating, isStandby, peerOf } from '../core/site.ts';
import { importChangedAccounts } from './election/import-accounts.ts';
import { answerPromise, makePromise } from './election/promise.ts';
import { acceptClients, prepareEpoch, proposeOpen } from './election/promote.ts';
import { stopAcknowledging } from './membership/stop-acknowledging.ts';
import { endPause, pausePrimary } from './primary/lost-lease.ts';
import {
  applyReadOnly,
  hasStrayReadOnly,
  isReadOnlyDue,
  revertStrayReadOnly,
} from './primary/read-only.ts';
import { cloneData } from './repair/clone.ts';
import { watchCopy } from './repair/copy-watch.ts';
import { requestRebuild } from './repair/rebuild.ts';
import { rewind } from './repair/rewind.ts';
import { becomeWhole } from './replica/become-whole.ts';
import { followPrimary, presetSource } from './replica/follow.ts';
import { setManualFence } from './replica/manual-fence.ts';
import { openForReads, withReadAccess } from './replica/read-access.ts';
import { commitNoOps, noOpsDue } from './replication/no-ops.ts';
import { servingEpoch } from './roles.ts';
import { quiescePrimary } from './shutdown/quiesce.ts';
import { prepareLead, rebuildLead } from './site/lead.ts';
import { chooseNextLead, moveLead } from './site/move-lead.ts';
import type { SiteContext } from './site/state.ts';
import { ACTIONS, afterFailure, type RepeatedFailure, whyFailing } from './step-failure.ts';
import { memberView, pendingRecordChanges } from './step-input.ts';
import { type Stopwatch, stopwatch } from './stopwatch.ts';
import { SupersededError } from './superseded-error.ts';
import { drainClients } from './switchover/drain-clients.ts';
import { drainReaders } from './switchover/drain-readers.ts';
import { answerSwitchover, handOver, type Move, planSwitchover } from './switchover/switchover.ts';

const IDLE_MS = 250;
const RETRY_MS = { baseMs: 50, maxMs: 5_000 };

export class Member {
  readonly #context: SiteContext;
  readonly #turn = new Turn();
  readonly #bell = new Bell();
  readonly #onChange: () => void;
  readonly #copyFromSource: (signal: AbortSignal) => Promise<void>;
  #running: {
    readonly step: MemberStep;
    readonly epoch: number;
    readonly abort: AbortController;
  } | null = null;
  #guarding: AbortController | null = null;
  #state: MemberState = 'starting';
  #why = 'the agent is starting';
  #failures = 0;
  #repeated: RepeatedFailure | null = null;
  #stopped = false;

  /**
   * @param onChange is called whenever what this member would report has changed
   * @param copyFromSource fills the empty lead of a migrating cluster
   */
  constructor(
    context: SiteContext,
    onChange: () => void,
    copyFromSource: (signal: AbortSignal) => Promise<void>,
  ) {
    this.#copyFromSource = copyFromSource;
    this.#context = context;
    this.#onChange = onChange;
    context.server.onExit((exit) => this.#exited(exit));
    context.cluster.subscribe(() => this.#clusterChanged());
    context.lease.onChange(() => {
      if (!context.lease.valid) this.#guarding?.abort();
      this.wake();
    });
  }

  get state(): MemberState {
    return this.#state;
  }

  get why(): string {
    const work = this.#context.work.description;
    if (work === null) return this.#why;
    return this.#context.supervisor.isStarting ? work : `${this.#why}: ${work}`;
  }

  wake(): void {
    this.#bell.ring();
  }

  async run(signal: AbortSignal): Promise<void> {
    void aborted(signal).then(() => this.#context.supervisor.cancelStart());
    while (!signal.aborted) {
      const delayMs = await this.#turn.take(() => this.#stepOnce(signal));
      if (delayMs === IDLE_MS) await this.#bell.tick(delayMs, signal);
      else if (delayMs > 0) await this.#bell.wait(delayMs, signal);
    }
    this.#context.repair.cancelCopy('the agent is stopping');
  }

  /** Promises the epoch if necessary, then reads the content again (I3). @throws SupersededError */
  async promise(request: PromiseRequest, signal: AbortSignal): Promise<PromiseAnswer> {
    const { cluster, file, replicaState } = this.#context;
    const { epoch } = request;
    await cluster.until((s) => cluster.caughtUp && s.epoch >= epoch, signal);
    const answer = await this.#turn.take(async () => {
      signal.throwIfAborted();
      this.#requireRevoked(epoch);
      // A stored promise is repeated if the receiver was not proven stopped.
      if (file.record.promise < epoch || replicaState.receiverUncertain)
        await makePromise(this.#context, epoch);
      if (file.record.promise > epoch)
        throw new SupersededError(`already promised epoch ${file.record.promise}`);
      this.#requireRevoked(epoch);
      return await answerPromise(this.#context, request);
    });
    this.#turn
      .take(async () => await presetSource(this.#context))
      .catch((error: unknown) =>
        this.#context.log.debug({ error: String(error) }, 'cannot preset the replication source'),
      )
      .finally(() => this.wake());
    return answer;
  }

  /** @throws SwitchoverRefusedError */
  async switchover(
    request: SwitchoverRequest,
    signal: AbortSignal,
    move?: Move,
  ): Promise<SwitchoverAnswer> {
    return await this.#switchOver(request, signal, move).finally(() => {
      this.#context.switchoverState.divertIdleSessions(Number.NEGATIVE_INFINITY);
      this.#onChange();
    });
  }

  async #switchOver(
    request: SwitchoverRequest,
    signal: AbortSignal,
    move?: Move,
  ): Promise<SwitchoverAnswer> {
    const context = this.#context;
    const movesLead = isStandby(context.cluster.state);
    const to = await (movesLead ? chooseNextLead : planSwitchover)(
      context,
      request,
      this.#onChange,
      move,
    );
    const { epoch, took } = movesLead
      ? { took: stopwatch(context.clock), epoch: await this.inTurn(() => moveLead(context, to)) }
      : await this.withoutClients(`switching over to ${to}`, async (took) => ({
          took,
          epoch: await handOver(context, to, took, move),
        }));
    await context.cluster.until((s) => s.phase === 'open' && s.epoch >= epoch, signal);
    return answerSwitchover(context, to, took);
  }

  /** Drains the clients of this primary, and then runs `work` in the member's turn. */
  async withoutClients<T>(why: string, work: (took: Stopwatch) => Promise<T>): Promise<T> {
    const took = await drainClients(this.#context, this.#onChange);
    return await this.#turn
      .take(async () => {
        this.#setState('fenced', why);
        return await work(took);
      })
      .finally(() => {
        this.#context.switchoverState.announce(null);
        this.#onChange();
        this.wake();
      });
  }

  async drainReaders(forMs: number): Promise<void> {
    await drainReaders(this.#context, this.#onChange, forMs);
  }

  /** Runs `work` between two steps. A promise waits for it. */
  async inTurn<T>(work: () => Promise<T>): Promise<T> {
    return await this.#turn.take(work).finally(() => this.wake());
  }

  /** Requests that a clone replaces this member's data. @throws SupersededError */
  async rebuild(request: RebuildRequest, signal: AbortSignal): Promise<void> {
    await requestRebuild(this.#context, request, signal);
    this.wake();
  }

  /** Stops acknowledging. If this throws, the primary locks this member's replication account. */
  async silence(request: SilenceRequest): Promise<void> {
    await this.#turn
      .take(() => stopAcknowledging(this.#context, request))
      .finally(() => this.wake());
  }

  /** Fences or unfences a replica at the user's request. @throws FenceRefusedError */
  async fence(fenced: boolean): Promise<void> {
    await this.#turn.take(() => setManualFence(this.#context, fenced));
    this.wake();
  }

  async guardReadOnly(): Promise<void> {
    const context = this.#context;
    if (hasStrayReadOnly(context))
      await this.guard((signal) => revertStrayReadOnly(context, signal));
    if (isReadOnlyDue(context)) await this.guard((signal) => applyReadOnly(context, signal));
  }

  async commitNoOps(): Promise<void> {
    const context = this.#context;
    if (!isEmptyGtids(noOpsDue(context)))
      await this.guard((signal) => commitNoOps(context, signal));
  }

  /**
   * Runs `work` in the member's turn, and aborts it when the lease or the epoch ends: running
   * commits can block it, and must not delay fencing or a promise. Calls must not overlap.
   */
  async guard(work: (signal: AbortSignal) => Promise<void>): Promise<void> {
    const abort = new AbortController();
    this.#guarding = abort;
    await this.#turn.take(() => work(abort.signal)).finally(() => (this.#guarding = null));
    this.#onChange();
  }

  /** Writes a marker transaction, which an amnesiac voter needs to become whole (I8). */
  async mark(epoch: number): Promise<string> {
    const { server, config } = this.#context;
    if (servingEpoch(this.#context) !== epoch)
      throw new SupersededError(`not the writable primary of epoch ${epoch}`);
    return formatGtidSet(await server.sql.barrier(epoch, config.times.barrierDeadlineMs));
  }

  /**
   * Stops mysqld before the agent exits. A primary that may have in-doubt commits is killed instead
   * of shut down (fact 1). Resolves when mysqld is down.
   *
   * @param startFailover fail over now, because flushing the buffer pool may take many seconds
   * @param onClosed called when no further write can succeed
   * @param killAtMs the monotonic time at which an unfinished shutdown is killed
   */
  async stop(startFailover = false, onClosed?: () => void, killAtMs = Infinity): Promise<void> {
    // A further step could restart mysqld before the agent exits.
    this.#stopped = true;
    this.#context.repair.cancelCopy('the agent is stopping');
    this.#running?.abort.abort(new Error('the agent is stopping'));
    const { server, file, clock, supervisor, primaryState, replicaState } = this.#context;
    supervisor.cancelStart();
    if (server.state === 'starting') await supervisor.kill('StartCanceled');
    await this.#turn.take(async () => {
      await endPause(this.#context);
      const wasRunning = server.state === 'up';
      const { serving } = primaryState;
      primaryState.stopServing();
      this.#onChange();
      const mayBeInDoubt =
        file.record.inService !== null && !(await quiescePrimary(this.#context, startFailover));
      onClosed?.();
      if (mayBeInDoubt) await supervisor.kill('CommitsInDoubt');
      else if (startFailover && server.state === 'up') {
        // `serving` is null if a switchover has just failed.
        const { epoch } = this.#context.cluster.state;
        supervisor.markExiting(serving ?? { epoch, generation: server.generation });
        this.#onChange();
      }
      replicaState.stopServing();
      this.#setState('down', 'its agent is stopping');
      this.#onChange();
      await supervisor.stop(Math.max(0, killAtMs - clock.monotonicMs()), wasRunning);
    });
  }

  #requireRevoked(epoch: number): void {
    const { state } = this.#context.cluster;
    if (state.epoch === epoch && state.phase === 'revoked') return;
    throw new SupersededError(
      `epoch ${epoch} has ended (now epoch ${state.epoch}, ${state.phase})`,
    );
  }

  #nextStep(): MemberStep {
    const context = this.#context;
    watchCopy(context);
    const view = memberView(context);
    const step = withReadAccess(nextMemberStep(view), context);
    return context.repair.copy === null ? step : stepDuringCopy(step, view, context.repair.copy);
  }

  async #stepOnce(signal: AbortSignal): Promise<number> {
    if (this.#stopped) return IDLE_MS;
    const { cluster, log, file } = this.#context;
    const changes = pendingRecordChanges(this.#context);
    if (Object.keys(changes).length > 0) {
      try {
        await file.update(changes);
      } catch (error) {
        log.error(
          { error: messageOf(error) },
          'cannot save member.json on the data volume; retrying',
        );
        return RETRY_MS.maxMs;
      }
    }
    const step = this.#nextStep();
    if (signal.aborted) return 0;
    if (step.do === 'rest') {
      this.#setState(step.state, step.why);
      return IDLE_MS;
    }
    const abort = new AbortController();
    const stopWith = (): void => abort.abort(signal.reason);
    signal.addEventListener('abort', stopWith, { once: true });
    this.#running = { step, epoch: cluster.state.epoch, abort };
    try {
      const changed = await this.#perform(step, abort.signal);
      // A clone that has only begun can still fail as the previous one did.
      if (step.do === 'reseed' && this.#context.repair.copy !== null) return 0;
      this.#failures = 0;
      this.#repeated = null;
      return changed ? 0 : IDLE_MS;
    } catch (error) {
      if (abort.signal.aborted) return 0;
      this.#failures += 1;
      const failure = { step: step.do, code: codeOf(error), message: messageOf(error) };
      const fields = { step: step.do, error: failure.message, attempt: this.#failures };
      log.warn(fields, `cannot ${ACTIONS[step.do]}`);
      this.#repeated = afterFailure(this.#repeated, failure);
      this.#stepFailed(step, error);
      this.#setState(this.#state, this.#why);
      return backoffMs(RETRY_MS, this.#failures + 1);
    } finally {
      signal.removeEventListener('abort', stopWith);
      this.#running = null;
      this.#onChange();
    }
  }

  /** Returns false if the step made no progress, and should be repeated after a delay. */
  async #perform(step: Exclude<MemberStep, { do: 'rest' }>, signal: AbortSignal): Promise<boolean> {
    const context = this.#context;
    if (step.do === 'become-whole' || step.do === 'open-for-reads')
      this.#setState('catching-up', `replicating from ${this.#source(step)}, catching up`);
    if (step.do === 'become-whole') return await becomeWhole(context, step.primaryTerm, signal);
    if (step.do === 'open-for-reads') return await openForReads(context, step.primaryTerm);
    if (step.do === 'lead') return await prepareLead(context, step.primaryTerm, signal);
    await this.#change(step, signal);
    return true;
  }

  async #change(
    step: Exclude<MemberStep, { do: 'rest' | 'become-whole' | 'open-for-reads' | 'lead' }>,
    signal: AbortSignal,
  ): Promise<void> {
    const context = this.#context;
    const { server, supervisor, primaryState } = context;
    switch (step.do) {
      case 'promise':
        this.#setState(
          server.state === 'down' ? 'down' : 'fenced',
          `preparing for epoch ${step.epoch}`,
        );
        return await makePromise(context, step.epoch);
      case 'fence':
        this.#setState('fenced', step.why);
        return await pausePrimary(context, this.#onChange, signal);
      case 'kill':
        return await supervisor.kill('FormerPrimary');
      case 'initialise':
        this.#setState('starting', 'initializing the data directory');
        return await supervisor.initialise(signal);
      case 'start':
        this.#setState('starting', 'starting mysqld');
        return await supervisor.start('Election', signal);
      case 'refuse':
        primaryState.refuse(step.epoch, step.why);
        return;
      case 'promote':
        this.#setState('promoting', `being promoted for epoch ${step.primaryTerm.epoch}`);
        return await prepareEpoch(
          context,
          step.primaryTerm,
          () => importChangedAccounts(context, signal),
          signal,
        );
      case 'propose-open':
        return await proposeOpen(context, signal);
      case 'let-clients-in':
        await acceptClients(context, step.epoch);
        return;
      case 'follow':
        this.#setState('catching-up', `changing its replication source to ${this.#source(step)}`);
        return await followPrimary(context, step.primaryTerm, signal);
      case 'rewind':
        this.#setState('rewinding', step.why);
        return await rewind(context, step, signal);
      case 'reseed':
        this.#setState('cloning', step.why);
        return await this.#replaceData(step, signal);
      default:
        return assertNever(step, 'step');
    }
  }

  async #replaceData(
    step: Extract<MemberStep, { do: 'reseed' }>,
    signal: AbortSignal,
  ): Promise<void> {
    const context = this.#context;
    const { repair, supervisor, cluster, config } = context;
    if (repair.why === null && repair.copy === null)
      repair.record(supervisor.hasData ? 'ClusterRestored' : 'NoData', step.why);
    const clone = (): Promise<void> => cloneData(context, step, () => this.#copyChanged(), signal);
    if (step.primaryTerm.primary !== config.member) return await clone();
    const copy = isMigrating(cluster.state) ? () => this.#copyFromSource(signal) : clone;
    await rebuildLead(context, copy, signal);
  }

  /** A copy that may replace the data does not wait for the crash recovery of that data. */
  #copyChanged(): void {
    const { repair, supervisor, cluster } = this.#context;
    if (supervisor.isStarting && repair.copy?.approvedIn === cluster.state.epoch) {
      this.#running?.abort.abort(new Error('the data is about to be replaced'));
      supervisor.cancelStart();
    }
    this.wake();
  }

  /** The lead of a standby replicates from the other site, not from itself. */
  #source({ primaryTerm: { primary } }: { readonly primaryTerm: PrimaryTerm }): string {
    const { config, cluster } = this.#context;
    return primary === config.member ? peerOf(cluster.state) : primary;
  }

  #reportStartFailure(message: string): void {
    const reason = 'MysqldDoesNotStart';
    this.#context.findings.report({ type: 'MysqldStarts', status: 'False', reason, message });
  }

  #stepFailed(step: MemberStep, error: unknown): void {
    const { cluster, supervisor, repair, primaryState } = this.#context;
    if (step.do === 'promote') {
      primaryState.refuse(step.primaryTerm.epoch, messageOf(error));
      primaryState.discardPreparation();
      // No other step starts a former primary, and a rollout must learn that it needs a new config.
      if (codeOf(error) === 'MYSQLD_START') this.#reportStartFailure(messageOf(error));
      return;
    }
    if (step.do === 'promise') {
      // The voter misses every election, for example with a full disk (I10). A promise clears this.
      const message = `${this.#context.config.member} cannot take part in the election of epoch ${step.epoch}: ${messageOf(error)}`;
      const reason = 'CannotPromise';
      this.#context.findings.report({ type: 'Available', status: 'False', reason, message });
    }
    if (codeOf(error) === 'MYSQLD_START' || step.do === 'start' || step.do === 'initialise') {
      supervisor.recordStartFailure(messageOf(error));
      this.#setState('failed', messageOf(error));
      this.#reportStartFailure(messageOf(error));
    }
    if (step.do === 'reseed') this.#setState('failed', `clone failed: ${messageOf(error)}`);
    // The start failure may have a cause other than the data, so try the existing data again.
    if (step.do === 'reseed' && repair.isTrial) repair.withdraw();
    if (cluster.state.epoch === 0) this.#why = messageOf(error);
  }

  /** A new epoch must not wait for a drain or a barrier of the previous one. */
  #clusterChanged(): void {
    const { cluster, file, supervisor } = this.#context;
    const running = this.#running;
    if (cluster.state.phase !== 'open') this.#guarding?.abort();
    if (
      running !== null &&
      cluster.state.epoch > running.epoch &&
      running.step.do !== 'promise' &&
      running.step.do !== 'start'
    ) {
      running.abort.abort(new SupersededError(`epoch ${cluster.state.epoch} has begun`));
      // mysqld may be writable or waiting for its barrier. Only a kill ends that wait (fact 1).
      if (running.step.do === 'promote' && file.record.inService === running.epoch)
        void supervisor.kill('PromotionSuperseded').catch(() => undefined);
    }
    this.wake();
    this.#onChange();
  }

  #exited(exit: { readonly code: number | null; readonly signal: string | null }): void {
    const { log, cluster, observed } = this.#context;
    const current = currentPrimaryTerm(cluster.state);
    observed.recordClosedSessions('MysqldExited');
    observed.record(null);
    log.debug({ ...exit, primary: current?.primary }, 'handling the exit of mysqld');
    this.wake();
    this.#onChange();
  }

  /** While a step that keeps failing is retried, its error is reported instead. */
  #setState(stepState: MemberState, stepWhy: string): void {
    const { copy, isCloning } = this.#context.repair;
    const isConnecting = copy?.stage === 'transferring' && copy.bytesDone === 0;
    const step = this.#running?.step.do ?? (isConnecting ? 'reseed' : undefined);
    const isRetried = !this.#stopped && step === this.#repeated?.step;
    const failure = isRetried ? whyFailing(this.#repeated) : null;
    const isCopying = copy !== null && isCloning && !(isConnecting && failure !== null);
    const state = isCopying ? 'cloning' : failure === null ? stepState : 'failed';
    const why = failure ?? stepWhy;
    if (this.#state === state && this.#why === why) return;
    this.#state = state;
    this.#why = why;
    this.#context.log.debug({ state, why }, 'member state changed');
    this.#onChange();
  }
}
