/** Whether the machine has starved the agents, by the kernel's account and not by their logs. */
import { readFileSync } from 'node:fs';
import { processesOf } from '../../chaos/process-check.ts';

const EVERY_MS = 100;
const SEARCH_EVERY = 10;
/** Half of the 300 ms that a lease has left when its renewal is due. */
const STARVED_MS = 150;
/** A lease lasts 400 ms, and its loss is logged 100 ms later. */
const LOOK_BACK_MS = 500;
/** An agent does not log a stall of this length. */
const UNLOGGED_MS = 200;
const LATE = /event loop stalled|lost contact with the quorum|did not answer within/;

/** Between two unix times, a process was ready to run for `waitedMs` without a processor. */
export interface Wait {
  readonly pid: number;
  readonly fromMs: number;
  readonly toMs: number;
  readonly waitedMs: number;
}

/** The warnings of a log, without deadlines that were missed while an agent was starved. */
export function unexcusedWarnings(records, waits: readonly Wait[]) {
  const wasStarved = ({ time, stoodStillMs = 0 }) => {
    const atMs = new Date(time).getTime();
    const sinceMs = atMs - (stoodStillMs || LOOK_BACK_MS);
    // Waiting must explain half of a stall, or the part that made it long enough to be logged.
    const neededMs = stoodStillMs
      ? Math.min(stoodStillMs / 2, stoodStillMs - UNLOGGED_MS)
      : STARVED_MS;
    // The kernel counts a wait when it ends, which can be after another agent's warning.
    const near = waits.filter((it) => it.toMs >= sinceMs && it.fromMs - it.waitedMs <= atMs);
    return Map.groupBy(near, ({ pid }) => pid)
      .values()
      .some((own) => own.reduce((sum, it) => sum + it.waitedMs, 0) >= neededMs);
  };
  return records.filter(
    (it) => it.level >= 40 && !(LATE.test(`${it.msg} ${it.error}`) && wasStarved(it)),
  );
}

/** Of the main thread, in milliseconds: how long it has run, and has waited for a processor. */
function timesOf(pid: number): number[] {
  try {
    return readFileSync(`/proc/${pid}/schedstat`, 'utf8')
      .split(' ')
      .map((ns) => Number(ns) / 1e6);
  } catch {
    return [];
  }
}

/** Samples the agents of a data folder until `stop` is called. */
export function watchStarvation(dataFolder: string) {
  const waits: Wait[] = [];
  const totals = new Map<number, number>();
  let [fromMs, ranMs, turn] = [Date.now(), timesOf(process.pid)[0] ?? 0, 0];
  const timer = setInterval(() => {
    const [toMs, ranNowMs] = [Date.now(), timesOf(process.pid)[0] ?? 0];
    // A virtual machine that is paused has no run queue, but it delays this timer.
    const lateMs = toMs - fromMs - EVERY_MS - (ranNowMs - ranMs);
    if (lateMs >= STARVED_MS) waits.push({ pid: process.pid, fromMs, toMs, waitedMs: lateMs });
    for (const { pid, words } of turn++ % SEARCH_EVERY === 0 ? processesOf(dataFolder) : [])
      if (words.includes('--cluster-config') && !totals.has(pid)) totals.set(pid, 0);
    for (const [pid, before] of totals) {
      const [, total = before] = timesOf(pid);
      waits.push({ pid, fromMs, toMs, waitedMs: total - before });
      totals.set(pid, total);
    }
    [fromMs, ranMs] = [toMs, ranNowMs];
  }, EVERY_MS).unref();
  return { waits, stop: () => clearInterval(timer) };
}
