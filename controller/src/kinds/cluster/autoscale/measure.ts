/** Sums up the load of the members that serve reads. Pure. */
import { isReaderName, readerNames, readQuantity } from '@radondb/api';
import type { ClusterView } from '@radondb/api/status';
import type { Autoscale } from '@radondb/api/v1';
import type { PodFacts } from '../facts/pods.ts';
import type { Measurement } from './decide.ts';

const METRICS = ['cpu', 'activeSessions', 'connections'] as const;

/**
 * The total counts, not the busiest member: connections that stay where they are after a reader
 * was added do not cause another one. Null: no member serves reads.
 */
export function measure(input: {
  readonly name: string;
  readonly view: ClusterView;
  readonly pods: readonly PodFacts[];
  readonly readers: number;
  readonly target: Autoscale['target'];
}): Measurement | null {
  const { name, view, pods, target } = input;
  const readers = readerNames(name, input.readers);
  const writer = view.site?.role === 'standby' ? null : view.log?.primary;
  const serving = view.ready.filter((it) => it !== writer && !view.lagging.includes(it));
  if (serving.length === 0) return null;
  const loads = serving.flatMap((it) => view.members.get(it)?.load ?? []);
  const [highest] = METRICS.flatMap((metric) => {
    const each = readQuantity(String(target[metric] ?? ''));
    const total = loads.reduce((sum, load) => sum + load[metric], 0);
    return each === null ? [] : [{ metric, demand: total / each }];
  }).toSorted((a, b) => b.demand - a.demand);
  if (highest === undefined) return null;
  const pod = pods.find((it) => it.name === readers.at(-1));
  const last = view.members.get(readers.at(-1) ?? '');
  const connections = (last?.mysql?.connections ?? 0) + (last?.proxyConnections ?? 0);
  const isIdle = last?.draining === true && connections === 0;
  return {
    ...highest,
    voters: serving.filter((it) => !isReaderName(name, it)).length,
    unmeasured: serving.filter((it) => view.members.get(it)?.load === undefined),
    isReaderStarting: readers.some((it) => !view.ready.includes(it)),
    isDrained: pod?.isRunning !== true || (isIdle && pod.isReady !== true),
  };
}
