/**
 * The zones of the members. Since 1.35, Kubernetes copies the node's label to the pod. Otherwise
 * the node is read.
 */
import { MAX_VOTERS, memberNames, memo, recordOf } from '@radondb/api';
import type { KubeReader } from '@radondb/kube';
import { objectKey } from '@radondb/kube/clusters';
import { NODES } from '@radondb/kube/resources';
import type { Observation } from '../observation.ts';

export const ZONE_LABEL = 'topology.kubernetes.io/zone';

/**
 * A node rarely changes its zone, but a missing label or permission may be added at any time.
 * That is urgent only if `spec.primary` names zones.
 */
const KEEP_MS = { found: 3_600_000, missing: 600_000, needed: 30_000 };
const READ_MS = 2_000;

type Reader = Pick<KubeReader, 'list'>;

const known = memo<{ readonly zone: string | undefined; readonly readAtMs: number }>();

/** @throws the signal's reason */
export async function observeZones(
  client: Reader | undefined,
  { cluster, objects, nowMs }: Pick<Observation, 'cluster' | 'objects' | 'nowMs'>,
  signal: AbortSignal,
): Promise<Pick<Observation, 'zones'>> {
  const selectors = Object.values(recordOf(recordOf(cluster['spec'])['primary']));
  const isNeeded = selectors.some((it) => recordOf(it)['zones'] !== undefined);
  const retryMs = isNeeded ? KEEP_MS.needed : KEEP_MS.missing;
  const zones = new Map<string, string>();
  for (const member of memberNames(cluster, MAX_VOTERS)) {
    const pod = objects.get(objectKey('Pod', member));
    const { nodeName } = recordOf(pod?.['spec']);
    const canRead = client !== undefined && typeof nodeName === 'string';
    const zone =
      pod?.metadata.labels?.[ZONE_LABEL] ??
      (canRead ? await zoneOfNode(client, nodeName, { nowMs, retryMs, signal }) : undefined);
    if (zone !== undefined) zones.set(member, zone);
  }
  return { zones };
}

async function zoneOfNode(
  client: Reader,
  name: string,
  {
    nowMs,
    retryMs,
    signal,
  }: { readonly nowMs: number; readonly retryMs: number; readonly signal: AbortSignal },
): Promise<string | undefined> {
  const last = known.get(name);
  const keepMs = last?.zone === undefined ? retryMs : KEEP_MS.found;
  if (last !== undefined && nowMs < last.readAtMs + keepMs) return last.zone;
  const zone = await client
    .list(NODES, { fieldSelector: `metadata.name=${name}` }, { signal, timeoutMs: READ_MS })
    .then(
      ({ items }) => items[0]?.metadata.labels?.[ZONE_LABEL],
      // A controller that is limited to one namespace may not read nodes.
      () => last?.zone,
    );
  signal.throwIfAborted();
  known.set(name, { zone, readAtMs: nowMs });
  return zone;
}
