/** The load of a replica, for reader autoscaling. Pure. */
import type { Load } from '@radondb/api/agent-protocol';

/** The controller reads the load every 10 s, and less often in a large fleet. */
const WINDOW_MS = 15_000;

export interface LoadSample {
  readonly atMs: number;
  /** The processor time that mysqld has used since it started. */
  readonly cpuMs: number;
  readonly activeSessions: number;
  readonly connections: number;
}

export function withLoadSample(samples: readonly LoadSample[], sample: LoadSample): LoadSample[] {
  // The previous sample always stays, because an overloaded server is sampled rarely.
  const isKept = ({ atMs }: LoadSample, index: number): boolean =>
    sample.atMs - atMs <= WINDOW_MS || index === samples.length - 1;
  return [...samples.filter(isKept), sample];
}

/** Null until there are two samples. */
export function loadOf(samples: readonly LoadSample[]): Load | null {
  const [first, last] = [samples[0], samples.at(-1)];
  if (first === undefined || last === undefined || last.atMs <= first.atMs) return null;
  const mean = (name: 'activeSessions' | 'connections'): number =>
    samples.reduce((sum, sample) => sum + sample[name], 0) / samples.length;
  return {
    cpu: Math.max(0, last.cpuMs - first.cpuMs) / (last.atMs - first.atMs),
    activeSessions: mean('activeSessions'),
    connections: mean('connections'),
  };
}

/** User and system time from `/proc/PID/stat`, which counts in hundredths of a second. */
export function cpuMsOf(stat: string): number {
  // The second field is the program's name in parentheses, and may contain anything.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[11]) + Number(fields[12])) * 10;
}
