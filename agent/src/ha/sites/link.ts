/** This member's link to the other site. It carries data and messages, but makes no decisions. */
import { containsGtids, parseGtidSet, splitAddress } from '@radondb/api';
import {
  type ArchiveLoss,
  LINK_REASONS,
  type LinkFacts,
  type LinkReport,
  parseControlAnswer,
  parseSiteAnswer,
  parseSiteRequest,
  type SiteAnswer,
  type SiteLag,
  type SiteRequest,
  type SiteToken,
  type SiteWriter,
} from '@radondb/api/agent-protocol';
import { type ServerLogin, Sessions } from '@radondb/mysql/client';
import { messageOf, tick } from '@radondb/runtime';
import { outgoingAddress } from '../../config/local-address.ts';
import type { AddressBook } from '../cluster/address-book.ts';
import { currentPrimaryTerm } from '../core/cluster-log.ts';
import type { Promotion } from '../core/site-step.ts';
import type { MemberView } from '../member-view.ts';
import { SITE_VERIFY_USER, verifyAccount } from '../mysqld/accounts/verify-account.ts';
import type { ReplicationSource } from '../ports.ts';
import {
  type Applier,
  linkUser,
  type SiteHost,
  type SiteLink,
  type TunnelTarget,
  type WriterId,
} from '../site-ports.ts';
import { ArchiveFallback, type FallbackParts } from './archive-fallback.ts';
import { ArchiveKey } from './archive-key.ts';
import { LinkClient } from './client.ts';
import { compressing } from './compression.ts';
import { forwardCommitted } from './hold-back.ts';
import { Interruptions } from './interruptions.ts';
import { KeyRing } from './key-ring.ts';
import type { LinkKeys } from './keys.ts';
import { LagMeter } from './lag.ts';
import { Profiles } from './profiles.ts';
import { PromotionNotices } from './promotion-notice.ts';
import { LinkError } from './protocol.ts';
import { Resolver } from './resolver.ts';
import { Seeds } from './seeds.ts';
import { type LinkServer, listenForPeer, type PreparedTunnel } from './server.ts';
import { splice } from './splice.ts';
import { Tunnel } from './tunnel.ts';

const TICK_MS = 500;
const SEED_ASK_MS = 5_000;
/** Without an answer for this long, the link is down and the lag is unknown. */
const DOWN_AFTER_MS = 3_000;

export interface LinkParts extends FallbackParts {
  readonly host: SiteHost;
  readonly view: Pick<MemberView, 'cluster' | 'health'>;
  readonly book?: AddressBook;
}

export class Link implements SiteLink {
  readonly seeds: Seeds;
  readonly #parts: LinkParts;
  readonly #ring: KeyRing;
  readonly #resolver: Resolver;
  readonly #tunnel: Tunnel;
  readonly #donorTunnel: Tunnel;
  readonly #sessions: Sessions;
  readonly #archive: ArchiveFallback;
  readonly #archiveKey: ArchiveKey;
  readonly #profiles: Profiles;
  readonly #notices: PromotionNotices;
  readonly #meter = new LagMeter();
  readonly #bytes = { uncompressed: 0, compressed: 0 };
  readonly #interruptions = new Interruptions();
  #client: { readonly for: string; readonly client: LinkClient } | null = null;
  #server: { readonly for: string; readonly server: LinkServer } | null = null;
  #lastAnswer: { readonly facts: LinkFacts; readonly atMs: number } | null = null;
  #failure: LinkError | null = null;
  #wasUp = false;
  #donorConnections = 0;

  constructor(parts: LinkParts) {
    const { config, credentials } = parts;
    this.#parts = parts;
    this.#ring = new KeyRing(config);
    this.#archive = new ArchiveFallback(parts);
    this.#archiveKey = new ArchiveKey(parts);
    this.#profiles = new Profiles(config);
    this.#notices = new PromotionNotices(parts);
    this.#resolver = new Resolver(config.link?.hostsFile);
    this.#sessions = new Sessions({ ...config.listen.admin, ...credentials.agent });
    this.#tunnel = this.#newTunnel(this.#interruptions);
    this.#donorTunnel = this.#newTunnel();
    this.seeds = new Seeds(parts, {
      ask: async (request, signal) => ({
        ...(await this.ask(request, { timeoutMs: SEED_ASK_MS, signal })),
        archive: this.#lastAnswer?.facts.archive ?? null,
      }),
      open: (target) => this.#open(this.#donorTunnel, target),
    });
  }

  /** Serves the link port, and follows changes of the link Secret and of `spec.sites`. */
  async run(signal: AbortSignal): Promise<void> {
    try {
      while (!signal.aborted) {
        await this.#ring.refresh();
        await this.#profiles.refresh();
        await this.#listen();
        void this.#archiveKey.check(this.#profiles.peerRecipients(), signal);
        if (this.#parts.config.link !== undefined) await this.#archive.tidy();
        const keysIfCutOff = this.#failure && !this.#freshFacts() ? this.#ring.keys : null;
        await this.#notices.update(this.#parts.view.cluster(), keysIfCutOff);
        this.#logChange(this.report());
        // A pod without the Secret's volume never gets one.
        const pauseMs = this.#parts.config.link === undefined ? 60_000 : TICK_MS;
        await tick(pauseMs, signal);
      }
    } finally {
      this.#notices.stop();
      await this.#server?.server.close();
      this.#server = null;
      if (signal.aborted) {
        this.#client?.client.close();
        this.#sessions.close();
        await Promise.all([this.#tunnel.stop(), this.#donorTunnel.stop()]);
      }
    }
  }

  async ask(request: SiteRequest, options: Parameters<SiteLink['ask']>[1]): Promise<SiteAnswer> {
    const { timeoutMs, signal } = options;
    try {
      const asked = { ...request, ...this.#profiles.known() };
      const body = await (await this.#peer()).control(asked, timeoutMs, signal);
      const { answer, facts } = parseControlAnswer(body);
      const parsed = parseSiteAnswer(answer);
      this.#lastAnswer = { facts, atMs: this.#parts.clock.monotonicMs() };
      this.#failure = null;
      this.#profiles.hear(facts);
      void this.#archive.remember(facts.archive);
      void this.#notices.remember(parsed.status, facts.archive);
      return parsed;
    } catch (error) {
      if (!signal.aborted)
        this.#failure =
          error instanceof LinkError
            ? error
            : new LinkError(LINK_REASONS.unreachable, messageOf(error));
      throw error;
    }
  }

  async openTunnel(writer: WriterId): Promise<ReplicationSource> {
    return await this.#open(this.#tunnel, writer);
  }

  isDonor(): boolean {
    return this.#donorConnections > 0;
  }

  async #open(tunnel: Tunnel, target: TunnelTarget): Promise<ReplicationSource> {
    const { password } = await this.#ring.require();
    const user = linkUser(this.#parts.credentials.replication);
    return { ...(await tunnel.open(target)), user, password, caFile: '' };
  }

  closeTunnel(): void {
    this.#tunnel.close();
  }

  /** Lets `work` read the rows of `writer`. Its tunnel is not the one that replication uses. */
  async withReader<T>(writer: WriterId, work: (login: ServerLogin) => Promise<T>): Promise<T> {
    const account = verifyAccount((await this.#ring.require()).password, SITE_VERIFY_USER);
    const tunnel = this.#newTunnel();
    try {
      // The tunnel has authenticated the other site.
      return await work({ ...(await tunnel.open(writer)), ...account, tls: { mode: 'Required' } });
    } finally {
      await tunnel.stop();
    }
  }

  async applyArchive(writer: SiteWriter, signal: AbortSignal, applier: Applier): Promise<boolean> {
    return await this.#archive.apply(writer, signal, applier);
  }

  archivedWriter(after: SiteWriter): SiteWriter | null {
    return this.#archive.newerWriter(after);
  }

  isArchiveSilent(): boolean {
    return this.#archive.isSilent();
  }

  archiveSince(sinceMs: number): ArchiveLoss | undefined {
    return this.#archive.since(sinceMs);
  }

  promotion(): Promotion | null {
    return this.#notices.found();
  }

  password(): string | null {
    return this.#ring.keys?.password ?? null;
  }

  sealToken(token: SiteToken): string | null {
    return this.#ring.keys?.seal(token) ?? null;
  }

  openToken(text: string): SiteToken | null {
    return this.#ring.keys?.open(text) ?? null;
  }

  /** Undefined in a cluster without `spec.sites`. */
  report(): LinkReport | undefined {
    const { config, host } = this.#parts;
    if (config.sites === undefined) return undefined;
    const { keys } = this.#ring;
    const facts = this.#freshFacts();
    const status = host.peer()?.status;
    if (facts === null || keys === null || status === undefined) {
      const { reason, message } = this.#ring.problem ??
        this.#failure ?? {
          reason: LINK_REASONS.unreachable,
          message: `Waiting for an answer from ${config.sites.peer.name}.`,
        };
      const problem = { reason, message };
      return {
        problem,
        peer: null,
        lag: null,
        credentialsDiffer: false,
        ...this.#transfers(),
      };
    }
    return {
      problem: null,
      peer: {
        role: status.role,
        term: status.term,
        ...(status.series && { series: status.series }),
      },
      lag: status.role === 'standby' ? facts.lag : this.#lag(),
      credentialsDiffer: facts.credentials !== this.#credentialsDigest(keys),
      peerProfile: this.#profiles.ofPeer(facts),
      ...this.#profiles.differences(facts),
      ...this.#transfers(),
    };
  }

  #transfers(): Partial<LinkReport> {
    const { view, config, host } = this.#parts;
    const interrupted = this.#interruptions.repeated();
    const isIn = (gtids?: string | null): boolean =>
      containsGtids(parseGtidSet(gtids ?? ''), parseGtidSet(interrupted?.gtid ?? ''));
    const isMissing =
      interrupted &&
      isIn(host.peer()?.status.executed) &&
      !isIn(view.health(config.member)?.health.executed);
    return {
      ...this.#archive.report(),
      ...this.#archiveKey.report(),
      bytes: { ...this.#bytes },
      ...(this.isDonor() && { isDonor: true }),
      ...(isMissing && { interrupted }),
    };
  }

  #newTunnel(interruptions?: Interruptions): Tunnel {
    return new Tunnel({
      host: this.#parts.config.listen.admin.host,
      bytes: this.#bytes,
      interruptions,
      dial: async (writer, signal) => ({
        tls: (await this.#ring.require()).secureContext,
        ...(await (await this.#peer()).tunnel(writer, signal)),
      }),
    });
  }

  #freshFacts(): LinkFacts | null {
    const lastAnswer = this.#lastAnswer;
    const isFresh =
      lastAnswer !== null && this.#parts.clock.monotonicMs() - lastAnswer.atMs < DOWN_AFTER_MS;
    return isFresh ? lastAnswer.facts : null;
  }

  /** The lag of this site's lead. Null unless the other site is active and both sets are recent. */
  #lag(): SiteLag | null {
    const { host, view, clock } = this.#parts;
    const peer = host.peer();
    const lead = view.health(currentPrimaryTerm(view.cluster())?.primary ?? '');
    if (peer?.status.role !== 'active' || peer.status.executed === null) return null;
    if (lead?.health.mysqld !== 'up' || Math.max(peer.ageMs, lead.ageMs) >= DOWN_AFTER_MS)
      return null;
    const nowMs = clock.monotonicMs();
    const latest = { executed: parseGtidSet(peer.status.executed), atMs: nowMs - peer.ageMs };
    return this.#meter.measure(latest, parseGtidSet(lead.health.executed), nowMs);
  }

  #credentialsDigest(keys: LinkKeys): string {
    const { user, password, database } = this.#parts.credentials.application;
    return keys.digest('application account', JSON.stringify([user, password, database]));
  }

  #logChange(report: LinkReport | undefined): void {
    const isUp = report?.problem === null;
    if (isUp === this.#wasUp) return;
    this.#wasUp = isUp;
    if (isUp) this.#parts.log.info({}, 'the link to the other site is up');
    else this.#parts.log.warn({ ...report?.problem }, 'the link to the other site is down');
  }

  /** @throws LinkError while the Secret or the address is missing */
  async #peer(): Promise<LinkClient> {
    const { config } = this.#parts;
    const keys = await this.#ring.require();
    const { name: site = '', address } = config.sites?.peer ?? {};
    if (address === undefined)
      throw new LinkError(
        LINK_REASONS.addressMissing,
        `Set spec.sites.peer.address to the address of the link Service at ${site}.`,
      );
    const cacheKey = `${this.#ring.version} ${site} ${address}`;
    if (this.#client?.for !== cacheKey) {
      this.#client?.client.close();
      const client = new LinkClient(keys, {
        ...splitAddress(address),
        ...outgoingAddress(config.listen.api),
        site,
        addressOf: (name) => this.#resolver.addressOf(name),
      });
      this.#client = { for: cacheKey, client };
    }
    return this.#client.client;
  }

  /** New keys or another peer end all connections that the old ones admitted. */
  async #listen(): Promise<void> {
    const { config, host, log } = this.#parts;
    const { sites, link } = config;
    const { keys, version } = this.#ring;
    const cacheKey = `${version} ${sites?.peer.name}`;
    if (this.#server?.for === cacheKey) return;
    await this.#server?.server.close();
    this.#server = null;
    if (sites === undefined || link === undefined || keys === null) return;
    const server = await listenForPeer({
      listen: link.listen,
      keys,
      self: sites.self,
      peer: sites.peer.name,
      log,
      control: async (body, signal) => ({
        answer: await host.answer(parseSiteRequest(body), signal),
        facts: { ...this.#facts(keys), ...this.#profiles.answer(body) },
      }),
      tunnel: (...request) => this.#tunnelEnd(...request),
    });
    this.#server = { for: cacheKey, server };
  }

  #facts(keys: LinkKeys): LinkFacts {
    const { backup, clusterName: name } = this.#parts.config;
    return {
      credentials: this.#credentialsDigest(keys),
      lag: this.#lag(),
      archive: backup?.archive.enabled === true ? { namespace: backup.namespace, name } : null,
    };
  }

  async #tunnelEnd(
    writer: TunnelTarget,
    isForwarded: boolean,
    isCompressed: boolean,
  ): Promise<PreparedTunnel> {
    const { config, host, book } = this.#parts;
    const end = await host.tunnelEnd(writer);
    if (end.kind === 'refuse') throw new Error(end.why);
    if (end.kind !== 'forward') {
      const { mysql, admin } = config.listen;
      const mysqld = { host: outgoingAddress(mysql).localAddress ?? admin.host, port: mysql.port };
      const parts = { sessions: this.#sessions, mysqld, end, isCompressed };
      const count = Number(end.kind === 'donor');
      const attach: PreparedTunnel['attach'] = (socket) => {
        this.#donorConnections += count;
        const peer = isCompressed ? compressing(socket, this.#bytes) : socket;
        return forwardCommitted(peer, parts).finally(() => (this.#donorConnections -= count));
      };
      return { isCompressed, attach };
    }
    const primary = config.peers.find(({ name }) => name === end.member);
    if (isForwarded || primary === undefined) throw new Error('the primary is changing');
    const client = new LinkClient(await this.#ring.require(), {
      ...outgoingAddress(config.listen.api),
      site: config.sites?.self ?? '',
      host: book?.of(primary.host) ?? primary.host,
      port: config.link?.listen.port ?? 0,
      addressOf: async (name) => (await book?.ask(name)) ?? name,
    });
    const onward = await client.tunnel(writer, new AbortController().signal, isCompressed);
    return { isCompressed: onward.isCompressed, attach: (it) => splice(it, onward.socket) };
  }
}
