/**
 * The zones of the members. Since 1.35, Kubernetes copies the node's label to the pod. Otherwise
 * the node is read, and only for a cluster whose `spec.primary` names zones.
 */
import { MOST_VOTERS, memberNames, memo, recordOf } from '@radondb/api';
import type { KubeReader } from '@radondb/kube';
import { objectKey } from '@radondb/kube/clusters';
import { NODES } from '@radondb/kube/resources';
import type { Observation } from '../observation.ts';

export const ZONE_LABEL = 'topology.kubernetes.io/zone';

/** A node rarely changes its zone, but a missing label or permission may be added at any time. */
const KEEP_MS = { found: 3_600_000, missing: 30_000 };
const READ_MS = 2_000;

type Reader = Pick<KubeReader, 'list'>;

const known = memo<{ readonly zone: string | undefined; readonly untilMs: number }>();

/** @throws the signal's reason */
export async function observeZones(
  client: Reader | undefined,
  { cluster, objects, nowMs }: Pick<Observation, 'cluster' | 'objects' | 'nowMs'>,
  signal: AbortSignal,
): Promise<Pick<Observation, 'zones'>> {
  const selectors = Object.values(recordOf(recordOf(cluster['spec'])['primary']));
  if (selectors.every((it) => recordOf(it)['zones'] === undefined)) return {};
  const zones = new Map<string, string>();
  for (const member of memberNames(cluster, MOST_VOTERS)) {
    const pod = objects.get(objectKey('Pod', member));
    const { nodeName } = recordOf(pod?.['spec']);
    const canRead = client !== undefined && typeof nodeName === 'string';
    const zone =
      pod?.metadata.labels?.[ZONE_LABEL] ??
      (canRead ? await zoneOfNode(client, nodeName, { nowMs, signal }) : undefined);
    if (zone !== undefined) zones.set(member, zone);
  }
  return { zones };
}

async function zoneOfNode(
  client: Reader,
  name: string,
  { nowMs, signal }: { readonly nowMs: number; readonly signal: AbortSignal },
): Promise<string | undefined> {
  const last = known.get(name);
  if (last !== undefined && nowMs < last.untilMs) return last.zone;
  const zone = await client
    .list(NODES, { fieldSelector: `metadata.name=${name}` }, { signal, timeoutMs: READ_MS })
    .then(
      ({ items }) => items[0]?.metadata.labels?.[ZONE_LABEL],
      // A controller that is limited to one namespace may not read nodes.
      () => last?.zone,
    );
  signal.throwIfAborted();
  known.set(name, { zone, untilMs: nowMs + KEEP_MS[zone === undefined ? 'missing' : 'found'] });
  return zone;
}
