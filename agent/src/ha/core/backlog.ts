/** Estimates how long a replica needs to apply its relay log, from samples of two counters. */
import type { Backlog } from '@radondb/api/agent-protocol';

export interface BacklogSample {
  /** Monotonic milliseconds. */
  readonly atMs: number;
  /** The number of transactions in `gtid_executed`. */
  readonly applied: number;
  /** The number of transactions that were received and are not in `gtid_executed`. */
  readonly waiting: number;
  /** The expected times to apply the long transactions among them, in the order of the log. */
  readonly longMs?: readonly number[];
  /** The applier was executing a DDL statement. */
  readonly isInDdl?: boolean;
}

export interface BacklogHistory {
  /** Oldest first, never empty. */
  readonly samples: readonly BacklogSample[];
  /** When the replica was last seen to be less than one sample behind. */
  readonly keptUpAtMs: number;
  /** When it was last seen to commit a transaction, or to have none waiting. */
  readonly progressedAtMs: number;
  /** Transactions per second at that time. */
  readonly sustainedRate: number;
  /** The rate that is expected for the short transactions behind a long one. */
  readonly queueRate: number;
}

/** Flow control needs recent rates, and the estimate needs a steady one. */
const RECENT_MS = 900;
const SUSTAINED_MS = 3_000;
/**
 * The apply rate of a replica that keeps up is only the rate of the writes, far below its capacity.
 * The estimate is therefore limited to a multiple of the time for which it has been behind.
 */
const MAX_GROWTH = 3;
/** Transactions per second, for those that queue behind a long one while nothing commits. */
const ASSUMED_RATE = 1_000;
/** If DDL takes less of the applier's time than this, the other writes cause the backlog. */
const DDL_SHARE = 0.25;

/** Adds a sample. Pass null as the history after a restart of mysqld. */
export function withSample(history: BacklogHistory | null, sample: BacklogSample): BacklogHistory {
  const { atMs, applied, waiting } = sample;
  const last = history?.samples.at(-1);
  if (history === null || last === undefined || applied < last.applied) {
    const rates = { sustainedRate: 0, queueRate: ASSUMED_RATE };
    return { samples: [sample], keptUpAtMs: atMs, progressedAtMs: atMs, ...rates };
  }
  const samples = windowOf([...history.samples, sample], SUSTAINED_MS);
  const keptUp = waiting === 0 || applied >= last.applied + last.waiting;
  const progressed = keptUp || applied > last.applied;
  if (!progressed) return { ...history, samples };
  const keptUpAtMs = keptUp ? last.atMs : history.keptUpAtMs;
  const sustainedRate = rateOf(samples, appliedIn);
  // Only the rate of a replica that is behind is its capacity, and a long transaction distorts it.
  const isBehind = !keptUp && atMs - keptUpAtMs > SUSTAINED_MS / 2;
  const capacity = hasFinishedLong(samples) ? history.queueRate : sustainedRate;
  const queueRate = isBehind ? capacity : Math.max(sustainedRate, ASSUMED_RATE);
  return { samples, keptUpAtMs, progressedAtMs: atMs, sustainedRate, queueRate };
}

function hasFinishedLong(samples: readonly BacklogSample[]): boolean {
  const counts = samples.map(({ longMs = [] }) => longMs.length);
  return counts.some((count, index) => count < (counts[index - 1] ?? 0));
}

export function backlogOf(history: BacklogHistory): Backlog {
  const { samples, keptUpAtMs, progressedAtMs, sustainedRate, queueRate } = history;
  const { atMs, waiting, longMs = [] } = samples.at(-1) ?? { atMs: 0, waiting: 0 };
  const recent = windowOf(samples, RECENT_MS);
  const stalledMs = atMs - progressedAtMs;
  const applyMs = sustainedRate > 0 ? (1_000 * waiting) / sustainedRate : 0;
  const longOnesMs = longMs.length > 0 ? remainingOf(longMs, stalledMs) : 0;
  const drainMs = Math.round(longOnesMs + (1_000 * waiting) / queueRate);
  const isDistorted = longMs.length > 0 || (waiting > 0 && hasFinishedLong(samples));
  return {
    transactions: waiting,
    // A transaction of unknown size is expected to take as long again as it has taken so far.
    catchUpMs: Math.round(Math.min(stalledMs + applyMs, MAX_GROWTH * (atMs - keptUpAtMs))),
    ...(isDistorted && { drainMs }),
    stalledMs: Math.round(stalledMs),
    ...(replaysDdl(samples) && { replaysDdl: true }),
    applyRate: tenths(rateOf(recent, appliedIn)),
    receiveRate: tenths(rateOf(recent, (it) => it.applied + it.waiting)),
  };
}

function replaysDdl(samples: readonly BacklogSample[]): boolean {
  const behind = samples.filter(({ waiting }) => waiting > 0);
  return behind.filter(({ isInDdl }) => isInDdl).length > DDL_SHARE * behind.length;
}

/** The first has run for `stalledMs`. Once overdue, it is expected to need its overrun again. */
function remainingOf([first = 0, ...later]: readonly number[], stalledMs: number): number {
  return later.reduce((sum, ms) => sum + ms, Math.max(Math.abs(first - stalledMs), first / 4));
}

const appliedIn = (sample: BacklogSample): number => sample.applied;
const tenths = (value: number): number => Math.round(value * 10) / 10;

/** The fewest recent samples that span `spanMs`, or all of them. */
function windowOf(samples: readonly BacklogSample[], spanMs: number): readonly BacklogSample[] {
  const endMs = samples.at(-1)?.atMs ?? 0;
  const first = samples.findLastIndex(({ atMs }) => endMs - atMs >= spanMs);
  return samples.slice(Math.max(0, first));
}

function rateOf(samples: readonly BacklogSample[], count: (of: BacklogSample) => number): number {
  const [first, last] = [samples[0], samples.at(-1)];
  if (first === undefined || last === undefined || last.atMs <= first.atMs) return 0;
  // The received count falls when a relay log is discarded.
  return Math.max(0, (1_000 * (count(last) - count(first))) / (last.atMs - first.atMs));
}
