/** Polls the other site, and performs the steps that core/site-step.ts chooses. */
import { type Finding, intersectGtids, isEmptyGtids, parseGtidSet } from '@radondb/api';
import type { SiteAnswer, SiteRequest } from '@radondb/api/agent-protocol';
import { anySignal, Bell, pause, tick } from '@radondb/runtime';
import { untilEnabled } from '../../../config/until-enabled.ts';
import { MIGRATING } from '../../core/migration.ts';
import type { SiteIdentity } from '../../core/site.ts';
import { SITE_FINDINGS, siteFinding, switching } from '../../core/site-findings.ts';
import { foundingSite, nextSiteStep, type SiteStep, type SiteView } from '../../core/site-step.ts';
import type {
  PeerSiteStatus,
  SiteHost,
  SiteLink,
  TunnelEnd,
  TunnelTarget,
} from '../../site-ports.ts';
import { liveEpoch } from '../epoch-mark.ts';
import type { Member } from '../member.ts';
import { recordPeerNoOps } from '../replication/no-ops.ts';
import { isLead, isLeading, servingEpoch } from '../roles.ts';
import { proposeChange } from './change.ts';
import { applyArchive, stopReceiving } from './lead.ts';
import { answerPeer, askPeer } from './peer.ts';
import type { SiteContext } from './state.ts';
import { handSiteOver, type SiteHandOver, whyNotNow } from './switchover.ts';
import { TunnelEnds } from './tunnel-end.ts';

const POLL_MS = 500;
const STEP_MS = 100;
/** A canceled site switchover has disconnected the clients, so retries back off. */
const RETRY_MS = { first: 2_000, max: 60_000 };
/** How long a forced promotion waits for transactions that are still available over the link. */
const CATCH_UP_MS = 500;
const ARCHIVE_EVERY_MS = 5_000;

export class SiteManager implements SiteHost {
  readonly #context: SiteContext;
  readonly #member: Pick<Member, 'inTurn' | 'withoutClients'>;
  readonly #ends: TunnelEnds;
  readonly #stepBell = new Bell();
  readonly #pollBell = new Bell();
  /** The other site has been asked since the cluster log was read, with or without an answer. */
  #hasAsked = false;
  #obstacle: string | null = null;
  #retry = { term: 0, delayMs: 0, atMs: 0 };
  /** Only answers postpone it: the other site's own requests do not show that a tunnel works. */
  #archiveAtMs = 0;
  #password: string | null = null;

  constructor(context: SiteContext, member: Pick<Member, 'inTurn' | 'withoutClients'>) {
    this.#context = context;
    this.#member = member;
    this.#ends = new TunnelEnds(context, member);
    context.cluster.subscribe(() => {
      if (context.config.sites === undefined) return;
      this.#pollBell.ring();
      this.#stepBell.ring();
    });
  }

  attach(link: SiteLink): void {
    this.#context.otherSite.attach(link);
  }

  async answer(request: SiteRequest, signal: AbortSignal): Promise<SiteAnswer> {
    if (request.status !== null) this.#context.otherSite.recordStatus(request.status);
    this.#stepBell.ring();
    return await answerPeer(this.#context, request, signal);
  }

  async tunnelEnd(target: TunnelTarget): Promise<TunnelEnd> {
    return await this.#ends.of(target);
  }

  peer(): PeerSiteStatus | null {
    return this.#context.otherSite.latest();
  }

  /** For the raft leader: the site role with which to bootstrap the cluster. */
  founding(isRecovered: boolean): SiteIdentity | null | 'wait' {
    const { config, file, clock } = this.#context;
    if (config.migrates === true && !isRecovered) return MIGRATING;
    const wanted = config.sites ?? null;
    if (wanted !== null && !this.#hasAsked) return 'wait';
    const heard = this.peer()?.status;
    return foundingSite({
      wanted,
      peer: heard !== undefined && heard.name === wanted?.peer.name ? heard : null,
      recovered: isRecovered ? { site: file.record.site ?? null } : null,
      nowMs: clock.unixMs(),
    });
  }

  /** D7: a returning site queries the other first, or its next barrier could make it diverge. */
  mayElect(): boolean {
    const view = this.#view();
    if (view?.state.site?.role !== 'active' || view.state.site.writer !== null) return true;
    return this.#hasAsked && nextSiteStep(view).do !== 'revoke';
  }

  async run(signal: AbortSignal): Promise<void> {
    await Promise.all([
      this.#pollLoop(signal),
      this.#stepLoop(signal),
      this.#maintenanceLoop(signal),
    ]);
  }

  async #pollLoop(signal: AbortSignal): Promise<void> {
    const { config, cluster, clock, log } = this.#context;
    while (!signal.aborted) {
      if (config.sites !== undefined && cluster.caughtUp) {
        await askPeer(this.#context, signal).then(
          () => (this.#archiveAtMs = clock.monotonicMs() + ARCHIVE_EVERY_MS),
          (error: unknown) => log.debug({ error: String(error) }, 'the other site does not answer'),
        );
        this.#hasAsked = true;
        this.#stepBell.ring();
        await recordPeerNoOps(this.#context).catch((error: unknown) =>
          log.debug({ error: String(error) }, 'cannot record the no-ops of the other site'),
        );
      }
      await this.#pollBell.tick(POLL_MS, signal);
      await untilEnabled(config, () => config.sites !== undefined, signal);
    }
  }

  async #stepLoop(signal: AbortSignal): Promise<void> {
    const { config, log } = this.#context;
    while (!signal.aborted) {
      const view = this.#view();
      const step = view === null ? null : nextSiteStep(view);
      if (step?.do !== 'hand-over') this.#obstacle = null;
      this.#report(view === null ? null : this.#findingOf(view));
      try {
        if (step !== null) await this.#perform(step, signal);
      } catch (error) {
        log.warn({ step: step?.do, error: String(error) }, 'cannot change the site role; retrying');
        await pause(POLL_MS, signal);
      }
      if (view === null) await untilEnabled(config, () => config.sites !== undefined, signal);
      await this.#stepBell.tick(STEP_MS, signal);
    }
  }

  /** Runs slow maintenance in its own loop, so that it does not delay a role change. */
  async #maintenanceLoop(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.#saveDiverged(signal)
        .then(() => this.#useNewPassword())
        .then(() => this.#useArchive(signal))
        .catch((error: unknown) =>
          this.#context.log.warn({ error: String(error) }, 'a standby maintenance task failed'),
        );
      await tick(POLL_MS, signal);
    }
  }

  #view(): SiteView | null {
    const { config, cluster, otherSite } = this.#context;
    const wanted = config.sites;
    if (wanted === undefined || !cluster.caughtUp) return null;
    return {
      state: cluster.state,
      wanted,
      token: wanted.token ? (otherSite.link?.openToken(wanted.token) ?? null) : null,
      peer: otherSite.heard?.status ?? null,
      isLinkUp: otherSite.isLinkUp(),
      promotion: otherSite.link?.promotion?.() ?? null,
      fixedSettings: config.comparedSettings?.fixed,
    };
  }

  #findingOf(view: SiteView): Finding | null {
    const { state, wanted } = view;
    if (nextSiteStep(view).do !== 'hand-over') return siteFinding(view);
    // Only the primary knows why it has not switched over yet.
    if (servingEpoch(this.#context) !== state.epoch) return null;
    const why = this.#obstacle ?? 'the switch is about to begin';
    return switching('WaitingForStandby', `Switching to site ${wanted.active}: ${why}.`);
  }

  #report(finding: Finding | null): void {
    const context = this.#context;
    for (const type of SITE_FINDINGS) if (type !== finding?.type) context.findings.clear(type);
    if (finding !== null) context.findings.report(finding, { updatesMessage: true });
  }

  async #perform(step: SiteStep, signal: AbortSignal): Promise<void> {
    const context = this.#context;
    const { cluster } = context;
    switch (step.do) {
      case 'rest':
        return;
      case 'note':
        await cluster.propose({ kind: 'site', site: step.note }, { timeoutMs: 2_000, signal });
        return;
      case 'revoke':
        await proposeChange(context, { ...step, epoch: cluster.state.epoch });
        return;
      case 'hand-over':
        return await this.#handOver(step, signal);
      case 'force':
        return await this.#force(step, signal);
    }
  }

  async #handOver(to: SiteHandOver, signal: AbortSignal): Promise<void> {
    const context = this.#context;
    const { cluster, clock, switchoverState } = context;
    if (this.#retry.term !== to.term) this.#retry = { term: to.term, delayMs: 0, atMs: 0 };
    const serves = servingEpoch(context) === cluster.state.epoch;
    if (!serves || switchoverState.isTerminating || clock.monotonicMs() < this.#retry.atMs) return;
    this.#obstacle = await whyNotNow(context, to, signal);
    if (this.#obstacle !== null) return await pause(POLL_MS, signal);
    try {
      await this.#member.withoutClients('switching to the other site', (took) =>
        this.#inEpoch(signal, (within) => handSiteOver(context, { ...to, took }, within)),
      );
    } catch (error) {
      const delayMs = Math.min(this.#retry.delayMs * 2 || RETRY_MS.first, RETRY_MS.max);
      this.#retry = { term: to.term, delayMs, atMs: clock.monotonicMs() + delayMs };
      this.#obstacle = `the last attempt failed (${error instanceof Error ? error.message : ''})`;
      throw error;
    }
    // Send the token now, because the periodic request may be blocked.
    await askPeer(context, signal);
  }

  async #force(step: Extract<SiteStep, { do: 'force' }>, signal: AbortSignal): Promise<void> {
    const context = this.#context;
    const { term, withoutLead } = step;
    const { epoch } = context.cluster.state;
    const sinceMs = context.clock.monotonicMs();
    if (isLeading(context)) await this.#applyRemaining(signal);
    else if (!withoutLead) return;
    const view = this.#view();
    if (view === null || nextSiteStep(view).do !== 'force' || view.wanted.term !== term) return;
    const archive = context.otherSite.link?.archiveSince?.(sinceMs);
    const change = { kind: 'force', term, heard: context.otherSite.lastExecuted, archive } as const;
    await proposeChange(context, { epoch, change, cause: `forced promotion in term ${term}` });
  }

  /** Applies the transactions that are still available from the link and the archive. */
  async #applyRemaining(signal: AbortSignal): Promise<void> {
    const context = this.#context;
    const { server, otherSite } = context;
    const offered = otherSite.isLinkUp() ? otherSite.heard?.status.executed : null;
    if (offered)
      await server.sql.waitExecuted(parseGtidSet(offered), {
        deadlineMs: CATCH_UP_MS,
        signal,
      });
    // The new epoch aborts an attempt that still waits for an unresponsive store.
    if (otherSite.link?.isArchiveSilent?.() === true) return;
    // The replay has no deadline, because the promotion loses whatever is left of it.
    const end = new AbortController();
    const replay = this.#applyArchive(signal).finally(() => end.abort());
    void this.#keepUnblocking(end.signal);
    await replay.catch(() => signal.throwIfAborted());
  }

  async #keepUnblocking(signal: AbortSignal): Promise<void> {
    const { server, log } = this.#context;
    while (!signal.aborted) {
      await server.sql
        .unblockAppliers()
        .catch((error: unknown) =>
          log.warn({ error: String(error) }, 'cannot check for clients that block the replay'),
        );
      await tick(POLL_MS, signal);
    }
  }

  /** After the link's keys were renewed, the receiver would retry the old password for a day. */
  async #useNewPassword(): Promise<void> {
    const context = this.#context;
    const password = context.otherSite.link?.password() ?? null;
    if (password === null || password === this.#password) return;
    if (this.#password !== null)
      await this.#member.inTurn(async () => {
        if (isLead(context) && context.replicaState.following !== null)
          await stopReceiving(context);
      });
    this.#password = password;
  }

  async #useArchive(signal: AbortSignal): Promise<void> {
    const { clock } = this.#context;
    if (!this.#hasAsked || clock.monotonicMs() < this.#archiveAtMs) return;
    await this.#applyArchive(signal).finally(() => {
      this.#archiveAtMs = clock.monotonicMs() + ARCHIVE_EVERY_MS;
    });
  }

  async #applyArchive(signal: AbortSignal): Promise<void> {
    const context = this.#context;
    if (context.otherSite.link?.applyArchive === undefined || !isLeading(context)) return;
    await this.#member.inTurn(() =>
      this.#inEpoch(signal, (within) => applyArchive(context, within)),
    );
  }

  /** The next promise waits for the member's turn, so work in it must end with the epoch. */
  async #inEpoch<T>(signal: AbortSignal, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const { cluster } = this.#context;
    const { epoch } = cluster.state;
    const ended = new AbortController();
    const stop = cluster.subscribe(() => {
      if (cluster.state.epoch !== epoch) ended.abort(new Error(`epoch ${epoch} has ended`));
    });
    return await work(anySignal(signal, ended.signal)).finally(stop);
  }

  /** Saves diverged transactions now, because binlogs may be purged before a user discards them. */
  async #saveDiverged(signal: AbortSignal): Promise<void> {
    const { cluster, server, log, replicaState, otherSite } = this.#context;
    const { epoch, site } = cluster.state;
    const gtids = site?.diverged ?? null;
    if (gtids === null || otherSite.evidence?.gtids === gtids) return;
    // A readable member has executed the base, in which the divergence was found.
    if (liveEpoch(replicaState.readable, server) !== epoch) return;
    const content = intersectGtids(parseGtidSet(gtids), (await server.sql.content()).executed);
    if (isEmptyGtids(content)) return;
    const reason = `site ${site?.peer} does not have these transactions`;
    const folder = await server.saveBinlogs({ content, reason, epoch, signal });
    otherSite.recordEvidence(gtids, folder);
    log.warn({ folder, gtids }, 'saved the binlogs of the diverged transactions');
  }
}
