import { readFile } from 'node:fs/promises';
import { procFileReader } from '@radondb/runtime/files';

const readProcFile = procFileReader();

/** Whether the kernel says of a process that it is stopped or traced (proc(5), third field of `stat`). False when it is gone. */
export async function isStoppedProcess(pid: number): Promise<boolean> {
  let text: string;
  try {
    text = await readFile(`/proc/${pid}/stat`, 'utf8');
  } catch {
    return false;
  }
  return ['T', 't'].includes(fieldsOf(text)[0] ?? '');
}

/** `PF_EXITING` among a thread's flags, and SIGKILL among its pending signals: nothing leads back from either. */
const EXITING = 0x4;
const KILL_PENDING = 1 << (9 - 1);

/**
 * Whether a process was killed. Its parent is told only after the kernel has freed its memory, which
 * takes 70 to 90 ms for mysqld. Returns false if the process is unknown.
 */
export function isEndingProcess(pid: number): boolean {
  const stat = readProcFile(`/proc/${pid}/task/${pid}/stat`);
  return stat !== null && isEnding(stat);
}

/**
 * The first thread is a zombie at once, unless it is the last to go and frees the memory itself; and on a busy machine it waits for a processor first.
 * @param stat as proc(5) has it
 */
export function isEnding(stat: string): boolean {
  const fields = fieldsOf(stat);
  return (
    ['Z', 'X'].includes(fields[0] ?? '') ||
    (Number(fields[6]) & EXITING) !== 0 ||
    (Number(fields[28]) & KILL_PENDING) !== 0
  );
}

/** From the third on: the second is the program's name in brackets, which may hold anything. */
function fieldsOf(stat: string): readonly string[] {
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
}
