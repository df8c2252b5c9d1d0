import type { KubeObject } from '../object.ts';

/** The field names that differ between the two Event APIs, as [events.k8s.io/v1, core v1]. */
const RENAMED: readonly (readonly [string, string])[] = [
  ['note', 'message'],
  ['regarding', 'involvedObject'],
  ['reportingController', 'reportingComponent'],
  ['deprecatedSource', 'source'],
  ['deprecatedFirstTimestamp', 'firstTimestamp'],
  ['deprecatedLastTimestamp', 'lastTimestamp'],
  ['deprecatedCount', 'count'],
];

export function eventFromCore(object: KubeObject): KubeObject {
  return rename({ ...object, apiVersion: 'events.k8s.io/v1' }, (newer, core) => [core, newer]);
}

export function eventToCore(object: KubeObject): KubeObject {
  const event = rename({ ...object, apiVersion: 'v1' }, (newer, core) => [newer, core]);
  // kube-apiserver writes missing timestamps as null. Without them, `kubectl get events
  // --sort-by=.lastTimestamp` prints nothing.
  return { firstTimestamp: null, lastTimestamp: null, ...event };
}

function rename(
  object: KubeObject,
  order: (newer: string, core: string) => [string, string],
): KubeObject {
  const result = { ...object };
  for (const [newer, core] of RENAMED) {
    const [from, to] = order(newer, core);
    if (result[from] !== undefined && result[from] !== null) result[to] = result[from];
    delete result[from];
  }
  return result;
}
