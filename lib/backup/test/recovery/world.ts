/** One cluster with its stores and clocks, and the record of every state that it has had. */
import type { RetentionPolicy, Timeline } from '@radondb/api/backup';
import { EMPTY_GTIDS, type GtidSet, singleGtid, unionGtids } from '@radondb/api/gtid';
import { codeOf } from '@radondb/runtime';
import { Random } from '../../../../agent/test/core/model/random.ts';
import type { IndexLimits } from '../../src/archiver/archive-index.ts';
import type { Job } from '../../src/job/job.ts';
import { Primary } from './primary.ts';
import { ModelStore } from './store.ts';

export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
const CLOCKS = ['primary', 'job', 'controller', 'store'] as const;

type Clock = (typeof CLOCKS)[number];

/** It also names the state after it. Unlike its GTID, its ID is never used again. */
export interface Transaction {
  readonly id: number;
  readonly previous: Transaction | undefined;
  readonly gtid: { readonly uuid: string; readonly tag: string; readonly number: number };
  readonly own: GtidSet;
  readonly executed: GtidSet;
  readonly trueMs: number;
  /** By the primary's clock. */
  readonly commitUs: number;
}

export interface Window {
  readonly fromMs: number;
  readonly toMs: number;
}

export class World {
  readonly random: Random;
  readonly trace: string[] = [];
  readonly transactions: Transaction[] = [];
  /** The transactions that lead to the current state of each timeline. */
  readonly histories = new Map<string, Transaction[]>([['c0', []]]);
  readonly stores = ['A', 'B'].map((name) => new ModelStore(name, () => this.timeOf('store')));
  readonly second = new ModelStore('second', () => this.nowMs);
  /** At most one clock is ever wrong. */
  readonly wrongClock: Clock | undefined;
  readonly limits: IndexLimits | undefined;
  readonly policy: RetentionPolicy;
  readonly copyWindowMs: number;
  nowMs = Date.UTC(2026, 0, 1);
  skewMs = 0;
  /** The clocks that have been wrong so far. */
  readonly skewed = new Set<Clock>();
  /** Whose clock `Date.now` reads. */
  actor: Clock | undefined;
  store: ModelStore = this.stores[0];
  timeline: Timeline = { namespace: 'shop', name: 'demo', clusterId: 'c0' };
  replaces: string | undefined;
  primary: Primary;
  /** What a snapshot of the volumes has. */
  volumes: { readonly length: number; readonly epoch: number } | undefined;
  /** The timelines that have gone back to such a snapshot. */
  readonly rolledBack = new Set<string>();
  /** What the copy has last reported as recoverable. */
  copied: { readonly timeline: string; readonly window: Window } | undefined;
  /** Of the members that have been primary. All change when the whole cluster starts. */
  uuids: string[] = [];
  checkedPoints = 0;
  #serial = 0;

  constructor(seed: number) {
    const random = new Random(seed);
    this.random = random;
    this.wrongClock = random.chance(0.5) ? random.pick([...CLOCKS, 'job', 'primary']) : undefined;
    // These make an archive of a few segments use the index.
    this.limits = random.chance(0.25) ? { fewestKeys: 3, chapterKeys: 5 } : undefined;
    const period = (): number => random.pick([2, 12, 48]) * HOUR_MS;
    this.policy = {
      schedules: [{ name: 'nightly', last: random.pick([1, 2]), forMs: period() }],
      ...(random.chance(0.6) && { windowMs: period() }),
      keepers: { pinned: [], 'schedule-nightly': [] },
    };
    this.copyWindowMs = period();
    this.note(JSON.stringify([this.policy, this.copyWindowMs, this.wrongClock, this.limits]));
  }

  get history(): Transaction[] {
    return this.histories.get(this.timeline.clusterId);
  }

  get executed(): GtidSet {
    return this.history.at(-1)?.executed ?? EMPTY_GTIDS;
  }

  timeOf(clock: Clock | undefined): number {
    return this.nowMs + (clock === this.wrongClock ? this.skewMs : 0);
  }

  /** Eight digits that are never returned again. */
  unique(): string {
    this.#serial += 1;
    return String(this.#serial).padStart(8, '0');
  }

  note(text: string): void {
    this.trace.push(`${new Date(this.nowMs).toISOString()} ${text}`);
  }

  commit(): void {
    this.nowMs += 1_000;
    const { uuid } = this.primary.writer;
    const number = (this.history.findLast((it) => it.gtid.uuid === uuid)?.gtid.number ?? 0) + 1;
    const gtid = { uuid, tag: '', number };
    const own = singleGtid(gtid);
    const transaction = {
      id: this.transactions.length,
      previous: this.history.at(-1),
      gtid,
      own,
      executed: unionGtids(this.executed, own),
      trueMs: this.nowMs,
      commitUs: this.timeOf('primary') * 1_000,
    };
    this.transactions.push(transaction);
    this.history.push(transaction);
    this.note(`  state ${transaction.id}`);
    this.nowMs += 1_000;
  }

  /** @param binlogFrom the position before which the new primary has no binlog */
  async elect(
    epoch: number,
    binlogFrom: number,
    uuid = `${this.unique()}-0000-0000-0000-000000000000`,
  ): Promise<void> {
    const { length } = this.history;
    const writer = { term: 0, epoch, uuid, base: String(this.executed) };
    this.note(
      `  ${this.timeline.clusterId} in store ${this.store.description} has epoch ${epoch} after state ${this.history.at(-1)?.id}, and a binlog from position ${binlogFrom}`,
    );
    this.uuids.push(uuid);
    this.primary = new Primary(this, writer, [Math.min(binlogFrom, length), length]);
    this.commit();
    // Its archiver may not reach the store at once.
    if (this.random.chance(0.7)) await this.survey();
  }

  async startTimeline(clusterId: string, state: Transaction, binlogFrom = Infinity): Promise<void> {
    const history: Transaction[] = [];
    for (let it = state; it !== undefined; it = it.previous) history.unshift(it);
    this.histories.set(clusterId, history);
    this.timeline = { ...this.timeline, clusterId };
    this.volumes = undefined;
    this.uuids = [];
    await this.elect(1, binlogFrom);
  }

  async survey(): Promise<void> {
    await this.as('primary', () => this.primary.housekeeping());
  }

  /** @returns undefined if a store has failed */
  async as<T>(actor: Clock, work: () => Promise<T>): Promise<T | undefined> {
    this.actor = actor;
    try {
      return await work();
    } catch (error) {
      if (codeOf(error) !== 'STORE_UNAVAILABLE') throw error;
      return undefined;
    } finally {
      this.actor = undefined;
    }
  }

  /** One Job in four is killed, unless it ends first. */
  async runJob<T>(store: ModelStore, work: (job: Job) => Promise<T>): Promise<T | undefined> {
    const { signal } = new AbortController();
    const controllerNow = (): number => this.timeOf('controller');
    const job = { store, timeline: this.timeline, signal, report() {}, controllerNow };
    if (this.random.chance(0.25)) store.writesLeft = this.random.below(12);
    const result = await this.as('job', () => work(job));
    const isKilled = store.writesLeft < 0;
    if (isKilled) this.note('  the Job is killed');
    store.writesLeft = Infinity;
    return isKilled ? undefined : result;
  }
}
