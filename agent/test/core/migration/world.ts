/** The model of a migration: a cluster, an external source, and the cutover. */
import { collectGtids, containsGtids, formatGtidSet, type GtidSet, unionGtids } from '@radondb/api';
import {
  type ClusterEntry,
  currentPrimaryTerm,
  quorumOf,
} from '../../../src/ha/core/cluster-log.ts';
import {
  MIGRATING,
  type SourceFacts,
  whyNotFinal,
  whyStillChanging,
} from '../../../src/ha/core/migration.ts';
import { isMigrating } from '../../../src/ha/core/site.ts';
import { nameOf, Violation } from '../model/checks.ts';
import type { Tx } from '../model/mysql.ts';
import { Node } from '../model/node.ts';
import { type Rules, SOUND } from '../model/rules.ts';
import { type Shape, World } from '../model/world.ts';

export interface MigrationRules extends Rules {
  readonly whyNotFinal: typeof whyNotFinal;
  readonly whyStillChanging: typeof whyStillChanging;
  readonly aCutOverAwaitsAMajority: boolean;
}

export const SOUND_MIGRATION: MigrationRules = {
  ...SOUND,
  whyNotFinal,
  whyStillChanging,
  aCutOverAwaitsAMajority: true,
};

export class MigrationWorld extends World {
  declare readonly rules: MigrationRules;
  readonly source = new Node('source', this.newUuid());
  readonly #heartbeats = new Set<Tx>();
  isReachable = true;
  isReadOnly = false;
  /** From then on the user leaves the source read-only, as the guide demands. */
  isProposed = false;
  /** The number of copies started. A row comparison is valid for only one of them. */
  copies = 0;
  readonly #copyOfEpoch = new Map<number, number>();
  #verifiedCopy: number | null = null;
  readonly #comparedCopy = new WeakMap<ClusterEntry, number>();
  /** What a lead read from the source when it began a cutover. */
  readonly #begun = new WeakMap<object, SourceFacts>();

  constructor(shape: Shape) {
    super(shape);
    const voters = this.nodes.map(({ name }) => name);
    this.append({ kind: 'found', clusterId: 'model', voters, site: MIGRATING });
    for (const node of this.nodes) node.mysql.hasData = false;
    this.source.mysql.start();
    this.sourceWrites();
  }

  protected override begin(): void {}

  sourceWrites(): void {
    if (!this.isReadOnly) this.#commit();
  }

  /** As on a managed service, where read_only does not stop an administrator. */
  administratorWrites(): void {
    if (!this.isProposed) this.#commit();
  }

  /** A provider writes it despite read_only. It may be left behind. */
  sourceBeats(): void {
    this.#heartbeats.add(this.#commit());
  }

  #commit(): Tx {
    const { mysql } = this.source;
    const tx = { id: 0, uuid: mysql.uuid, number: mysql.nextNumber(), epoch: 0, client: true };
    mysql.binlog.push(tx);
    mysql.committed.add(tx);
    this.say(() => `the source commits ${nameOf(tx)}`);
    return tx;
  }

  #writes(): Tx[] {
    return [...this.source.mysql.committed].filter((tx) => !this.#heartbeats.has(tx));
  }

  sourceFailsOver(): void {
    this.source.mysql.uuid = this.newUuid();
  }

  #facts(): SourceFacts {
    const { uuid, executed, purged } = this.source.mysql;
    return {
      uuid,
      startedAt: 0,
      executed,
      purged,
      owned: collectGtids([]),
      readOnly: this.isReadOnly,
      superReadOnly: this.isReadOnly,
      replicates: false,
      isDurable: true,
      filtersBinlog: false,
      logsStatements: false,
      binlogEnd: { file: '', offset: 0 },
    };
  }

  #leads(node: Node): boolean {
    const { state, memory, mysql } = node;
    const isLead = isMigrating(state) && currentPrimaryTerm(state)?.primary === node.name;
    const isOpen = state.phase === 'open' && node.holdsNow(memory.prepared) === state.epoch;
    const isAble = node.running && !mysql.frozen && memory.refused !== state.epoch;
    return isLead && isOpen && isAble && this.isReachable;
  }

  /** Models the agent's row comparison. */
  verify(node: Node): void {
    if (!this.#leads(node) || node.state.site!.verified !== undefined) return;
    const result = { request: '', equal: true, at: '', tables: 1, rows: 1, differences: [] };
    const verified = { result, sourceStartedAt: 0 };
    const entry = { kind: 'site', site: { kind: 'verified', epoch: node.state.epoch, verified } };
    this.#comparedCopy.set(entry, this.#copyOfEpoch.get(node.state.epoch)!);
    this.propose(node, entry);
  }

  /** Models the agent's cutover in two steps. Here only the log checks the verification. */
  cutOver(node: Node): void {
    if (!this.#leads(node) || node.job !== null) return;
    const { mysql, memory, state } = node;
    const before = this.#begun.get(memory.prepared!);
    if (before === undefined) {
      const facts = this.#facts();
      if (this.rules.whyStillChanging(facts, false) === null && this.#majorityHolds(facts.executed))
        this.#begun.set(memory.prepared!, facts);
      return;
    }
    const held = unionGtids(mysql.executed, mysql.retrieved);
    if (!this.#majorityHolds(held)) return;
    this.#begun.delete(memory.prepared!);
    const heartbeats = collectGtids(this.#heartbeats);
    const check = { before, after: this.#facts(), held, heartbeats, acceptReadOnly: false };
    if (this.rules.whyNotFinal(check) !== null) return;
    mysql.receiver = null;
    memory.refused = state.epoch;
    this.isProposed = true;
    this.propose(node, {
      kind: 'revoke',
      epoch: state.epoch + 1,
      cause: 'cutover',
      planned: { from: node.name, to: node.name },
      noticedAtMs: 0,
      atMs: this.now,
      site: { kind: 'cut-over', gtids: formatGtidSet(held), accountStatements: [] },
    });
  }

  hasBegun({ memory }: Node): boolean {
    return this.#begun.has(memory.prepared!);
  }

  #majorityHolds(executed: GtidSet): boolean {
    if (!this.rules.aCutOverAwaitsAMajority) return true;
    const holders = this.nodes.filter(
      ({ mysql }) => mysql.up && containsGtids(mysql.executed, executed),
    );
    return holders.length >= quorumOf(this.nodes.length);
  }

  override donorOf(node: Node, primary: string): Node | null {
    if (primary !== node.name) return super.donorOf(node, primary);
    const isCurrent = node.state.epoch === this.truth.epoch && isMigrating(this.truth);
    if (isCurrent && this.truth.site!.verified !== undefined)
      throw new Violation(`${node.name} copies the source, and the old verification still counts`);
    return this.isReachable ? this.source : null;
  }

  override deliver(node: Node): boolean {
    const { mysql } = node;
    if (mysql.receiver?.writer === undefined) return super.deliver(node);
    const tx = this.source.mysql.binlog.find((it) => !mysql.holds(it));
    if (tx === undefined || !this.isReachable || !mysql.up || mysql.frozen) return false;
    mysql.relay.push(tx);
    this.say(() => `${node.name} receives ${nameOf(tx)} from the source`);
    return true;
  }

  /** M3: what came from the source is never applied after a promise or a restart. */
  dropSourceRelayLogs(): void {
    for (const { mysql, name } of this.nodes)
      if (mysql.source === name && mysql.up && mysql.receiver === null) {
        mysql.resetReplica();
        mysql.source = null;
      }
  }

  override write(node: Node, epoch: number, client: boolean, stopsAppliers = false): Tx {
    if (isMigrating(this.truth)) throw new Violation(`${node.name} writes before the cutover`);
    return super.write(node, epoch, client, stopsAppliers);
  }

  override append(entry: ClusterEntry): void {
    const before = this.truth;
    super.append(entry);
    if (this.truth === before || !isMigrating(before)) return;
    if (entry.kind === 'elect') this.#elected(before.site!.isSeeded, entry);
    if (entry.kind === 'site') this.#verifiedCopy = this.#comparedCopy.get(entry)!;
    if (isMigrating(this.truth)) return;
    if (this.#verifiedCopy !== this.copies)
      throw new Violation('cuts over to a copy that was not verified');
    if (!this.isReadOnly) throw new Violation('cuts over while the source accepts writes');
    for (const tx of this.#writes()) this.acknowledged.add(tx);
    this.#checkRedundant();
  }

  #elected(wasSeeded: boolean, { base, epoch }: { base: string; epoch: number }): void {
    if (base === '') {
      if (wasSeeded && this.destroyed === 0)
        throw new Violation('copies the source again, although a voter has the copy');
      this.copies += 1;
    }
    this.#copyOfEpoch.set(epoch, this.copies);
  }

  /** I1: from the cutover on, the source's writes are this cluster's acknowledged writes. */
  #checkRedundant(): void {
    const all = collectGtids(this.#writes());
    const holders = this.nodes.filter(({ mysql }) => containsGtids(mysql.executed, all));
    if (holders.length + this.destroyed < quorumOf(this.nodes.length))
      throw new Violation(`only ${holders.length} voter(s) have the writes of the source`);
  }
}
