/** One seeded run in virtual time: bootstrap, a period of faults, and then recovery. */
import { InvariantViolation } from '@radondb/raft/testing';
import { quorumOf, wantedVoters } from '../../../src/ha/core/cluster-log.ts';
import { nextMemberStep } from '../../../src/ha/core/member-step.ts';
import { checkOpened, Violation } from '../model/checks.ts';
import type { Node } from '../model/node.ts';
import { type Rules, SOUND } from '../model/rules.ts';
import { clientWrites } from '../model/run.ts';
import { act } from '../model/steps.ts';
import { beginUpgrade, changesImage, restartsForSeries } from '../model/upgrade.ts';
import { proceedsWithChange } from '../model/voters.ts';
import { changesInAmbush } from './ambush.ts';
import { type Backlog, drawBacklog, isInStatement, watchRestarts, whyTooSlow } from './backlog.ts';
import { FAULTS, type Fault, type FaultName } from './faults.ts';
import { type GrayFault, OBSERVE_MS, observes, RESUMES_WITHIN_MS, STALL_MS } from './gray.ts';
import { leads, reports } from './leader.ts';
import { reconcileMembership } from './membership.ts';
import { type PlantedBug, ProtocolWorld } from './world.ts';

export interface ProtocolOptions {
  readonly seed: number;
  readonly voters?: number;
  readonly spares?: number;
  readonly chaosMs?: number;
  readonly rules?: Partial<Rules>;
  /** Overrides the default weights. */
  readonly faults?: Partial<Record<FaultName, number>>;
  readonly bug?: PlantedBug;
  /** How long the cluster may take to recover after the faults end. */
  readonly recoveryMs?: number;
  /** The number of voters to scale to, under the worst-case faults of ambush.ts. */
  readonly ambushedTo?: number;
  /** Members are restarted with a newer or an older MySQL series. */
  readonly upgrades?: boolean;
  /** A fault of gray.ts comes first. Another is under way when the other faults begin. */
  readonly gray?: boolean;
  /** The crash of backlog.ts comes first. Another is under way when the other faults begin. */
  readonly backlog?: boolean;
  readonly traced?: boolean;
}

export interface ProtocolOutcome {
  readonly violation: string | null;
  readonly trace: readonly string[];
  readonly faults: number;
  readonly events: number;
  readonly acknowledged: number;
  readonly opened: number;
  readonly rewound: number;
  readonly cloned: number;
  readonly versions: number;
  /** Virtual milliseconds from the end of the faults until the cluster was healthy. */
  readonly healedAfterMs: number;
}

/** The cluster is unavailable, but has lost no data. */
class NoService extends Violation {}

const WEIGHT_FACTORS = [0.2, 1, 1, 1, 1, 3];
/** In virtual time. */
const RECOVERY_MS = 120_000;

export function runProtocol(options: ProtocolOptions): ProtocolOutcome {
  const run = new Run(options);
  return run.outcome();
}

class Run {
  readonly #options: ProtocolOptions;
  readonly #world: ProtocolWorld;
  readonly #faults: readonly (readonly [FaultName, Fault['happen'], number])[];
  readonly #electedFails: number;
  #chaos = false;
  #count = 0;
  #events = 0;

  constructor(options: ProtocolOptions) {
    this.#options = options;
    this.#world = new ProtocolWorld({
      seed: options.seed,
      voters: options.voters ?? 3,
      readers: 0,
      spares: options.spares ?? 0,
      rules: { ...SOUND, ...options.rules },
      traced: options.traced ?? false,
      ...(options.bug === undefined ? {} : { bug: options.bug }),
    });
    const { random } = this.#world;
    const ordinary = random.chance(0.4);
    this.#electedFails = random.pick([0.05, 0.1, 0.2]);
    this.#faults = (Object.keys(FAULTS) as FaultName[]).map((name) => {
      const weight = options.faults?.[name] ?? FAULTS[name].weight;
      // This fault draws no weight factor, so that pinned seeds keep their schedules.
      const isFixed = ordinary || name === 'FLUSH on a replica';
      return [name, FAULTS[name].happen, isFixed ? weight : weight * random.pick(WEIGHT_FACTORS)];
    });
  }

  outcome(): ProtocolOutcome {
    const world = this.#world;
    let violation: string | null = null;
    let healedAfterMs = 0;
    try {
      if (this.#options.upgrades === true) {
        beginUpgrade(world);
        this.#upgradeLater();
      }
      for (const node of world.nodes) {
        world.startAgent(node);
        this.#live(node);
      }
      if (world.random.chance(0.8)) this.#awaitRecovery();
      if (this.#options.gray) this.#injectGrayFaults();
      if (this.#options.backlog) this.#injectBacklogs();
      this.#injectFaults();
      const from = world.now;
      this.#calm();
      healedAfterMs = world.now - from;
    } catch (error) {
      if (!(error instanceof Violation || error instanceof InvariantViolation)) throw error;
      violation = error.message;
      world.say(() => `VIOLATION ${violation}`);
    }
    return {
      violation,
      trace: world.trace,
      faults: this.#count,
      events: this.#events,
      acknowledged: world.acknowledged.size,
      opened: world.truth.failovers.filter((f) => f.openedAtMs !== null).length,
      rewound: world.rewound,
      cloned: world.nodes.filter((n) => n.record.clonedSince).length,
      versions: world.truth.config.version,
      healedAfterMs,
    };
  }

  #injectGrayFaults(): void {
    const world = this.#world;
    const { kind, node } = this.#beginGrayFault();
    const { epoch } = world.truth;
    const others = world.nodes.filter((it) => it !== node);
    const lost = others.slice(0, world.random.below(others.length / 2 + 1));
    for (const voter of lost) world.losePower(voter);
    const canMove = others.length - lost.length >= quorumOf(world.nodes.length);
    const hasMoved = (): boolean => [...world.acknowledged].some((tx) => tx.epoch > epoch);
    this.#writeFor(canMove ? RESUMES_WITHIN_MS[kind] : STALL_MS, hasMoved);
    if (canMove && !(hasMoved() && world.truth.lineage.at(-1)?.primary !== node.name))
      throw new NoService(`no service: ${kind}, and no other member commits: ${world.obstacle}`);
    if (!canMove && world.truth.epoch !== epoch)
      throw new NoService(`no service: ${kind}, and the primary was killed without a replacement`);
    this.#calm();
    this.#beginGrayFault();
    this.#writeFor(9_000 + world.random.below(2_000), () => false);
  }

  #beginGrayFault(): GrayFault {
    const world = this.#world;
    this.#awaitRecovery();
    this.#writeFor(3_000, () => false);
    const node = world.node(world.truth.lineage.at(-1)?.primary ?? '');
    const kind = world.random.pick(Object.keys(RESUMES_WITHIN_MS) as GrayFault['kind'][]);
    world.say(() => `${node.name}: ${kind}`);
    if (kind === 'mysqld hangs') world.freeze(node, 'mysqld', STALL_MS);
    world.gray = { kind, node, generation: node.mysql.generation };
    return world.gray;
  }

  #injectBacklogs(): void {
    const world = this.#world;
    const backlog = this.#crashBehindBacklog();
    const observe = watchRestarts(world, backlog);
    this.#until(world.now + RECOVERY_MS, () => {
      observe();
      return world.truth.epoch > backlog.epoch && world.truth.phase === 'open';
    });
    const why = whyTooSlow(world, backlog);
    if (why !== null) throw new NoService(`no service: ${why}`);
    this.#calm();
    this.#crashBehindBacklog();
    this.#until(world.now + world.random.below(4_000), () => false);
  }

  #crashBehindBacklog(): Backlog {
    const world = this.#world;
    this.#awaitRecovery();
    this.#until(world.now + 2_000, () => false);
    const primary = world.node(world.truth.lineage.at(-1)?.primary ?? '');
    const backlog = drawBacklog(world, primary);
    world.backlog = backlog;
    world.say(
      () =>
        `${primary.name} crashes: ${JSON.stringify([backlog.startMs, backlog.lateMs, ...backlog.replicas.values()])}`,
    );
    world.write(primary, world.truth.epoch, true);
    this.#until(world.now + 500, () => false);
    // Half of the crashes leave a transaction that no replica has.
    if (world.random.chance(0.5)) world.write(primary, world.truth.epoch, true);
    primary.mysql.kill();
    world.touched = true;
    return backlog;
  }

  #writeFor(ms: number, stop: () => boolean): void {
    const world = this.#world;
    for (const end = world.now + ms; world.now < end && !stop();) {
      world.touched = true;
      clientWrites(world);
      this.#until(world.now + 1_000, () => false);
    }
  }

  #injectFaults(): void {
    const world = this.#world;
    this.#chaos = true;
    world.onPhase = () => {
      // Inject extra faults just after a phase change.
      const fate = world.random.next();
      if (world.truth.phase === 'revoked' && world.random.chance(this.#electedFails / 2))
        world.later(world.random.below(40), () => this.#fault('leadership moves'));
      if (fate < 0.04) world.later(world.random.below(60), () => this.#fault());
      else if (fate < this.#electedFails && world.truth.phase === 'elected')
        world.later(world.random.below(40), () => this.#fault('elected fails'));
    };
    world.onVoters = () => {
      if (world.random.chance(this.#electedFails))
        world.later(world.random.below(40), () => this.#fault('primary dies'));
    };
    const { ambushedTo } = this.#options;
    if (ambushedTo !== undefined) changesInAmbush(world, ambushedTo);
    this.#faultLater();
    this.#writeLater();
    this.#until(world.now + (this.#options.chaosMs ?? 8_000), () => false);
    this.#chaos = false;
    world.onPhase = () => undefined;
    world.onVoters = () => undefined;
    world.onChange = () => undefined;
  }

  #faultLater(): void {
    const { random } = this.#world;
    const ms = random.chance(0.25) ? random.below(60) : 30 + random.below(350);
    this.#world.later(ms, () => {
      if (!this.#chaos) return;
      this.#faultLater();
      this.#fault();
    });
  }

  #fault(one?: FaultName): void {
    if (!this.#chaos) return;
    const world = this.#world;
    if (one !== undefined) {
      this.#happens(one, FAULTS[one].happen);
      return;
    }
    const total = this.#faults.reduce((sum, [, , weight]) => sum + weight, 0);
    let left = world.random.next() * total;
    for (const [name, happen, weight] of this.#faults) {
      left -= weight;
      if (left >= 0) continue;
      this.#happens(name, happen);
      return;
    }
  }

  #happens(name: FaultName, happen: Fault['happen']): void {
    const world = this.#world;
    world.say(() => `fault ${this.#count + 1}: ${name}`);
    world.touched = true;
    if (happen(world, world.random.pick(world.nodes))) this.#count += 1;
  }

  #upgradeLater(): void {
    const world = this.#world;
    world.later(200 + world.random.below(1_000), () => {
      this.#upgradeLater();
      if (this.#chaos) changesImage(world);
      restartsForSeries(world);
    });
  }

  #writeLater(): void {
    const world = this.#world;
    world.later(20 + world.random.below(150), () => {
      if (!this.#chaos) return;
      this.#writeLater();
      world.touched = true;
      clientWrites(world);
    });
  }

  /** Schedules a member's periodic tasks, which continue across restarts of its agent. */
  #live(node: Node): void {
    const world = this.#world;
    const { random } = world;
    const every = (ms: () => number, what: () => void): void => {
      const again = (): void =>
        world.later(ms(), () => {
          what();
          again();
        });
      again();
    };
    const pace = random.chance(0.8) ? 12 : 80;
    every(
      () => 1 + random.below(this.#chaos ? pace : 12),
      () => this.#acts(node),
    );
    every(
      () => 1 + random.below(8),
      () => this.#replicates(node),
    );
    every(
      () => 30 + random.below(20),
      () => leads(world, node),
    );
    every(
      () => 100,
      () => {
        if (node.running) world.ask(node);
      },
    );
    every(
      () => 400,
      () => reports(world, node, true),
    );
    if (this.#options.gray)
      every(
        () => OBSERVE_MS,
        () => observes(world, node),
      );
    if ((this.#options.spares ?? 0) > 0)
      every(
        () => 250,
        () => reconcileMembership(world, node),
      );
  }

  #acts(node: Node): void {
    const world = this.#world;
    if (!node.running) return;
    for (let i = world.random.below(3); i >= 0; i -= 1) {
      if (act(world, node)) world.touched = true;
    }
    if (node.change !== null) {
      world.touched = true;
      proceedsWithChange(world, node);
    }
    reports(world, node, false);
  }

  #replicates(node: Node): void {
    const world = this.#world;
    const { mysql } = node;
    if (!mysql.up || mysql.frozen) return;
    if (mysql.receiver !== null)
      for (let i = world.random.below(3); i >= 0; i -= 1)
        if (world.deliver(node)) world.touched = true;
    const applies = mysql.applying && !isInStatement(world, node);
    if (applies && (!world.slowAppliers.has(node) || world.random.chance(0.02)))
      if (mysql.applyOne()) world.touched = true;
    if (world.random.chance(0.02))
      mysql.synced = Math.max(mysql.synced, world.random.below(mysql.relay.length + 1));
  }

  #until(time: number, stop: () => boolean): void {
    const world = this.#world;
    while (world.now < time && world.step()) {
      this.#events += 1;
      if (this.#events % 64 === 0 && stop()) return;
    }
  }

  #awaitRecovery(): void {
    const world = this.#world;
    const recoveryMs = this.#options.recoveryMs ?? RECOVERY_MS;
    this.#until(world.now + recoveryMs, () => isHealthy(world));
    if (!isHealthy(world))
      throw new NoService(
        `no service after ${recoveryMs} ms without faults: ${describe(world)}; the leader: ${world.obstacle}`,
      );
  }

  #calm(): void {
    const world = this.#world;
    world.say(() => 'faults end');
    world.raft_.heal();
    world.raft_.weather = { loss: 0, duplication: 0, maxDelayMs: 3 };
    world.raft_.maxDiskDelayMs = 3;
    world.slowAppliers.clear();
    const stalled = world.gray?.node;
    world.gray = null;
    world.backlog = null;
    if (stalled) world.commit(stalled);
    for (const node of world.nodes) {
      world.raft_.slow(world.idOf(node), { applyMs: 0 });
      world.startAgent(node);
    }
    try {
      this.#awaitRecovery();
    } catch (error) {
      // After data was destroyed, a lasting outage is allowed. Other violations are not.
      if (world.destroyed > 0 && error instanceof NoService) return;
      throw error;
    }
    const primary = world.node(world.truth.lineage.at(-1)?.primary ?? '');
    const last = world.write(primary, world.truth.epoch, true);
    this.#until(world.now + 10_000, () => world.acknowledged.has(last));
    if (!world.acknowledged.has(last))
      throw new NoService('no service: a write after recovery is not acknowledged');
  }
}

function isHealthy(world: ProtocolWorld): boolean {
  const { truth } = world;
  const primary = world.nodes.find((n) => n.holdsNow(n.memory.serving) === truth.epoch);
  if (truth.phase !== 'open' || primary === undefined || primary.change !== null) return false;
  const { voters, version } = truth.config;
  if (primary.mysql.offline || primary.mysql.readOnly || primary.mysql.waiting) return false;
  if (primary.mysql.wait !== world.rules.waitFor(voters.length)) return false;
  const wanted = wantedVoters(truth);
  if (wanted.length !== voters.length || wanted.some((name) => !voters.includes(name)))
    return false;
  const well = voters.every((name) => {
    const n = world.node(name);
    const follows =
      n.holdsNow(n.memory.following) === truth.epoch &&
      n.job === null &&
      n.memory.copy === null &&
      n.mysql.receiver?.acknowledge === true &&
      n.mysql.receiver.generation === primary.mysql.generation &&
      n.mysql.committed.size === primary.mysql.committed.size;
    const isThere = n.running && !n.mysql.frozen && n.state.config.version === version;
    // The primary may be amnesiac from before its election. Its disk counts through its binlog.
    return isThere && (n === primary || (follows && n.record.amnesiaSinceEpoch === null));
  });
  if (well) checkOpened(world, primary);
  return well;
}

function describe(world: ProtocolWorld): string {
  const { truth } = world;
  const members = world.nodes.map((n) => {
    const step = n.job?.kind ?? JSON.stringify(nextMemberStep(n.view(world.now, SOUND, 1)));
    return `${n.name}(${world.raft_.isLeader(world.idOf(n)) ? 'leads, ' : ''}epoch ${n.state.epoch} ${n.state.phase}, caught up ${n.caughtUp}, amnesia ${n.record.amnesiaSinceEpoch}, reseed ${n.memory.reseed}, ${n.mysql.up ? 'up' : 'down'}, waits for ${n.mysql.wait}, ${n.mysql.committed.size} committed, change ${n.change?.stage}, ${step})`;
  });
  return `epoch ${truth.epoch} ${truth.phase}, voters ${truth.config.voters.join('')}, wanted ${wantedVoters(truth).join('')}: ${members.join(' ')}`;
}
