/** One seeded run of two sites: a period of faults and requests, then a fault-free period. */
import { lastOpened } from '../../../src/ha/core/cluster-log.ts';
import { isStandby, upstreamOf } from '../../../src/ha/core/site.ts';
import { isSameWriter, writerOf } from '../../../src/ha/core/site-status.ts';
import { Violation } from '../model/checks.ts';
import { Random } from '../model/random.ts';
import { describe, endFaults, eventsOf, fairRound, isHealthy, pickEvent } from '../model/run.ts';
import { type Between, type SiteRules, SiteWorld, SOUND_SITES, type Wanted } from './site-world.ts';

export interface SitesOptions {
  readonly seed: number;
  readonly voters?: number;
  readonly rules?: Partial<SiteRules>;
  /** Sites are promoted by force. */
  readonly forces?: boolean;
  /** A site is deleted and re-created, empty. */
  readonly recreates?: boolean;
  /** `spec.sites.waitForPeer` is set once both sites exist. */
  readonly waitForPeer?: boolean;
  /** Data directories may be lost. Such a run need not recover. */
  readonly destroys?: boolean;
  /** The active site archives its binlog, and the standby may apply that at any time. */
  readonly archives?: boolean;
  /** The sites exchange notices of forced promotions through a store. */
  readonly notices?: boolean;
  readonly traced?: boolean;
}

type Commit = Pick<Wanted, 'active' | 'term' | 'forceTerm' | 'discardTerm' | 'opened'>;

const NAMES = ['east', 'west'] as const;
const STEPS = 2_500;
const RECOVERY_ROUNDS = 900;

export function runSites(options: SitesOptions) {
  const pair = new Pair(options);
  let violation: string | null = null;
  try {
    pair.run();
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    violation = error.message;
  }
  return { violation, trace: pair.between.trace ?? [], changes: pair.between.changes };
}

class Pair {
  readonly between: Between;
  readonly #options: SitesOptions;
  readonly #random: Random;
  readonly #sites: SiteWorld[] = [];
  /** The latest commit in Git. Each member receives it at a time of its own. */
  #commit: Commit = { active: 'east', term: 1 };
  #created = 0;

  constructor(options: SitesOptions) {
    this.#options = options;
    this.#random = new Random(options.seed);
    const trace = options.traced ? [] : null;
    const promotions = options.notices ? [] : null;
    this.between = {
      isLinkUp: true,
      isDisturbed: false,
      tokens: [],
      promotions,
      changes: [],
      trace,
    };
  }

  run(): void {
    const random = this.#random;
    for (const index of [0, 1]) this.#create(index);
    this.#calm();
    // The faults of a single site are rarer here, or no switch would ever complete.
    const faultFactor = random.pick([0.05, 0.2, 0.6]);
    const events = eventsOf(this.#options).map(
      ([weight, happen]) => [weight < 1 ? weight * faultFactor : weight, happen] as const,
    );
    const total = events.reduce((sum, [weight]) => sum + weight, 0);
    for (let step = 0; step < STEPS; step += 1) {
      const site = random.pick(this.#sites);
      site.now += 1;
      site.other.now = site.now;
      if (random.chance(0.15)) this.#happen(site);
      else if (random.chance(0.01)) for (let i = 0; i < 3; i += 1) this.#round(site, step + i);
      else pickEvent(events, random.next() * total)(site);
      site.check();
    }
    this.#calm();
  }

  #wanted(index: number): Wanted {
    const waitForPeer = this.#options.waitForPeer === true && this.#sites.length === 2;
    return { ...this.#commit, waitForPeer, self: NAMES[index]!, peer: { name: NAMES[1 - index]! } };
  }

  #create(index: number): void {
    const { seed, voters = 3, rules } = this.#options;
    this.#created += 1;
    const shape = {
      seed: seed * 64 + this.#created,
      voters,
      readers: 0,
      rules: { ...SOUND_SITES, ...rules },
      traced: false,
      firstUuid: this.#created * 1_000,
    };
    const site = new SiteWorld(shape, this.between, this.#wanted(index));
    const other = this.#sites[1 - index];
    site.other = other ?? site;
    site.now = other?.now ?? 0;
    if (!site.found(`cluster-${this.#created}`)) return;
    if (this.#options.waitForPeer && other && lastOpened(other.truth) && !isStandby(site.truth))
      throw new Violation('an empty site is active although the other has data');
    this.#sites[index] = site;
    if (other !== undefined) other.other = site;
  }

  #happen(site: SiteWorld): void {
    const { between } = this;
    const { forces, recreates, archives, notices } = this.#options;
    const random = this.#random;
    const index = this.#sites.indexOf(site);
    const node = random.pick(site.nodes);
    const fate = random.next();
    if (archives) site.archive.upload(node);
    if (archives && random.chance(0.3)) site.applyArchive(node);
    if (fate < 0.35) site.poll(node);
    else if (fate < 0.75) site.decide(node);
    else if (fate < 0.92) site.wanted.set(node, this.#wanted(index));
    else if (fate < 0.96) between.isLinkUp = random.chance(notices ? 0.2 : 0.75);
    else if (fate < 0.975) this.#request(random.pick(NAMES), forces === true && random.chance(0.5));
    else if (fate < 0.985) this.#commit = { ...this.#commit, discardTerm: this.#commit.term };
    // Any token that was ever issued, so also a stale one.
    else if (fate < 0.997 && between.tokens.length > 0)
      this.#commit = { ...this.#commit, opened: random.pick(between.tokens) };
    else if (fate >= 0.997 && recreates) {
      between.isDisturbed = true;
      this.#create(index);
    }
  }

  #request(active: string, isForced: boolean): void {
    const term = this.#commit.term + 1;
    this.#commit = { active, term, ...(isForced && { forceTerm: term }) };
    this.between.isDisturbed ||= isForced;
    this.between.trace?.push(`commit ${JSON.stringify(this.#commit)}`);
  }

  #round(site: SiteWorld, round: number): void {
    for (const node of site.nodes) {
      site.poll(node);
      site.decide(node);
    }
    const isFair = site.nodes.every((node) => node.running && node.group === 0);
    // A fair round reads every acknowledgement, which a hung mysqld cannot do. A paused mysqld
    // needs the round in order to resume.
    const isStuck = site.acks.some(({ to }) => site.node(to).mysql.hangs);
    if (isFair && !isStuck) fairRound(site, round);
    site.other.now = site.now;
  }

  /** It must end with one active site, the wanted one, and a standby that has all of its data. */
  #calm(): void {
    this.between.isLinkUp = true;
    for (const site of this.#sites) endFaults(site);
    for (let round = 1; round <= RECOVERY_ROUNDS; round += 1) {
      for (const [index, site] of this.#sites.entries()) {
        for (const node of site.nodes) site.wanted.set(node, this.#wanted(index));
        this.#round(site, round);
      }
      if (this.#isHealthy()) return;
      if (round % 200 === 0 && this.between.isDisturbed && !this.#remedy()) return;
    }
    if (this.#sites.some((site) => site.destroyed > 0)) return;
    const states = this.#sites.map((it) => `${JSON.stringify(it.truth.site)} ${describe(it)}`);
    throw new Violation(`no pair of sites without faults: ${states.join('\n')}`);
  }

  /** What the conditions tell the user to do. False: neither site has any data left. */
  #remedy(): boolean {
    const active = this.#sites.filter((site) => !isStandby(site.truth));
    if (active.length > 1) throw new Violation('both sites stay active although they are linked');
    const chosen = active[0] ?? this.#sites.find((site) => site.truth.site!.isSeeded);
    if (chosen === undefined) return false;
    this.#request(chosen.truth.site!.self, active.length === 0);
    this.#commit = { ...this.#commit, discardTerm: this.#commit.term };
    return true;
  }

  #isHealthy(): boolean {
    const active = this.#sites.find(({ truth }) => truth.site!.self === this.#commit.active)!;
    const standby = active.other;
    if (active.truth.site!.term !== this.#commit.term || !isHealthy(active)) return false;
    if (!isSameWriter(upstreamOf(standby.truth), writerOf(active.truth))) return false;
    const all = active.lead!.mysql.committed;
    return standby.nodes.every(
      (node) =>
        node.holdsNow(node.memory.readable) === standby.truth.epoch &&
        node.record.amnesiaSinceEpoch === null &&
        node.mysql.committed.size === all.size &&
        all.isSubsetOf(node.mysql.committed),
    );
  }
}
