/** Tells a mysqld that starts slowly, as in a long crash recovery, from one that hangs. */
import { readFile } from 'node:fs/promises';

/** A server that only repeats an error message stays below this amount. */
const PROGRESS_BYTES = 4 * 1024 ** 2;
const SAMPLE_MS = 250;

/**
 * Returns a function that gives the milliseconds since the process last made progress in reading or
 * writing files. CPU time does not count, because a server that hangs can spin.
 */
export function watchProgress(pid: number): () => Promise<number> {
  let progress = { bytes: 0, atMs: performance.now() };
  let sampledAtMs = progress.atMs;
  return async () => {
    if (performance.now() - sampledAtMs >= SAMPLE_MS) {
      const bytes = await transferredBytes(pid);
      sampledAtMs = performance.now();
      if (bytes - progress.bytes >= PROGRESS_BYTES) progress = { bytes, atMs: sampledAtMs };
    }
    return sampledAtMs - progress.atMs;
  };
}

/**
 * The first pair of counters lacks asynchronous I/O, and the second lacks cached reads. The result
 * is zero if the kernel does not provide them.
 */
async function transferredBytes(pid: number): Promise<number> {
  const text = await readFile(`/proc/${pid}/io`, 'latin1').catch(() => '');
  const counters = [...text.matchAll(/^(?:rchar|wchar|read_bytes|write_bytes): (\d+)$/gm)];
  return counters.reduce((sum, [, bytes]) => sum + Number(bytes), 0);
}

/** What the process has written to disk, or NaN if that is unknown. */
export async function writtenBytes(pid: number | null): Promise<number> {
  const text = await readFile(`/proc/${pid}/io`, 'latin1').catch(() => '');
  return Number(/^write_bytes: (\d+)$/m.exec(text)?.[1]);
}
