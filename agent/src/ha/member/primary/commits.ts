/** Feeds core/commit-watch.ts, and estimates how long a commit takes. */
import { CONDITION_REASONS, equalGtids } from '@radondb/api';
import { type CommitSample, watchCommits } from '../../core/commit-watch.ts';
import type { MysqlObservation } from '../../ports.ts';
import type { MemberContext, Needs } from '../context.ts';
import { otherVoters } from '../peer-reports.ts';
import { servingEpoch } from '../roles.ts';

/** Measuring the disk reads the state of every thread, so it begins only after this wait. */
const MEASURE_DISK_AFTER_MS = 3_000;
/** Long, because each check that is abandoned leaves a blocked thread in mysqld. */
const BINLOG_CHECK_MS = 300_000;

/** `sample` never waits. It starts the slow checks, and a later sample uses their results. */
export class CommitSampler {
  readonly #context: MemberContext;
  #isDiskBusy = false;
  #isCheckingBinlog = false;
  /** The connections that a check since the previous sample found not to write to the binlog. */
  #notWriting: ReadonlySet<number> = new Set();
  #semiSync: MysqlObservation['semiSync'] | null = null;

  constructor(context: MemberContext) {
    this.#context = context;
  }

  sample(seen: MysqlObservation): void {
    const { clock, observed, server } = this.#context;
    if (servingEpoch(this.#context) === null) {
      observed.recordCommits(null, 0);
      return;
    }
    const { semiSync, executed, binlogBytes } = seen;
    const committing = this.#committingConnections(seen);
    const lacksAcknowledgements =
      semiSync.waitSessions > 0 || (!seen.readOnly && lacksReplicas(this.#context));
    const watch = watchCommits(observed.commits, {
      ...{ executed, committing, binlogBytes, lacksAcknowledgements },
      atMs: clock.monotonicMs(),
      disk: this.#disk(),
    });
    const before = this.#semiSync ?? semiSync;
    this.#semiSync = semiSync;
    const waits = semiSync.waits - before.waits;
    const waitMs = waits > 0 ? Math.max(0, semiSync.waitedMs - before.waitedMs) / waits : 0;
    observed.recordCommits(watch, waitMs);
    if (watch.waitedMs < MEASURE_DISK_AFTER_MS || lacksAcknowledgements) this.#isDiskBusy = false;
    else void server.isDiskBusy().then((isBusy) => (this.#isDiskBusy = isBusy));
  }

  /**
   * A statement keeps showing the commit stage after an internal commit, for example when it has
   * stored table statistics. While the GTID set stands still, each sample therefore starts a check
   * of whether the connections in that stage write to the binlog.
   */
  #committingConnections({ committing, executed }: MysqlObservation): readonly number[] {
    const notWriting = this.#notWriting;
    this.#notWriting = new Set();
    const isQuiet = equalGtids(this.#context.observed.commits?.last.executed ?? executed, executed);
    if (isQuiet && committing.length > 0 && !this.#isCheckingBinlog)
      void this.#checkBinlog(committing);
    return committing.filter((id) => !notWriting.has(id));
  }

  async #checkBinlog(connections: readonly number[]): Promise<void> {
    const { sql } = this.#context.server;
    this.#isCheckingBinlog = true;
    const isWriting = await sql.isWritingBinlog(connections, BINLOG_CHECK_MS).catch(() => true);
    this.#isCheckingBinlog = false;
    if (!isWriting) this.#notWriting = new Set(connections);
  }

  #disk(): CommitSample['disk'] {
    const { findings, observed } = this.#context;
    const isSaturated = findings.get('Available')?.reason === CONDITION_REASONS.diskSaturated;
    if (isSaturated || observed.space === 'none') return 'blocked';
    return this.#isDiskBusy ? 'busy' : 'idle';
  }
}

/** The server's own count of replicas includes connections whose other end is gone. */
function lacksReplicas(context: Needs<'cluster' | 'config' | 'health' | 'primaryState'>): boolean {
  const { health, primaryState } = context;
  const replicating = otherVoters(context)
    .map((name) => health?.current(name))
    .filter((it) => it?.mysqld === 'up' && it.cutOff === undefined);
  return health !== undefined && replicating.length < primaryState.waitsFor;
}

/** A commit syncs the redo log and the binlog, and then waits for its acknowledgements. */
export function commitLatencyMs({ observed }: Needs<'observed'>): number | null {
  const { commits, syncLatency, observation, acknowledgementMs } = observed;
  if (commits === null || syncLatency === null || observation === null) return null;
  const delayMs = observation.groupCommit.delayUs / 1_000;
  return Math.max(commits.waitedMs, 2 * syncLatency.medianMs + delayMs + acknowledgementMs);
}
