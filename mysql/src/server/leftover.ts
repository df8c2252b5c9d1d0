import { readdir, readFile } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';

const POLL_MS = 5;

/** Processes with `--datadir=FOLDER` among their arguments: a mysqld that outlived the agent that started it. */
export async function findServersOf(dataFolders: readonly string[]): Promise<readonly number[]> {
  const found: number[] = [];
  for (const entry of await readdir('/proc').catch(() => [])) {
    const pid = Number(entry);
    if (!Number.isInteger(pid) || pid === process.pid) continue;
    if (await isServerOf(pid, dataFolders)) found.push(pid);
  }
  return found;
}

/**
 * SIGKILLs mysqlds of a killed predecessor and waits until they are gone. Their lock on the files would fail a start, and files that
 * somebody still writes must not be read as a member's content (I3).
 */
export async function killServersOf(
  dataFolders: readonly string[],
  deadlineMs: number,
): Promise<readonly number[]> {
  const pids = await findServersOf(dataFolders);
  for (const pid of pids) {
    try {
      process.kill(pid, 'SIGKILL');
    } catch (error) {
      if (!(error instanceof Error && 'code' in error && error.code === 'ESRCH')) throw error;
    }
  }
  const deadline = performance.now() + deadlineMs;
  for (const pid of pids) {
    // A zombie has no arguments any more: it holds no file.
    while (await isServerOf(pid, dataFolders)) {
      if (performance.now() > deadline)
        throw new Error(
          `mysqld ${pid} of ${dataFolders.join(' or ')} is still running after SIGKILL`,
        );
      await delay(POLL_MS);
    }
  }
  return pids;
}

async function isServerOf(pid: number, dataFolders: readonly string[]): Promise<boolean> {
  // Empty when it has ended in between.
  const text = await readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '');
  const own = text.split('\0');
  return dataFolders.some((folder) => own.includes(`--datadir=${folder}`));
}
