import { equalGtids, type MemberHealth } from '@radondb/api';
import type { DisconnectionReason } from '@radondb/api/agent-protocol';
import type { Disconnections } from '@radondb/proxy';
import { Bell } from '@radondb/runtime';
import type { CommitWatch } from '../../core/commit-watch.ts';
import type { SpaceVerdict } from '../../core/disk-space.ts';
import { type SyncLatency, type SyncSample, withSync } from '../../core/slow-disk.ts';
import type { MysqlObservation } from '../../ports.ts';

/** What the probes last saw of mysqld and its disk. Times are monotonic milliseconds. */
export class ObservedState {
  observation: MysqlObservation | null = null;
  /** The DDL in each of the last observations, oldest first. */
  lastDdl: readonly MysqlObservation['ddl'][] = [];
  /** Rings after each periodic observation, for the backlog sampler. */
  readonly sampled = new Bell();
  hung = false;
  /** When the liveness check that found the hang was sent. */
  hungSinceMs: number | null = null;
  /** Since when commits have been waiting without any being acknowledged. */
  blockedSinceMs: number | null = null;
  /** Null unless this member serves as the primary. */
  commits: CommitWatch | null = null;
  /** The average wait for acknowledgements between the last two observations. */
  acknowledgementMs = 0;
  syncLatency: SyncLatency | null = null;
  /** When the disk probe that has not returned yet began. */
  syncingSinceMs: number | null = null;
  mostlyPausedMs: number | null = null;
  cutOff: MemberHealth['cutOff'];
  space: SpaceVerdict = 'enough';
  readonly #disconnections: Disconnections;

  constructor(disconnections: Disconnections) {
    this.#disconnections = disconnections;
  }

  record(observation: MysqlObservation | null): void {
    this.observation = observation;
    if (observation === null) this.commits = null;
    this.lastDdl = observation === null ? [] : [...this.lastDdl.slice(-3), observation.ddl];
  }

  replaceLag(lagMs: number): void {
    this.observation &&= { ...this.observation, lagMs };
  }

  /** Call it before `record`. Commits are blocked if some wait and `gtid_executed` has not grown. */
  trackBlockedCommits(seen: MysqlObservation, isServing: boolean, nowMs: number): void {
    const before = this.observation;
    const isWaiting = isServing && seen.semiSync.waitSessions > 0;
    const isBlocked = isWaiting && before !== null && equalGtids(before.executed, seen.executed);
    this.blockedSinceMs = isBlocked ? (this.blockedSinceMs ?? nowMs) : null;
  }

  recordLiveness(hung: boolean, askedAtMs: number | null): void {
    this.hung = hung;
    this.hungSinceMs = hung ? askedAtMs : null;
  }

  recordCommits(commits: CommitWatch | null, acknowledgementMs: number): void {
    this.commits = commits;
    this.acknowledgementMs = acknowledgementMs;
  }

  recordSyncing(sinceMs: number | null): void {
    this.syncingSinceMs = sinceMs;
  }

  recordSync(sample: SyncSample): SyncLatency {
    this.syncLatency = withSync(this.syncLatency, sample);
    return this.syncLatency;
  }

  recordPauses(mostlyPausedMs: number | null): void {
    this.mostlyPausedMs = mostlyPausedMs;
  }

  recordCutOff(cutOff: MemberHealth['cutOff']): void {
    this.cutOff = cutOff;
  }

  recordSpace(space: SpaceVerdict): void {
    this.space = space;
  }

  /** @param sessions omitted if mysqld cannot be asked; the number that was last seen is used */
  recordClosedSessions(reason: DisconnectionReason, sessions?: number): void {
    const last = this.observation;
    const closed = sessions ?? (last === null || last.offline ? null : last.connections);
    if (last !== null) this.observation = { ...last, connections: 0 };
    if (closed !== null) this.#disconnections.record('agent', reason, closed);
  }
}
