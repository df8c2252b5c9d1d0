/** Measures the write rate, counted until both replicas have applied everything. */
import { type Subject, waitUntilApplied } from './subjects.ts';
import { type Load, run } from './sysbench.ts';

export async function measureThroughput(subject: Subject, load: Load) {
  const servers = await subject.servers();
  await waitUntilApplied(servers);
  const cpuBefore = await subject.cpuMs();
  const beganAtMs = performance.now();
  const transactions = await run(servers[0], load);
  const loadedAtMs = performance.now();
  await waitUntilApplied(servers);
  const endedAtMs = performance.now();
  const cpu = Object.entries(await subject.cpuMs()).map(([kind, ms]) => [
    kind,
    Math.round((1_000 * (ms - cpuBefore[kind])) / transactions),
  ]);
  return {
    transactions,
    drainMs: Math.round(endedAtMs - loadedAtMs),
    sustainedPerSecond: Math.round((1_000 * transactions) / (endedAtMs - beganAtMs)),
    cpuUsPerTransaction: Object.fromEntries(cpu),
  };
}
