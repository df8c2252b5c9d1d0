/** Flushes the buffer pool before a planned stop, while the member is still in service. */
import { FEW_DIRTY_BYTES, type MemberReport } from '@radondb/api/agent-protocol';
import { type Clock, type Logger, messageOf } from '@radondb/runtime';
import { readDirtyPageLimit } from '../../mysqld/sql/flush-pages.ts';
import type { MysqldServer, MysqlObservation } from '../../ports.ts';
import type { LongWork } from '../long-work.ts';

/** The controller repeats its request every second for as long as it intends to stop this member. */
const CANCELED_AFTER_MS = 30_000;
/** Writes can dirty pages as fast as the disk flushes them. */
const STALLED_MS = 30_000;
/** Barely faster than the writes, a flush could take days. The shutdown has no writes to outrun. */
const LONGEST_MS = 3_600_000;
const PROGRESS_BYTES = 16 * 1024 ** 2;
/** A flush can cause the lag for which a restart is postponed, so the next attempt goes without one. */
const REPEAT_AFTER_MS = 3_600_000;
const POLL_MS = 1_000;

interface Ports {
  readonly server: MysqldServer;
  readonly clock: Clock;
  readonly log: Logger;
  readonly work: LongWork;
  readonly observed: { readonly observation: MysqlObservation | null };
}

export class FlushBeforeStop {
  readonly #ports: Ports;
  #isRunning = false;
  #requestedAtMs = 0;
  #endedAtMs = -Infinity;

  constructor(ports: Ports) {
    this.#ports = ports;
  }

  get report(): Pick<MemberReport, 'dirtyPages'> {
    const bytes = this.#dirtyBytes;
    return bytes > FEW_DIRTY_BYTES ? { dirtyPages: { bytes, canFlush: this.#canFlush } } : {};
  }

  /** Starts the flush, or keeps it running. */
  request(): void {
    const { clock, log, work } = this.#ports;
    this.#requestedAtMs = clock.monotonicMs();
    if (this.#isRunning || !this.#canFlush) return;
    this.#isRunning = true;
    void work
      .track('flushing dirty pages', (report) => this.#flush(report))
      .catch((error: unknown) => log.warn({ error: messageOf(error) }, 'cannot flush dirty pages'))
      .finally(() => {
        this.#endedAtMs = clock.monotonicMs();
        this.#isRunning = false;
      });
  }

  get #canFlush(): boolean {
    return this.#ports.clock.monotonicMs() - this.#endedAtMs > REPEAT_AFTER_MS;
  }

  get #dirtyBytes(): number {
    return this.#ports.observed.observation?.dirtyBytes ?? 0;
  }

  async #flush(report: (progress: string) => void): Promise<void> {
    const { server, clock, log } = this.#ports;
    const { generation } = server;
    const limit = await readDirtyPageLimit(server.sql);
    try {
      log.info({ dirtyBytes: this.#dirtyBytes }, 'flushing dirty pages before a planned stop');
      await limit.lower();
      const outcome = await this.#wait(report);
      log.info({ outcome, dirtyBytes: this.#dirtyBytes }, 'finished flushing dirty pages');
    } finally {
      // A mysqld that does not answer must not hold up its own restart.
      this.#endedAtMs = clock.monotonicMs();
      const isRestored = (): Promise<boolean> =>
        limit.restore().then(
          () => true,
          () => false,
        );
      while (server.state === 'up' && server.generation === generation && !(await isRestored()))
        await nextPoll();
    }
  }

  async #wait(report: (progress: string) => void): Promise<'flushed' | 'stalled' | 'canceled'> {
    const untilMs = this.#ports.clock.monotonicMs() + LONGEST_MS;
    for (let lowest = { bytes: Infinity, atMs: 0 }; ; await nextPoll()) {
      const [bytes, atMs] = [this.#dirtyBytes, this.#ports.clock.monotonicMs()];
      report(`${Math.round(bytes / 1024 ** 2)} MiB left`);
      if (bytes <= lowest.bytes - PROGRESS_BYTES) lowest = { bytes, atMs };
      if (bytes <= FEW_DIRTY_BYTES) return 'flushed';
      if (atMs - this.#requestedAtMs > CANCELED_AFTER_MS) return 'canceled';
      if (atMs - lowest.atMs > STALLED_MS || atMs > untilMs) return 'stalled';
    }
  }
}

function nextPoll(): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, POLL_MS));
}
