/** Decides when to sample, and adds what the agent knows: the role, lag, memory and restarts. */
import { endOf, LONGEST_SAMPLE_MS, MINUTE_MS, type ServerEvent } from '@radondb/api/history';
import { messageOf } from '@radondb/runtime';
import { procFileReader } from '@radondb/runtime/files';
import { currentPrimaryTerm } from '../../ha/core/cluster-log.ts';
import type { TaskContext } from '../../tasks/task.ts';
import { Sampler } from './sampler.ts';
import type { HistoryWriter } from './writer.ts';

export const SAMPLE_MS = 2_000;
/** The interval after a minute without an active session. */
const QUIET_MS = 6_000;
const QUERY_MS = 30_000;

type Needs = Pick<TaskContext, 'config' | 'clock' | 'log' | 'sql' | 'view'>;

export class Recorder {
  readonly #context: Needs;
  readonly #writer: HistoryWriter;
  readonly #readProc = procFileReader();
  #sampler: Sampler;
  #pid: number | null = null;
  #crashedAtMs: number | null = null;
  /** A primary that is paused or fenced keeps its role here, until it is a replica or restarts. */
  #isPrimary = false;
  #endMs = 0;
  #countedMinute = 0;
  #activeAtMs = 0;
  #isFailing = false;

  constructor(context: Needs, writer: HistoryWriter) {
    this.#context = context;
    this.#writer = writer;
    this.#sampler = new Sampler(context.clock);
  }

  async round(signal: AbortSignal): Promise<void> {
    const { config, view, clock, log } = this.#context;
    const nowMs = Math.round(clock.unixMs());
    const events = this.#restarts(nowMs);
    if (config.noHistory === true) {
      // What is counted meanwhile belongs to no recorded minute.
      if (this.#countedMinute !== 0) this.#forgetCounters();
      return;
    }
    for (const event of events) this.#writer.note(event);
    const isQuiet =
      nowMs - this.#activeAtMs > MINUTE_MS &&
      Math.abs(nowMs - this.#endMs) < QUIET_MS - SAMPLE_MS / 2;
    if (view.observation() === null || isQuiet) return;
    const role = view.role();
    // The lead of a standby site or of a migration stands for its primary.
    const isElected = currentPrimaryTerm(view.cluster())?.primary === config.member;
    this.#isPrimary = isElected || (this.#isPrimary && role?.name !== 'replica');
    try {
      const period = {
        ...(await this.#sample(nowMs, signal)),
        isPrimary: this.#isPrimary,
        lagMs: Math.round(view.lagMs() ?? -1),
        memoryBytes: this.#memoryBytes(),
      };
      this.#writer.add({ period, phase: `${this.#pid} ${role?.name} ${role?.epoch}` });
      this.#endMs = endOf(period);
      if (Object.keys(period.waits).length > 0 || period.queries > 0) this.#activeAtMs = nowMs;
      this.#isFailing = false;
    } catch (error) {
      if (signal.aborted || view.role() === null) return;
      if (!this.#isFailing) log.warn({ error: messageOf(error) }, 'cannot sample the load');
      this.#isFailing = true;
    }
  }

  #sample(nowMs: number, signal: AbortSignal): ReturnType<Sampler['take']> {
    const sinceMs = nowMs - this.#endMs;
    const atMs = sinceMs > 0 && sinceMs <= LONGEST_SAMPLE_MS ? this.#endMs : nowMs - SAMPLE_MS;
    // The counters are read when a minute ends, and their sample must belong to that minute.
    const minute = Math.floor((nowMs + SAMPLE_MS / 2) / MINUTE_MS);
    const withCounters = minute !== this.#countedMinute;
    const leftMs = minute * MINUTE_MS - atMs;
    const ms = Math.min(nowMs - atMs, withCounters && leftMs > 0 ? 2 * leftMs - 1 : Infinity);
    this.#countedMinute = minute;
    const use = { what: 'sample the load', deadlineMs: QUERY_MS, signal };
    return this.#context.sql.use(use, (session) => {
      const query = async (sql: string): Promise<string[][]> =>
        (await session.rows(sql)).map((row) => Object.values(row).map((it) => String(it ?? '')));
      return this.#sampler.take(query, atMs, ms, withCounters);
    });
  }

  #restarts(nowMs: number): readonly ServerEvent[] {
    const events: ServerEvent[] = [];
    const { view } = this.#context;
    const [pid, crashedAtMs] = [view.mysqldPid(), view.crashedAtMs()];
    if (crashedAtMs !== null && crashedAtMs !== this.#crashedAtMs)
      events.push({ atMs: Math.round(crashedAtMs), event: 'crash' });
    this.#crashedAtMs = crashedAtMs;
    if (pid === this.#pid) return events;
    if (pid !== null) events.push({ atMs: nowMs, event: 'start' });
    this.#pid = pid;
    this.#isPrimary = false;
    this.#forgetCounters();
    return events;
  }

  #forgetCounters(): void {
    this.#endMs = 0;
    this.#countedMinute = 0;
    this.#sampler = new Sampler(this.#context.clock);
  }

  #memoryBytes(): number {
    const status = this.#readProc(`/proc/${this.#pid}/status`) ?? '';
    return 1_024 * Number(/^VmRSS:\s*(\d+)/m.exec(status)?.[1] ?? 0);
  }
}
