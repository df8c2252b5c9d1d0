import { readFile } from 'node:fs/promises';
import { procFileReader } from '@radondb/runtime/files';

const readProcFile = procFileReader();
/** The file is read 100 times a second and rarely changes, so it is parsed only when it has. */
let lastRunning = '';

/** Whether the process is stopped or traced, according to proc(5). False if it has exited. */
export async function isStoppedProcess(pid: number): Promise<boolean> {
  const text = await readFile(`/proc/${pid}/stat`, 'utf8').catch(() => '');
  return ['T', 't'].includes(fieldsOf(text)[0] ?? '');
}

/** The flag `PF_EXITING` and a pending SIGKILL. Either means that the thread will exit. */
const EXITING = 0x4;
const KILL_PENDING = 1 << (9 - 1);

/**
 * Whether a process was killed. Its parent is told only after the kernel has freed its memory, which
 * takes 70 to 90 ms for mysqld. Returns false if the process is unknown.
 */
export function isExitingProcess(pid: number): boolean {
  const stat = readProcFile(`/proc/${pid}/task/${pid}/stat`);
  if (stat === null || stat === lastRunning) return false;
  if (isEnding(stat)) return true;
  lastRunning = stat;
  return false;
}

/**
 * The main thread becomes a zombie at once, unless it exits last and frees the memory, or is still
 * waiting for a CPU. The flag and the pending signal cover those two cases.
 */
export function isEnding(stat: string): boolean {
  const fields = fieldsOf(stat);
  return (
    ['Z', 'X'].includes(fields[0] ?? '') ||
    (Number(fields[6]) & EXITING) !== 0 ||
    (Number(fields[28]) & KILL_PENDING) !== 0
  );
}

/** Returns the fields from the third on. The second, the command name, can contain anything. */
export function fieldsOf(stat: string): readonly string[] {
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
}
