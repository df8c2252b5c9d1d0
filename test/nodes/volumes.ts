/** Folders on the nodes' disks as PersistentVolumes that are there before they are asked for. */
import { chmod, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { applyTo, type ControlPlane } from './control-plane.ts';
import type { RealNode } from './node.ts';

/** Per node. None is reused, and a run of all scenarios needs more than 16. */
const VOLUMES = 40;

export async function makeVolumes(
  kubectl: ControlPlane['kubectl'],
  nodes: readonly RealNode[],
): Promise<void> {
  const volumes: object[] = [];
  for (const node of nodes) {
    for (let index = 0; index < VOLUMES; index += 1) {
      const path = join(node.folder, 'volumes', String(index));
      await mkdir(path, { recursive: true });
      await chmod(path, 0o755);
      volumes.push(volume(node.place.name, index, path));
    }
  }
  const [first] = nodes;
  if (first !== undefined) await applyTo(kubectl, join(first.folder, 'volumes.json'), volumes);
}

function volume(node: string, index: number, path: string): object {
  const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: [node] }];
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: `${node}-${index}` },
    spec: {
      storageClassName: 'local',
      capacity: { storage: '100Gi' },
      accessModes: ['ReadWriteOnce'],
      local: { path },
      persistentVolumeReclaimPolicy: 'Retain',
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    },
  };
}
