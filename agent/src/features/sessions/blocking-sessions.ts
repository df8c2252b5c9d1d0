/** Reports the sessions that block the applier, and closes them before the replica exceeds `maxLag`. */
import type { Finding } from '@radondb/api';
import { tick } from '@radondb/runtime';
import { delayOf, isReader } from '../../ha/core/cluster-log.ts';
import { type Blocker, findApplierBlockers } from '../../ha/mysqld/sql/applier-blockers.ts';
import { endSession } from '../../ha/mysqld/sql/disk-writers.ts';
import type { BackgroundTask, TaskContext } from '../../tasks/task.ts';
import { ApplierProgress, blockerStep } from './core/blocked-applier.ts';

/** The period of the observations, so that an idle agent gets no additional wake-up. */
const ROUND_MS = 500;
const QUERY_MS = 10_000;
const REPORT_FOR_MS = 3_600_000;
const MAX_NAMED = 5;

export const blockingSessions: BackgroundTask = {
  name: 'blocking-sessions',
  runsOn: 'replica',
  async run(signal, context) {
    const watch = new BlockerWatch(context, signal);
    for (; !signal.aborted; await tick(ROUND_MS, signal)) context.setFindings(await watch.round());
  },
};

export class BlockerWatch {
  readonly #context: TaskContext;
  readonly #use: Parameters<TaskContext['sql']['use']>[0];
  readonly #progress = new ApplierProgress();
  /** By session ID: the number of consecutive rounds in which it has blocked the applier. */
  #rounds = new Map<number, number>();
  #ended: readonly (Blocker & { readonly atMs: number })[] = [];

  constructor(context: TaskContext, signal: AbortSignal) {
    this.#context = context;
    this.#use = { what: 'check for sessions that block replication', deadlineMs: QUERY_MS, signal };
  }

  async round(): Promise<readonly Finding[]> {
    const { sql, log, clock } = this.#context;
    const step = this.#step();
    const found = step === 'none' ? [] : await sql.use(this.#use, findApplierBlockers);
    this.#rounds = new Map(found.map(({ id }) => [id, (this.#rounds.get(id) ?? 0) + 1]));
    const remaining: Blocker[] = [];
    for (const blocker of found) {
      const rounds = this.#rounds.get(blocker.id);
      // A brief query is not the cause of the lag.
      if (rounds === 1) continue;
      if (rounds === 2) log.warn({ session: blocker }, 'a session is blocking replication');
      if (step === 'end' && blocker.isClient && this.#mayEnd()) await this.#end(blocker);
      else remaining.push(blocker);
    }
    this.#ended = this.#ended.filter(({ atMs }) => clock.monotonicMs() - atMs < REPORT_FOR_MS);
    return findingsOf(remaining, this.#ended);
  }

  #step(): ReturnType<typeof blockerStep> {
    const { view, config, clock } = this.#context;
    const seen = view.observation();
    if (seen === null) return 'none';
    const behindMs = this.#progress.behindMs(seen, clock.monotonicMs());
    if (!seen.applierRunning || seen.connections === 0) return 'none';
    const delayMs = delayOf(view.cluster(), config.member) * 1_000;
    return blockerStep(behindMs - delayMs, config.maxLagMs ?? Number.POSITIVE_INFINITY);
  }

  #mayEnd(): boolean {
    const { view, config } = this.#context;
    const scope = config.endBlockingSessions;
    return scope === 'all' || (scope === 'voters' && !isReader(view.cluster(), config.member));
  }

  async #end(blocker: Blocker): Promise<void> {
    const { sql, log, clock, disconnections } = this.#context;
    const ended = await sql.use(this.#use, (session) => endSession(session, blocker.id));
    if (ended === null) return;
    disconnections.record('agent', 'BlockedReplication', 1);
    log.warn({ session: { ...blocker, ...ended } }, 'closed a session that blocked replication');
    this.#ended = [{ ...blocker, atMs: clock.monotonicMs() }, ...this.#ended];
  }
}

function findingsOf(blocking: readonly Blocker[], ended: readonly Blocker[]): readonly Finding[] {
  const findings: Finding[] = [];
  if (blocking.length > 0)
    findings.push({
      type: 'ReplicationBlocked',
      status: 'True',
      reason: 'SessionHoldsLock',
      message: `Replication is waiting for the locks of ${describe(blocking)}.`,
    });
  if (ended.length > 0)
    findings.push({
      type: 'StatementEnded',
      status: 'True',
      reason: 'BlockedReplication',
      message: `Closed in the last hour for blocking replication: ${describe(ended)}.`,
    });
  return findings;
}

function describe(blockers: readonly Blocker[]): string {
  const named = blockers
    .slice(0, MAX_NAMED)
    .map(({ id, user, host, lock }) => `session ${id} (${user}@${host}, ${lock})`);
  const more = blockers.length - named.length;
  return `${named.join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}
