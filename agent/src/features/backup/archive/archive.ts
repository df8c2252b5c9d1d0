/** Runs the archiver beside the primary. Nothing here is awaited by a commit or a failover (B6). */
import { setTimeout as delay } from 'node:timers/promises';
import type { ArchiveReport } from '@radondb/api/agent-protocol';
import { EMPTY_GTIDS, type GtidSet, parseGtidSet, subtractGtids } from '@radondb/api/gtid';
import { locationOf } from '@radondb/api/status';
import {
  ArchiveHealth,
  type ArchiverInput,
  type ArchiverState,
  NO_STATE,
  type WatermarkMessage,
} from '@radondb/backup/archiver';
import { anySignal, messageOf } from '@radondb/runtime';
import type { BackgroundTask, TaskContext } from '../../../tasks/task.ts';
import { type RunningWorker, startWorker } from '../../../workers/start-worker.ts';
import { archiverInput } from './archive-input.ts';

/** Starting a process takes processor time that a failover needs first. */
const START_DELAY_MS = 1_000;
const RESTART_MS = 5_000;
const FRESH_HEALTH_MS = 30_000;

const METRICS = {
  lag: {
    name: 'radondb_archive_lag_seconds',
    help: 'Time since the archive last had every acknowledged transaction.',
  },
  problem: {
    name: 'radondb_archive_problem',
    help: '1 for the reason of the condition Archiving=False.',
    labelNames: ['reason'],
  },
  from: {
    name: 'radondb_recoverable_from_timestamp_seconds',
    help: 'Start of the newest period that can be restored; 0 if there is none.',
  },
  to: {
    name: 'radondb_recoverable_to_timestamp_seconds',
    help: 'End of the newest period that can be restored; 0 if there is none.',
  },
  segments: { name: 'radondb_archive_segments_total', help: 'Segments uploaded.' },
  bytes: { name: 'radondb_archive_bytes_total', help: 'Stored size of the uploaded segments.' },
  failures: { name: 'radondb_archive_failures_total', help: 'Failed attempts of the archiver.' },
} as const;

export const archive: BackgroundTask = {
  name: 'archive',
  runsOn: 'primary',
  metrics: Object.values(METRICS),
  async run(signal, context) {
    for (
      let input = archiverInput(context);
      input && !signal.aborted;
      input = archiverInput(context)
    )
      await new ArchiveRun(context, input, signal).run();
  },
};

class ArchiveRun {
  readonly #context: TaskContext;
  readonly #input: Omit<ArchiverInput, 'start'>;
  readonly #signal: AbortSignal;
  readonly #health: ArchiveHealth;
  #state = NO_STATE;
  #worker: RunningWorker<void> | null = null;
  #ended: Promise<void> = Promise.resolve();
  #startAtMs = Number.NEGATIVE_INFINITY;
  #reason: string | undefined;

  constructor(context: TaskContext, input: Omit<ArchiverInput, 'start'>, signal: AbortSignal) {
    const nowMs = context.clock.monotonicMs();
    this.#context = context;
    this.#input = input;
    this.#signal = signal;
    this.#health = new ArchiveHealth(nowMs, input.backup.archive.intervalMs);
  }

  /** Returns when the site term changes, which segments record. It can do so within an epoch. */
  async run(): Promise<void> {
    const { clock } = this.#context;
    const { intervalMs } = this.#input.backup.archive;
    const over = new AbortController();
    const signal = anySignal(this.#signal, over.signal);
    try {
      this.#publish();
      await delay(START_DELAY_MS, undefined, { signal });
      while (archiverInput(this.#context)?.writer.term === this.#input.writer.term) {
        const beganMs = clock.monotonicMs();
        const watermark = await this.#readWatermark();
        if (watermark !== null) this.#send(watermark, signal);
        this.#publish();
        await delay(Math.max(0, beganMs + intervalMs - clock.monotonicMs()), undefined, { signal });
      }
    } finally {
      over.abort();
      await this.#ended;
    }
  }

  /** Null while there is none. The lag then grows, and the member's own checks name the cause. */
  async #readWatermark(): Promise<WatermarkMessage | null> {
    const { view, clock } = this.#context;
    const [atMs, monotonicMs] = [clock.unixMs(), clock.monotonicMs()];
    const purged = view.observation()?.purged;
    const gtids = await view.watermark().catch(() => null);
    // The role can have ended before the signal says so.
    const isSame = view.role()?.epoch === this.#input.writer.epoch;
    if (gtids === null || purged === undefined || !isSame) return null;
    return { gtids: String(gtids), purged: String(purged), atMs, monotonicMs };
  }

  #send(watermark: WatermarkMessage, signal: AbortSignal): void {
    const { clock } = this.#context;
    if (this.#worker !== null) {
      this.#worker.send(watermark);
      return;
    }
    if (clock.monotonicMs() < this.#startAtMs) return;
    const input: ArchiverInput = { ...this.#input, start: watermark };
    const onMessage = (state: ArchiverState): void => this.#heard(state);
    this.#worker = startWorker('archiver', input, { signal, onMessage });
    this.#ended = this.#worker.done.catch((error: unknown) => {
      if (signal.aborted) return;
      this.#context.counter(METRICS.failures).inc();
      this.#state = { ...this.#state, error: messageOf(error), uploads: NO_STATE.uploads };
      this.#worker = null;
      this.#startAtMs = clock.monotonicMs() + RESTART_MS;
    });
  }

  #heard(state: ArchiverState): void {
    if (this.#signal.aborted) return;
    for (const total of ['segments', 'bytes', 'failures'] as const)
      this.#context.counter(METRICS[total]).inc(state.uploads[total] - this.#state.uploads[total]);
    this.#state = state;
    this.#publish();
  }

  #publish(): void {
    const { view, clock, log, setReport } = this.#context;
    const report = this.#health.report(this.#state, {
      nowMs: clock.monotonicMs(),
      purged: view.observation()?.purged ?? EMPTY_GTIDS,
      otherBinlogs: () => otherBinlogs(this.#context),
    });
    const check = this.#state.survey?.check;
    const location = locationOf({
      store: this.#input.backup.store,
      timeline: this.#input.clusterId,
    });
    setReport({ archive: { ...report, ...(check && { check: { ...check, location } }) } });
    setGauges(this.#context, report);
    if (report.problem?.reason === this.#reason) return;
    this.#reason = report.problem?.reason;
    if (report.problem === undefined) log.info({}, 'binlog archiving has resumed');
    else log.warn(report.problem, 'binlog archiving is impaired');
  }
}

function otherBinlogs({ config, view }: TaskContext): readonly GtidSet[] {
  return config.peers.flatMap(({ name }) => {
    const heard = name === config.member ? null : view.health(name);
    if (heard === null || heard.ageMs > FRESH_HEALTH_MS) return [];
    return [subtractGtids(parseGtidSet(heard.health.executed), parseGtidSet(heard.health.purged))];
  });
}

function setGauges({ gauge }: TaskContext, { lagMs, windows, problem }: ArchiveReport): void {
  gauge(METRICS.lag).set(lagMs / 1_000);
  gauge(METRICS.problem).reset();
  if (problem !== undefined) gauge(METRICS.problem).set({ reason: problem.reason }, 1);
  if (windows === undefined) return;
  gauge(METRICS.from).set((windows.at(-1)?.fromMs ?? 0) / 1_000);
  gauge(METRICS.to).set((windows.at(-1)?.toMs ?? 0) / 1_000);
}
