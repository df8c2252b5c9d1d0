import { type Random, seededRandom } from '../checker/random.ts';

/**
 * `both` is a member's agent and its mysqld; `twice` the primary and then the one elected in its place; `in-election` the primary and soon after, whatever
 * goes on by then, any other member. `lose-data`: the primary with all that its disk holds of the database. `sigterm-all`: every agent, as when a machine is
 * shut down; `sigterm-all-mysqlds`: what `killall mysqld` does.
 */
export const PROCESS_FAULTS = [
  'kill-mysqld',
  'kill-both',
  'kill-agent',
  'sigterm-agent',
  'sigterm-mysqld',
  'sigterm-all',
  'sigterm-all-mysqlds',
  'sigstop-mysqld',
  'sigstop-both',
  'sigstop-agent',
  'sigstop-all',
  'kill-replica-mysqld',
  'kill-replica-both',
  'kill-all',
  'switchover',
  'kill-twice',
  'kill-in-switchover',
  'kill-in-election',
  'kill-any-two',
  'lose-data',
] as const;

/**
 * What members send to each other is dropped without a word, for as long as processes are stopped in others; clients reach everybody all the while.
 * `mute` and `deaf`: the primary is not heard by the others, or hears nothing of them. `cut-link`: the primary and one replica.
 */
export const NETWORK_FAULTS = [
  'isolate-primary',
  'mute-primary',
  'deaf-primary',
  'isolate-replica',
  'cut-link',
  'isolate-all',
] as const;

/**
 * Links between members that are bad rather than cut, or cut for one purpose. `kill-with-tail`: what the primary's mysqld sends to the others is
 * dropped, so that nobody acknowledges its last commits; then it is killed, with its agent or alone. `kill-holders`: only as many replicas as a commit
 * waits for hear it; then it is killed together with one of these. `far-links`: whatever they send each other takes its time.
 */
export const LINK_FAULTS = [
  'kill-with-tail',
  'sigterm-with-tail',
  'kill-holders',
  'lose-packets',
  'slow-links',
  'far-links',
] as const;

/**
 * In the middle of a change of primary a process ends at a chosen one of its steps: just before something is on its disk, or just after it and before anybody
 * is told.
 */
export const CRASH_FAULTS = ['crash-in-failover', 'crash-in-switchover'] as const;

/**
 * What a machine does to its processes. The primary's disk stalls for 2 s, or for longer than a disk that recovers, or is slow, or fails, or has no room, or a replica's has none while the primary dies; the wall clock of a member, or of
 * all, is set by up to an hour; both processors are taken by others.
 */
export const MACHINE_FAULTS = [
  'stall-disk',
  'hang-disk',
  'slow-disk',
  'fail-disk',
  'step-clock',
  'step-clocks',
  'starve-cpu',
  'fill-disk',
  'fill-replica-disk',
] as const;

/** One step takes as long as on a large database. See inject-slow.ts. */
export const SLOW_FAULTS = [
  'slow-start',
  'slow-start-voter-away',
  'slow-stop',
  'slow-relay-sync',
  'slow-redo-sync',
  'slow-replay',
] as const;

/** A member is neither healthy nor dead. See inject-gray.ts. */
export const GRAY_FAULTS = [
  'cut-replication',
  'cut-all-replication',
  'stuck-binlog',
  'degraded-disk',
  'degraded-disks',
  'stall-all-disks',
  'stall-without-spare',
  'late-promise',
  'restart-during-clone',
  'stall-elected',
  'flapping-primary',
  'failing-disk',
] as const;

export const FAULT_KINDS = [
  ...PROCESS_FAULTS,
  ...NETWORK_FAULTS,
  ...LINK_FAULTS,
  ...CRASH_FAULTS,
  ...MACHINE_FAULTS,
  ...SLOW_FAULTS,
  ...GRAY_FAULTS,
] as const;

export type NetworkFault = (typeof NETWORK_FAULTS)[number];
export type MachineFault = (typeof MACHINE_FAULTS)[number];
export type SlowFault = (typeof SLOW_FAULTS)[number];
export type GrayFault = (typeof GRAY_FAULTS)[number];
export type FaultKind = (typeof FAULT_KINDS)[number];

export function isNetworkFault(kind: FaultKind): kind is NetworkFault {
  return NETWORK_FAULTS.some((it) => it === kind);
}

export function isMachineFault(kind: FaultKind): kind is MachineFault {
  return MACHINE_FAULTS.some((it) => it === kind);
}

export function isSlowFault(kind: FaultKind): kind is SlowFault {
  return SLOW_FAULTS.some((it) => it === kind);
}

export function isGrayFault(kind: FaultKind): kind is GrayFault {
  return GRAY_FAULTS.some((it) => it === kind);
}

/** Whether members must speak to each other in a network namespace of the run's own. */
export function needsOwnNetwork(kind: FaultKind): boolean {
  return isNetworkFault(kind) || isGrayFault(kind) || LINK_FAULTS.some((it) => it === kind);
}

/** All that chance decides about a fault; each kind uses a part of it. */
export interface PlannedFault {
  readonly index: number;
  readonly kind: FaultKind;
  /** Calm before it. */
  readonly waitMs: number;
  /** Which of two processes is hit, or woken, first. */
  readonly first: 'agent' | 'mysqld';
  /** How long processes stay stopped. */
  readonly stopMs: number;
  /** Between the waking of the first and the second. */
  readonly wakeGapMs: number;
  /** From the first write on the newly elected to the second fault. */
  readonly secondAfterMs: number;
  /** Whether the second fault takes the agent as well. */
  readonly secondIsBoth: boolean;
  /** From the switchover command to the kill, unless `atTrouble`: then at the first sign of the switchover. */
  readonly killAfterMs: number;
  readonly atTrouble: boolean;
  /** Chooses a replica, in [0, 1). */
  readonly replica: number;
  /** Chooses a second member, in [0, 1). */
  readonly companion: number;
  /** From the death of the primary to that of another member, which waits for nothing. */
  readonly inElectionMs: number;
  /** How bad it is, in [0, 1), where a kind has degrees. */
  readonly severity: number;
  /** How long a disk stands still that recovers soon enough, and one that does not. */
  readonly stallMs: number;
  readonly hangMs: number;
}

/** Whether something must stand between the members' processes and their machine. */
export function needsInterposer(kind: FaultKind): boolean {
  if (isSlowFault(kind) || isGrayFault(kind) || CRASH_FAULTS.some((it) => it === kind)) return true;
  return isMachineFault(kind) && kind !== 'starve-cpu';
}

export interface Pace {
  readonly waitMs: readonly [number, number];
  readonly stopMs: readonly [number, number];
  readonly wakeGapMs: readonly [number, number];
  readonly secondAfterMs: readonly [number, number];
  readonly killAfterMs: readonly [number, number];
  readonly stallMs: number;
  readonly hangMs: number;
}

export const PACE: Pace = Object.freeze({
  waitMs: [500, 3_000],
  stopMs: [2_000, 8_000],
  wakeGapMs: [0, 300],
  secondAfterMs: [0, 700],
  killAfterMs: [200, 1_200],
  // A failover would be the longer outage.
  stallMs: 2_000,
  // An agent waits 5 s for a small write, and then the primary must change before the disk is back.
  hangMs: 12_000,
} as const);

/** From the notice to the opening a failover takes about as long. */
const LONGEST_ELECTION_MS = 400;

/** The same seed, kinds and pace give the same faults. Every kind comes up before one comes again. */
export function planFaults(options: {
  readonly seed: number;
  readonly count: number;
  readonly kinds: readonly FaultKind[];
  readonly pace: Pace;
}): readonly PlannedFault[] {
  const random = seededRandom(options.seed).fork('faults');
  const severities = seededRandom(options.seed).fork('severities');
  const seconds = seededRandom(options.seed).fork('seconds');
  let round: FaultKind[] = [];
  return Array.from({ length: options.count }, (_, index) => {
    if (round.length === 0) round = random.shuffle(options.kinds);
    const kind = round.pop()!;
    const { stallMs, hangMs } = options.pace;
    const drawn = draw(random, options.pace);
    const second = {
      companion: seconds.next(),
      inElectionMs: seconds.integer(0, LONGEST_ELECTION_MS),
    };
    return { index, kind, ...drawn, ...second, severity: severities.next(), stallMs, hangMs };
  });
}

/** Draws everything for each kind, so that another choice of kinds changes the fewest numbers. */
function draw(
  random: Random,
  pace: Pace,
): Omit<
  PlannedFault,
  'index' | 'kind' | 'severity' | 'companion' | 'inElectionMs' | 'stallMs' | 'hangMs'
> {
  return {
    waitMs: random.integer(...pace.waitMs),
    first: random.pick(['agent', 'mysqld'] as const),
    stopMs: random.integer(...pace.stopMs),
    wakeGapMs: random.integer(...pace.wakeGapMs),
    secondAfterMs: random.integer(...pace.secondAfterMs),
    secondIsBoth: random.next() < 0.5,
    killAfterMs: random.integer(...pace.killAfterMs),
    atTrouble: random.next() < 0.5,
    replica: random.next(),
  };
}
