import { readdir, readFile, readlink } from 'node:fs/promises';

/** Identifies a process. The PID alone is not enough, because the kernel reuses PIDs. */
export interface ProcessIdentity {
  readonly pid: number;
  /** Clock ticks after boot, as /proc/PID/stat has it. */
  readonly startTime: string;
}

/** The start time in clock ticks after boot, or null if the process has exited or is a zombie. */
export async function startTimeOf(pid: number): Promise<string | null> {
  const stat = await readFile(`/proc/${pid}/stat`, 'utf8').catch(() => null);
  if (stat === null) return null;
  // The command name is in parentheses, and can itself contain spaces and parentheses.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const [state] = fields;
  const startTime = fields[19];
  return state === 'Z' || state === 'X' || startTime === undefined ? null : startTime;
}

export async function isAlive(process: ProcessIdentity): Promise<boolean> {
  return (await startTimeOf(process.pid)) === process.startTime;
}

/** The arguments of a process; empty when it is gone or a kernel thread. */
export async function commandLineOf(pid: number): Promise<readonly string[]> {
  const text = await readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '');
  return text === '' ? [] : text.replace(/\0$/, '').split('\0');
}

/** All PIDs that are visible in /proc. */
export async function listPids(): Promise<readonly number[]> {
  const names = await readdir('/proc').catch(() => []);
  return names.filter((name) => /^\d+$/.test(name)).map(Number);
}

/** The PID that has a file such as `socket:[123]` open, or null if none is visible to this user. */
export async function pidWithOpenFile(target: string): Promise<number | null> {
  for (const pid of await listPids()) {
    const names = await readdir(`/proc/${pid}/fd`).catch(() => []);
    for (const name of names) {
      const link = await readlink(`/proc/${pid}/fd/${name}`).catch(() => '');
      if (link === target) return pid;
    }
  }
  return null;
}

/** Identifies the current boot. Start times are comparable only within one boot. */
export async function bootId(): Promise<string> {
  const text = await readFile('/proc/sys/kernel/random/boot_id', 'utf8').catch(() => '');
  return text.trim();
}

/** The bytes that the running children of a process have read from and written to storage. */
export async function ioBytesOfChildren(parent: number): Promise<number> {
  let sum = 0;
  for (const pid of await listPids()) {
    const status = await readFile(`/proc/${pid}/status`, 'utf8').catch(() => '');
    if (!status.includes(`\nPPid:\t${parent}\n`)) continue;
    const io = await readFile(`/proc/${pid}/io`, 'utf8').catch(() => '');
    for (const [, bytes] of io.matchAll(/^(?:read|write)_bytes: (\d+)$/gm)) sum += Number(bytes);
  }
  return sum;
}
