/** One site of the two-site model: an ordinary world, with a tunnel and the site's decisions. */
import { collectGtids, formatGtidSet, isEmptyGtids, parseGtidSet } from '@radondb/api';
import type { SiteSettings, SiteStatus, SiteToken, SiteWriter } from '@radondb/api/agent-protocol';
import {
  type ClusterEntry,
  type ClusterState,
  currentPrimaryTerm,
  lastOpened,
  quorumOf,
} from '../../../src/ha/core/cluster-log.ts';
import { outsideOf } from '../../../src/ha/core/history.ts';
import { isStandby, type SiteChange, upstreamOf } from '../../../src/ha/core/site.ts';
import { isSameWriter, statusOf, writerOf } from '../../../src/ha/core/site-status.ts';
import { foundingSite, nextSiteStep, type Promotion } from '../../../src/ha/core/site-step.ts';
import { planCatchUp } from '../../../src/ha/sites/archive-plan.ts';
import { nameOf, Violation } from '../model/checks.ts';
import type { JobOf } from '../model/job-of.ts';
import type { Tx } from '../model/mysql.ts';
import type { Memory, Node } from '../model/node.ts';
import { type Rules, SOUND } from '../model/rules.ts';
import { revert } from '../model/switchover.ts';
import { type Shape, World } from '../model/world.ts';
import { ModelArchive } from './archive.ts';

export interface SiteRules extends Rules {
  readonly nextSiteStep: typeof nextSiteStep;
  readonly foundingSite: typeof foundingSite;
  readonly planCatchUp: typeof planCatchUp;
  readonly onlyCommittedLeave: boolean;
  readonly aTunnelEndsWithItsEpoch: boolean;
  readonly aProposedHandOverIsFinal: boolean;
  readonly aHandOverAwaitsTheStandby: boolean;
}

export const SOUND_SITES: SiteRules = {
  ...SOUND,
  nextSiteStep,
  foundingSite,
  planCatchUp,
  onlyCommittedLeave: true,
  aTunnelEndsWithItsEpoch: true,
  aProposedHandOverIsFinal: true,
  aHandOverAwaitsTheStandby: true,
};

export interface Wanted extends SiteSettings {
  /** The decoded `token`. */
  readonly opened?: SiteToken;
}

/** What the two sites share. */
export interface Between {
  isLinkUp: boolean;
  /** A site was forced or re-created: both may then write, and one may diverge. */
  isDisturbed: boolean;
  readonly tokens: SiteToken[];
  /** Every notice that was ever stored. Null: the sites share no store. */
  readonly promotions: Promotion[] | null;
  readonly changes: (
    | SiteChange['kind']
    | 'archived transaction'
    | 'archived writer'
    | 'fence by notice'
  )[];
  readonly trace: string[] | null;
}

const FRESH_STEPS = 60;

export class SiteWorld extends World {
  declare readonly rules: SiteRules;
  readonly between: Between;
  other: SiteWorld = this;
  /** Each member's copy of `spec.sites`. */
  readonly wanted = new Map<Node, Wanted>();
  readonly archive = new ModelArchive();
  readonly #name: string;
  readonly #heard = new WeakMap<Memory, { readonly status: SiteStatus; readonly at: number }>();

  constructor(shape: Shape, between: Between, wanted: Wanted) {
    super(shape);
    this.between = between;
    this.#name = wanted.self;
    for (const node of this.nodes) this.wanted.set(node, wanted);
  }

  protected override begin(): void {}

  /** False: the other site has to answer first. */
  found(clusterId: string): boolean {
    const wanted = this.wanted.get(this.nodes[0]!)!;
    const peer = this.other === this ? null : this.#askOther();
    const site = this.rules.foundingSite({ wanted, peer, recovered: null, nowMs: this.now + 1 });
    if (site === 'wait' || site === null) return false;
    this.append({ kind: 'found', clusterId, voters: this.nodes.map((n) => n.name), site });
    for (const node of this.nodes) {
      if (site.role === 'active') node.mysql.start();
      else node.mysql.hasData = false;
    }
    return true;
  }

  override say(text: () => string): void {
    this.between?.trace?.push(`${String(this.now).padStart(4)} ${this.#name} ${text()}`);
  }

  /** Any member with a majority answers. */
  #askOther(from?: Node): SiteStatus | null {
    const { other } = this;
    const node = this.random.pick(other.nodes);
    if (!this.between.isLinkUp || !node.caughtUp || other.confirms(node) !== 'yes') return null;
    if (from?.caughtUp) other.#hear(node, statusOf(from.state, this.wanted.get(from)!, null));
    return statusOf(node.state, other.wanted.get(node)!, null);
  }

  #hear(node: Node, status: SiteStatus): void {
    this.#heard.set(node.memory, { status, at: this.now });
  }

  poll(node: Node): void {
    const status = node.running ? this.#askOther(node) : null;
    if (status !== null) this.#hear(node, status);
  }

  /** Models how the agent carries out `nextSiteStep`. */
  decide(node: Node): void {
    if (!node.running || !node.caughtUp) return;
    const { state, memory } = node;
    const wanted = this.wanted.get(node)!;
    const heard = this.#heard.get(memory);
    const promotion = this.#exchangeNotices(state, heard?.status);
    const step = this.rules.nextSiteStep({
      state,
      promotion,
      wanted,
      token: wanted.opened ?? null,
      peer: heard?.status ?? null,
      isLinkUp: heard !== undefined && this.now - heard.at < FRESH_STEPS,
    });
    if (step.do === 'note') this.propose(node, { kind: 'site', site: step.note });
    if (step.do === 'revoke' && step.cause.includes('backup store'))
      this.#fencedBy(promotion!, state);
    if (step.do === 'revoke') this.#revoke(node, step.change);
    const leads = state.phase === 'open' && node.holdsNow(memory.prepared) === state.epoch;
    if (step.do === 'force' && (leads ? !this.applyArchive(node) : step.withoutLead))
      this.#revoke(node, { kind: 'force', term: step.term, heard: null });
    if (step.do !== 'hand-over' || node.job !== null) return;
    if (node.holdsNow(memory.serving) !== state.epoch) return;
    const job = {
      kind: 'hand-over' as const,
      epoch: state.epoch,
      to: step.to,
      stage: 0,
      since: this.now,
      proceed: () => this.#handOver(node, job, step.term),
    };
    node.job = job;
  }

  /** The reader gets any notice, however old and whoever it was for, as from a restored store. */
  #exchangeNotices({ site, clusterId }: ClusterState, peer?: SiteStatus): Promotion | null {
    const { promotions } = this.between;
    if (promotions === null || site?.role !== 'active') return null;
    if (site.loss?.exact === false && peer !== undefined)
      promotions.push({ from: clusterId!, to: peer.clusterId, term: site.term });
    return promotions.length === 0 ? null : this.random.pick(promotions);
  }

  #fencedBy({ from, to, term }: Promotion, { site, clusterId }: ClusterState): void {
    this.between.changes.push('fence by notice');
    if (from === clusterId || to !== clusterId || term <= site!.term)
      throw new Violation(`a notice of ${from} for ${to} in term ${term} fences another site`);
  }

  /** Models the lead applying the archive. Returns whether it has offered a later writer. */
  applyArchive(node: Node): boolean {
    const { state, memory, mysql } = node;
    const { archive, truth } = this.other;
    const writer = upstreamOf(state);
    const leads = state.phase === 'open' && node.holdsNow(memory.prepared) === state.epoch;
    if (!node.running || !leads || node.job !== null || mysql.frozen) return false;
    if (writer?.clusterId !== truth.clusterId) return false;
    const stored = { spans: archive.spans, marker: null };
    const { spans, newerWriter } = this.rules.planCatchUp(stored, mysql.executed, writer);
    for (const tx of spans.flatMap((span) => archive.transactionsOf(span))) {
      if (mysql.committed.has(tx)) continue;
      if (!isEmptyGtids(outsideOf(writer, collectGtids([tx]))))
        throw new Violation(
          `${node.name} replays ${nameOf(tx)} of a writer that is not in its log`,
        );
      mysql.binlog.push(tx);
      mysql.committed.add(tx);
      this.between.changes.push('archived transaction');
    }
    if (newerWriter === null) return false;
    this.between.changes.push('archived writer');
    this.#revoke(node, { kind: 'follow', writer: newerWriter });
    return true;
  }

  #revoke(node: Node, site: SiteChange): void {
    const from = site.kind === 'fence' ? undefined : lastOpened(node.state)?.primary;
    this.propose(node, {
      kind: 'revoke',
      epoch: node.state.epoch + 1,
      cause: site.kind,
      planned: from === undefined ? null : { from, to: from },
      noticedAtMs: 0,
      atMs: this.now + 1,
      site,
    });
  }

  /** Models a site switchover. */
  #handOver(node: Node, job: JobOf<'hand-over'>, term: number): void {
    const { mysql, memory } = node;
    if (!mysql.up || node.record.promise !== job.epoch) node.job = null;
    else if (this.handOverIsLate(job.since)) revert(this, node, job);
    else if (job.stage === 0) {
      memory.serving = null;
      mysql.offline = true;
      job.stage = 1;
    } else if (job.stage === 1 && !mysql.waiting) {
      mysql.readOnly = true;
      job.stage = 2;
    } else if (job.stage === 2 && this.#standbyHolds(mysql.committed)) job.stage = 3;
    else if (job.stage === 3) {
      memory.quiesced = { epoch: job.epoch, generation: mysql.generation };
      const gtids = formatGtidSet(mysql.executed);
      this.#revoke(node, { kind: 'hand-over', token: { term, to: job.to, gtids } });
      if (this.rules.aProposedHandOverIsFinal) {
        memory.prepared = null;
        node.job = null;
      } else revert(this, node, job);
    }
  }

  #standbyHolds(all: ReadonlySet<Tx>): boolean {
    if (!this.rules.aHandOverAwaitsTheStandby) return true;
    const { nodes } = this.other;
    const holders = nodes.filter(
      ({ mysql }) => mysql.up && [...all].every((tx) => mysql.committed.has(tx)),
    );
    return this.between.isLinkUp && holders.length >= quorumOf(nodes.length);
  }

  /** The primary of the other site, if a tunnel that names `writer` reaches it. */
  #tunnelEnd(writer: SiteWriter | null): Node | null {
    const isEnd = (node: Node): boolean =>
      node.running &&
      node.holdsNow(node.memory.prepared) === node.state.epoch &&
      writerOf(node.state) !== null &&
      (isSameWriter(writerOf(node.state), writer) || !this.rules.aTunnelEndsWithItsEpoch);
    return (this.between.isLinkUp && this.other.nodes.find(isEnd)) || null;
  }

  override donorOf(node: Node, primary: string): Node | null {
    if (primary !== node.name) return super.donorOf(node, primary);
    return this.#tunnelEnd(upstreamOf(node.state));
  }

  override deliver(node: Node): boolean {
    const { mysql } = node;
    const writer = mysql.receiver?.writer;
    if (writer === undefined) return super.deliver(node);
    const source = node.running && !mysql.frozen ? this.#tunnelEnd(writer)?.mysql : undefined;
    if (source === undefined || source.frozen) return false;
    const index = source.binlog.findIndex((tx) => !mysql.holds(tx));
    const tx = source.binlog[index];
    if (tx === undefined || (this.rules.onlyCommittedLeave && !source.committed.has(tx)))
      return false;
    if (index < source.purgedBefore) {
      mysql.receiverError = true;
      return false;
    }
    if (!isEmptyGtids(outsideOf(writer, collectGtids([tx]))))
      throw new Violation(`${node.name} receives ${nameOf(tx)} of a writer that is not in its log`);
    mysql.relay.push(tx);
    this.say(() => `${node.name} receives ${nameOf(tx)} through the link`);
    return true;
  }

  override write(node: Node, epoch: number, client: boolean, stopsAppliers = false): Tx {
    if (isStandby(node.state) && node.state.epoch === epoch)
      throw new Violation(`${node.name} writes in epoch ${epoch} of a standby`);
    return super.write(node, epoch, client, stopsAppliers);
  }

  override append(entry: ClusterEntry): void {
    const before = this.truth;
    super.append(entry);
    if (this.truth === before) return;
    if (entry.kind === 'revoke' && entry.site) this.#changed(entry.site);
    if (entry.kind === 'elect') this.#checkAccepted(before, entry.base);
    if (this.truth.site?.diverged != null && !this.between.isDisturbed)
      throw new Violation(`diverged by ${this.truth.site.diverged}, though nobody forced anything`);
  }

  /** Keeps `acknowledged` and `seen` equal to what this site must never lose. */
  #changed(change: SiteChange): void {
    this.between.changes.push(change.kind);
    if (change.kind === 'hand-over') this.between.tokens.push(change.token);
    if (change.kind === 'discard') {
      this.acknowledged.clear();
      this.seen.clear();
    }
    if (change.kind !== 'take-over') return;
    const final = { uuid: '', base: change.token.gtids };
    for (const tx of this.other.acknowledged) {
      const isLater = !isEmptyGtids(outsideOf(final, collectGtids([tx])));
      if (!isLater || !this.between.isDisturbed) this.acknowledged.add(tx);
    }
  }

  #checkAccepted(before: ClusterState, base: string): void {
    const { writer } = this.truth.site!;
    if (writer === null || writer === before.site?.writer) return;
    const dropped = outsideOf(writer, parseGtidSet(base));
    if (!isEmptyGtids(dropped))
      throw new Violation(`${formatGtidSet(dropped)} became void without a discard`);
  }

  get isWritable(): boolean {
    return this.nodes.some(({ mysql }) => mysql.up && !mysql.readOnly && !mysql.offline);
  }

  /** A deposed primary may still look writable, but nobody acknowledges for it (I3). */
  get takesWrites(): boolean {
    return this.isWritable && !isStandby(this.truth);
  }

  get lead(): Node | null {
    const current = currentPrimaryTerm(this.truth);
    return current && this.node(current.primary);
  }

  override check(): void {
    super.check();
    if (this.takesWrites && this.other.takesWrites && !this.between.isDisturbed)
      throw new Violation('both sites accept writes');
    const writer = this.truth.site?.writer;
    if (!writer) return;
    const lost = outsideOf(writer, collectGtids(this.acknowledged));
    if (!isEmptyGtids(lost))
      throw new Violation(`acknowledged ${formatGtidSet(lost)} is void without a discard`);
    // From here on the floor protects these writes, and not the voters' memory of them.
    if (isStandby(this.truth)) for (const node of this.nodes) node.acknowledgedEver.clear();
  }
}
