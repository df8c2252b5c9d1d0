/** Closes the sessions that are about to exhaust the container's memory: `spec.ha.memoryGuard`. */
import { formatBytes } from '@radondb/api';
import type { Session } from '@radondb/mysql/client';
import { messageOf, tick } from '@radondb/runtime';
import { findMemoryCgroup, type MemoryCgroup } from '../../config/memory-cgroup.ts';
import { untilEnabled } from '../../config/until-enabled.ts';
import { endSession } from '../../ha/mysqld/sql/disk-writers.ts';
import type { BackgroundTask, TaskContext } from '../../tasks/task.ts';
import { MemoryUsage } from './core/memory-usage.ts';
import { isMemoryCounted, sampleMemory } from './session-memory.ts';

/** One query can allocate a gigabyte in a second. */
const ROUND_MS = { withoutClients: 500, steady: 100, growing: 20 } as const;
const GROWING_FOR_MS = 1_000;
const QUERY_MS = 5_000;

export function memoryGuard(findCgroup = findMemoryCgroup): BackgroundTask {
  return {
    name: 'memory-guard',
    runsOn: 'any-role',
    async run(signal, context) {
      const { config } = context;
      const limitBytes = config.memoryLimitBytes ?? 0;
      const isEnabled = (): boolean => config.memoryGuard === true && limitBytes > 0;
      for (;;) {
        await untilEnabled(config, isEnabled, signal);
        if (signal.aborted) return;
        const cgroup = findCgroup();
        if (cgroup === null) throw new Error("cannot read the container's memory cgroup");
        const watch = new MemoryWatch(context, cgroup, limitBytes);
        while (!signal.aborted && isEnabled()) await tick(await watch.round(signal), signal);
      }
    },
  };
}

class MemoryWatch {
  readonly #context: TaskContext;
  readonly #cgroup: MemoryCgroup;
  #usage: MemoryUsage;
  #hasCheckedInstruments = false;
  #grewAtMs = Number.NEGATIVE_INFINITY;
  #isFailing = false;

  constructor(context: TaskContext, cgroup: MemoryCgroup, limitBytes: number) {
    this.#context = context;
    this.#cgroup = cgroup;
    this.#usage = new MemoryUsage(limitBytes);
  }

  /** Returns the time until the next round. */
  async round(signal: AbortSignal): Promise<number> {
    const { sql, log, clock, view } = this.#context;
    if (this.#usage.hasGrown(this.#cgroup.heldBytes())) {
      const use = { what: 'check the memory of the sessions', deadlineMs: QUERY_MS, signal };
      try {
        await sql.use(use, (session) => this.#check(session));
        this.#isFailing = false;
        this.#grewAtMs = clock.monotonicMs();
      } catch (error) {
        // A failed task is restarted only after seconds, which is too late.
        if (!this.#isFailing && !signal.aborted)
          log.warn({ error: messageOf(error) }, `cannot ${use.what}`);
        this.#isFailing = true;
      }
    }
    if (clock.monotonicMs() - this.#grewAtMs < GROWING_FOR_MS) return ROUND_MS.growing;
    return view.observation()?.connections === 0 ? ROUND_MS.withoutClients : ROUND_MS.steady;
  }

  async #check(session: Session): Promise<void> {
    const { log, clock, disconnections, view } = this.#context;
    if (!this.#hasCheckedInstruments && !(await isMemoryCounted(session)))
      log.warn({}, 'the memory guard cannot work, because the memory/sql instruments are disabled');
    this.#hasCheckedInstruments = true;
    const limitBytes = this.#cgroup.usableBytes() ?? this.#usage.limitBytes;
    if (limitBytes !== this.#usage.limitBytes) this.#usage = new MemoryUsage(limitBytes);
    const cgroup = this.#cgroup;
    const counted = await sampleMemory(session, (it) =>
      cgroup.touchedBy(view.mysqldPid() ?? 0, it),
    );
    const sample = { ...counted, heldBytes: cgroup.heldBytes(), hugeBytes: cgroup.hugeBytes() };
    for (const { id, usedBytes } of this.#usage.toEnd(sample, clock.monotonicMs())) {
      const ended = await endSession(session, id);
      this.#usage.recordEnded(id, clock.monotonicMs());
      if (ended === null) continue;
      log.warn(
        { session: ended, bytes: usedBytes, containerBytes: sample.heldBytes },
        'closed a session that was about to exhaust the memory',
      );
      const detail = `connection ${id} of ${ended.user} used about ${formatBytes(usedBytes)} for ${ended.statement}`;
      disconnections.record('agent', 'MemoryLimit', 1, detail);
    }
  }
}
