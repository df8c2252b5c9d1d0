/**
 * Checks that the member's volume completes a synced write. An idle replica writes nothing else, so
 * a broken volume would otherwise be found only by the election that needs it.
 */
import { tick } from '@radondb/runtime';
import type { SyncLatency } from '../../core/slow-disk.ts';
import { SLOW_SYNC_MS } from '../../core/stalled-primary.ts';
import { DISK_HUNG, type DiskFault, faultOf } from '../../disk/disk-fault.ts';
import { ioBytesOf, type Volume } from '../../disk/volume.ts';
import type { Needs } from '../context.ts';

/** Time is counted in rounds, so that a stall of the agent is not blamed on the disk. */
const ROUND_MS = 3_000;
const HUNG_ROUNDS = 5;
/** A device that writes this much within `HUNG_ROUNDS` is saturated, and not hung. */
const PROGRESS_BYTES = 4 * 1024 ** 2;
/** Five minutes. A device can lose one request and still serve the others. */
const SATURATED_ROUNDS = 100;
/** One late success does not show that the volume works again. */
const SUCCESSES_TO_CLEAR = 2;
/** The volume has answered, or was not asked. SpaceGuard reports a full one. */
const NO_FAULTS: ReadonlySet<unknown> = new Set(['ENOSPC', 'EDQUOT', 'EMFILE', 'ENFILE', 'ENOMEM']);

type Context = Needs<'clock' | 'findings' | 'log' | 'observed' | 'server'>;

export class DiskProbe {
  readonly #context: Context;
  readonly #volume: Volume;
  readonly #onError: (error: unknown) => void;
  /** There is at most one, because a hung probe blocks a libuv thread. */
  #running: { rounds: number; idleRounds: number; writtenBytes: number | null } | null = null;
  #successes = 0;

  constructor(context: Context, volume: Volume, onError: (error: unknown) => void) {
    this.#context = context;
    this.#volume = volume;
    this.#onError = onError;
  }

  async run(signal: AbortSignal): Promise<void> {
    for (; !signal.aborted; await tick(ROUND_MS, signal)) this.round();
  }

  round(): void {
    const running = this.#running;
    if (running === null) {
      void this.#probe();
      return;
    }
    running.rounds += 1;
    running.idleRounds += 1;
    const written = this.#volume.writtenBytes(this.#context.server.pid);
    running.writtenBytes ??= written;
    if (written - running.writtenBytes >= PROGRESS_BYTES) {
      running.writtenBytes = written;
      running.idleRounds = 0;
    }
    if (running.idleRounds >= HUNG_ROUNDS || running.rounds >= SATURATED_ROUNDS)
      this.#report(DISK_HUNG);
  }

  async #probe(): Promise<void> {
    const { clock, findings, log, observed, server } = this.#context;
    const begun = { atMs: clock.monotonicMs(), ioBytes: ioBytesOf(server.pid) };
    observed.recordSyncing(begun.atMs);
    this.#running = { rounds: 0, idleRounds: 0, writtenBytes: null };
    try {
      this.#reportLatency(observed.recordSync({ ...begun, tookMs: await this.#volume.probe() }));
    } catch (error) {
      if (!NO_FAULTS.has((error as NodeJS.ErrnoException).code)) {
        this.#report(faultOf(error));
        this.#onError(error);
        return;
      }
    } finally {
      this.#running = null;
      observed.recordSyncing(null);
    }
    this.#successes += 1;
    if (this.#successes < SUCCESSES_TO_CLEAR || !findings.has('DiskHealthy')) return;
    findings.clear('DiskHealthy');
    log.info({}, 'the volume completes writes again');
  }

  #reportLatency({ medianMs, samples }: SyncLatency): void {
    const { findings } = this.#context;
    if (medianMs >= SLOW_SYNC_MS && samples.length > 2) {
      const message = `its volume takes ${Math.round(medianMs)} ms for each sync, so it is overloaded or degraded`;
      findings.report({ type: 'DiskSlow', status: 'True', reason: 'SlowSyncs', message });
    } else findings.clear('DiskSlow');
  }

  #report(fault: DiskFault): void {
    this.#successes = 0;
    this.#context.findings.report({ type: 'DiskHealthy', status: 'False', ...fault });
  }
}
