/**
 * Asks whether the nodes of local volumes still exist. Nodes and PersistentVolumes are not cached:
 * they are read only for a member that cannot be scheduled, and only if the spec asks for it.
 */

import { possibleMembers, recordOf, recordsIn } from '@radondb/api';
import { isNotFound, type KubeObject, type KubeReader, type Selection } from '@radondb/kube';
import { NODES, PERSISTENT_VOLUMES } from '@radondb/kube/resources';
import { messageOf } from '@radondb/runtime';
import type { NodeVerdict, Observation } from '../observation.ts';
import { podOf, whyUnscheduled } from './state.ts';
import { volumeOf } from './volume.ts';

const OUT_OF_SERVICE = 'node.kubernetes.io/out-of-service';
/** Labels that name one node: `kubernetes.io/hostname`, and those of local CSI drivers. */
const NODE_LABEL = /\/(hostname|node|node-?name|node-?id)$/i;

type Reader = Pick<KubeReader, 'get' | 'list'>;

/** @throws the signal's reason */
export async function observeNodes(
  client: Reader | undefined,
  seen: Pick<Observation, 'cluster' | 'objects'>,
  signal: AbortSignal,
): Promise<Pick<Observation, 'nodes'>> {
  const { replaceLostMembers } = recordOf(recordOf(seen.cluster['spec'])['ha']);
  if (client === undefined || recordOf(replaceLostMembers)['enabled'] !== true) return {};
  const nodes = new Map<string, NodeVerdict>();
  for (const member of possibleMembers(seen.cluster)) {
    if (whyUnscheduled(podOf(seen, member)) === null) continue;
    const volume = volumeOf(seen, member);
    if (volume === null || volume.volumeName === null || volume.isTerminating) continue;
    try {
      const why = await whyGone(client, volume.volumeName, signal);
      if (why !== null) nodes.set(member, { is: 'gone', why });
    } catch (error) {
      signal.throwIfAborted();
      const cause = messageOf(error);
      const why = isNotFound(error) ? `its volume ${volume.volumeName} does not exist` : cause;
      nodes.set(member, { is: 'unknown', why });
    }
  }
  return { nodes };
}

async function whyGone(client: Reader, name: string, signal: AbortSignal): Promise<string | null> {
  const node = nodeOfVolume(await client.get(PERSISTENT_VOLUMES, { name }, { signal }));
  if (node === null) return null;
  const { items } = await client.list(NODES, node.selection, { signal });
  if (items.length === 0) return `no longer exists (${node.name})`;
  const isOff = (it: KubeObject): boolean =>
    recordsIn(recordOf(it['spec'])['taints']).some(({ key }) => key === OUT_OF_SERVICE);
  return items.every(isOff) ? `is out of service (${node.name})` : null;
}

/** The one node that can mount the volume. Null for a volume that can move, as within a zone. */
export function nodeOfVolume(
  volume: KubeObject,
): { readonly name: string; readonly selection: Selection } | null {
  const { required } = recordOf(recordOf(volume['spec'])['nodeAffinity']);
  const [term, ...alternatives] = recordsIn(recordOf(required)['nodeSelectorTerms']);
  if (term === undefined || alternatives.length > 0) return null;
  const requirements = [...recordsIn(term['matchExpressions']), ...recordsIn(term['matchFields'])];
  for (const { key, operator, values } of requirements) {
    if (operator !== 'In' || !Array.isArray(values) || values.length !== 1) continue;
    const name = String(values[0]);
    const selector = `${String(key)}=${name}`;
    if (key === 'metadata.name') return { name, selection: { fieldSelector: selector } };
    if (NODE_LABEL.test(String(key))) return { name, selection: { labelSelector: selector } };
  }
  return null;
}
