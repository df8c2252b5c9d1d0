/** Kills the primary under load, and measures the outage at a client. */
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '../../test/support/mysql/mysqld-sandbox.ts';
import type { CheckedWriter } from './checked-writer.ts';
import type { Group } from './group.ts';
import { type Product, signalAll, waitUntilApplied } from './subjects.ts';
import { type Load, run } from './sysbench.ts';

const GIVE_UP_MS = 600_000;

export async function measureFailover(
  product: Product,
  writer: CheckedWriter,
  { load, returns }: { readonly load: Load; readonly returns: boolean },
) {
  const [primary] = await product.servers();
  const { epoch } = await product.status();
  const stop = new AbortController();
  const writing = writer.run(stop.signal);
  // It is still running at the kill, and ends with an error then.
  const loading = run(primary, { ...load, seconds: load.seconds + 60 }, stop.signal).catch(
    (error) => error,
  );
  const held: number[] = [];
  let outage: Awaited<ReturnType<typeof kill>>;
  let samples: Awaited<ReturnType<typeof watch>>;
  try {
    samples = await Promise.race([
      watch(product, load.seconds, stop.signal),
      loading.then((error) => Promise.reject(error)),
    ]);
    if ((await product.status()).epoch !== epoch)
      throw new Error('the primary changed before it was killed');
    outage = await kill(product, writer, returns ? null : held);
  } finally {
    stop.abort();
    signalAll(held, 'SIGCONT');
  }
  await Promise.all([writing, loading]);
  const servers = await product.servers();
  await waitUntilApplied(servers);
  const missing = await Promise.all(servers.map((it) => writer.missingOn(it)));
  const after = await product.status();
  return {
    workload: load.workload,
    oldPrimary: returns ? 'returns' : 'stays-down',
    ...outage,
    reportedMs: after.lastFailover.unavailableMs,
    epochs: after.epoch - epoch,
    acknowledgedRows: writer.acknowledged.length,
    missingRows: Math.max(...missing),
    samples,
  };
}

/** What the status says every two seconds. */
async function watch(product: Product, seconds: number, signal: AbortSignal) {
  const samples = [];
  const endsAtMs = performance.now() + seconds * 1_000;
  while (performance.now() < endsAtMs) {
    await sleep(Math.max(0, Math.min(2_000, endsAtMs - performance.now())), undefined, { signal });
    const { estimatedFailover, conditions } = await product.status();
    const throttled = conditions.some(({ reason }) => reason === 'WritesThrottled');
    samples.push({ ...estimatedFailover, throttled });
  }
  return samples;
}

/** @param held null to kill only mysqld; otherwise collects the processes that were stopped */
export async function kill(product: Product, writer: CheckedWriter, held: number[] | null) {
  const before = await product.status();
  const { mysqldPid, agentPid } = before.members.find(({ name }) => name === before.primary).local;
  const known = new Set(product.pids());
  const killedAtMs = performance.now();
  signalAll(held === null ? [mysqldPid] : [agentPid, mysqldPid], 'SIGKILL');
  const { acknowledged } = writer;
  const resumed = () => acknowledged.findIndex(({ sentAtMs }) => sentAtMs > killedAtMs);
  // The status follows the members with a delay, and must have seen the outage before it is read.
  while (resumed() < 0 || !hasFailedOver(await product.status(), before)) {
    if (performance.now() - killedAtMs > GIVE_UP_MS) throw new Error('writes did not resume');
    await sleep(100);
    if (held === null) continue;
    // The local runtime restarts the agent. It is stopped before it has done anything.
    const started = product.pids().filter((pid) => !known.has(pid) && !held.includes(pid));
    signalAll(started, 'SIGSTOP');
    held.push(...started);
  }
  const [last, first] = acknowledged.slice(resumed() - 1);
  return {
    outageMs: Math.round(first.atMs - last.atMs),
    sinceKillMs: Math.round(first.atMs - killedAtMs),
    estimated: before.estimatedFailover,
  };
}

function hasFailedOver(now, before): boolean {
  return now.primary !== undefined && now.lastFailover?.at !== before.lastFailover?.at;
}

/** The writer tries the members in turn, so the outage includes no delay of a router. */
export async function measureGroupFailover(
  group: Group,
  writer: CheckedWriter,
  { load, returns }: { readonly load: Load; readonly returns: boolean },
): Promise<{ outageMs: number; missingRows: number }> {
  const [primary] = await group.servers();
  const stop = new AbortController();
  const writing = writer.run(stop.signal);
  const loading = run(primary, { ...load, seconds: load.seconds + 60 }, stop.signal);
  await Promise.race([sleep(load.seconds * 1_000), loading]);
  const killedAtMs = performance.now();
  const restart = group.killPrimary();
  const resumed = () => writer.acknowledged.findIndex(({ sentAtMs }) => sentAtMs > killedAtMs);
  const hasResumed = eventually('writes resume', () => resumed() >= 0, GIVE_UP_MS);
  await Promise.all([hasResumed.finally(() => stop.abort()), writing, returns && restart()]);
  if (!returns) await restart();
  const servers = await group.servers();
  await waitUntilApplied(servers);
  const missing = await Promise.all(servers.map((it) => writer.missingOn(it)));
  const [last, first] = writer.acknowledged.slice(resumed() - 1);
  return { outageMs: Math.round(first.atMs - last.atMs), missingRows: Math.max(...missing) };
}
