/** Reports how full the volume is, so that the controller can expand or shrink it. */
import { lstat, opendir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { anySignal, tick, tickOrThrow } from '@radondb/runtime';
import { nullIfMissing, spaceOf } from '@radondb/runtime/files';
import { mysqldLayout } from '../../ha/mysqld/layout.ts';
import type { BackgroundTask, TaskContext } from '../../tasks/task.ts';

const SPACE_EVERY_MS = 1_000;
const DATA_EVERY_MS = 10_000;
/** While no transaction commits. */
const IDLE_DATA_EVERY_MS = 60_000;
/** The pause after measuring the data is at least this many times its duration. */
const PAUSE_FACTOR = 100;
const LONGEST_PAUSE_MS = 600_000;
const LOG_FILE = /^(binlog|relay-log)\.\d+$/;

export const volumeUsage: BackgroundTask = {
  name: 'volume-usage',
  runsOn: 'always',
  async run(signal, context) {
    let data: { dataBytes?: number } = {};
    const failed = new AbortController();
    const running = anySignal(signal, failed.signal);
    const followSpace = async (): Promise<void> => {
      while (!running.aborted) {
        context.setReport({ volume: { ...(await spaceOf(context.config.directory)), ...data } });
        await tick(SPACE_EVERY_MS, running);
      }
    };
    const measuring = followData(context, running, (measured) => (data = measured));
    await Promise.all([followSpace(), measuring]).finally(() => failed.abort());
  },
};

/** Replicas measure too, so that the size is known right after a switchover. */
async function followData(
  { config, clock, view }: TaskContext,
  signal: AbortSignal,
  onMeasured: (data: { dataBytes?: number }) => void,
): Promise<void> {
  const { data } = mysqldLayout(config.directory);
  while (!signal.aborted) {
    const beganAtMs = clock.monotonicMs();
    const executed = view.observation()?.executed;
    const hasData = view.role() !== null;
    onMeasured(hasData ? { dataBytes: await dataBytesIn(data, signal) } : {});
    const pauseMs = Math.max(DATA_EVERY_MS, PAUSE_FACTOR * (clock.monotonicMs() - beganAtMs));
    const untilNextMs = hasData ? Math.min(LONGEST_PAUSE_MS, pauseMs) : SPACE_EVERY_MS;
    await delay(untilNextMs, undefined, { signal });
    const isIdle = (): boolean =>
      view.role() !== null && String(view.observation()?.executed) === String(executed);
    while (hasData && isIdle() && clock.monotonicMs() < beganAtMs + IDLE_DATA_EVERY_MS)
      await tickOrThrow(DATA_EVERY_MS, signal);
  }
}

/** One file at a time, because raft's fsync uses the same thread pool. */
export async function dataBytesIn(folder: string, signal: AbortSignal): Promise<number> {
  let bytes = 0;
  // A table or a schema can be dropped at any moment.
  for await (const entry of (await opendir(folder).catch(nullIfMissing)) ?? []) {
    signal.throwIfAborted();
    const path = join(folder, entry.name);
    if (entry.isDirectory()) bytes += await dataBytesIn(path, signal);
    else if (!LOG_FILE.test(entry.name))
      bytes += (await lstat(path).catch(nullIfMissing))?.size ?? 0;
  }
  return bytes;
}
