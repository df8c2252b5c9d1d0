/**
 * Tells a saturated disk from a hung disk or a deadlocked server. Completed writes alone prove
 * nothing, because a deadlocked server still flushes pages, and the device may be shared. So mysqld
 * must also spend most of its time waiting for the disk.
 */
import { readdirSync } from 'node:fs';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { readOrEmpty } from '@radondb/runtime/files';
import { LOADED_BYTES_PER_MS } from '../../core/slow-disk.ts';
import { ioBytesOf, openVolume, type Volume } from '../../disk/volume.ts';
import { fieldsOf } from './process-state.ts';

const SAMPLES = 5;
const SAMPLE_MS = 100;
/** In half a second. A disk that is slower than this counts as hung. */
const MIN_BYTES = 128 * 1024;
/** Writes queue behind these reads. Fewer reads prove nothing, because only writes may be stuck. */
const MIN_READ_BYTES = LOADED_BYTES_PER_MS * SAMPLES * SAMPLE_MS;
const THREADS_PER_TURN = 64;

export class DiskActivity {
  #volume: Volume | null = null;
  #measuring: Promise<boolean> | null = null;

  /** Finds the block device of the data directory. */
  async locate(folder: string): Promise<void> {
    this.#volume = await openVolume(folder);
  }

  /** Takes half a second. Concurrent callers share one measurement. */
  async isBusy(pid: number): Promise<boolean> {
    this.#measuring ??= this.#measure(pid).finally(() => (this.#measuring = null));
    return await this.#measuring;
  }

  async #measure(pid: number): Promise<boolean> {
    const written = (): number => this.#volume?.writtenBytes(pid) ?? 0;
    const before = { written: written(), read: ioBytesOf(pid, 'read') };
    let waits = 0;
    for (let sample = 0; sample < SAMPLES; sample += 1) {
      if (await isWaitingForDisk(pid)) waits += 1;
      await sleep(SAMPLE_MS);
    }
    const isReading = ioBytesOf(pid, 'read') - before.read >= MIN_READ_BYTES;
    return waits > SAMPLES / 2 && (isReading || written() - before.written >= MIN_BYTES);
  }
}

/** Whether a thread is in uninterruptible sleep. @throws if the process has exited */
async function isWaitingForDisk(pid: number): Promise<boolean> {
  for (const [index, thread] of readdirSync(`/proc/${pid}/task`).entries()) {
    if (fieldsOf(readOrEmpty(`/proc/${pid}/task/${thread}/stat`))[0] === 'D') return true;
    if (index % THREADS_PER_TURN === 0) await nextTurn();
  }
  return false;
}
