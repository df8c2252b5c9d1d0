import { isInDefaultRegistry, recordOf, recordsIn, statefulSetName } from '@radondb/api';
import { objectKey } from '@radondb/kube/clusters';
import type { Observation } from '../observation.ts';

/**
 * The agent image for a cluster's pod template. The default name cannot be pulled, so it never
 * replaces another name: the next pod that Kubernetes recreated would not start. Pure.
 */
export function agentImageFor(
  name: string,
  objects: Observation['objects'],
  configured: string,
): string {
  if (!isInDefaultRegistry(configured)) return configured;
  const set = objects.get(objectKey('StatefulSet', statefulSetName(name)));
  // While the StatefulSet is being recreated, only its pods show the image.
  const templates =
    set === undefined
      ? [...objects.values()].filter(({ kind }) => kind === 'Pod')
      : [recordOf(set['spec'])['template']];
  const images = templates.flatMap((it) => installerImageOf(recordOf(it)['spec']) ?? []);
  return images.find((image) => !isInDefaultRegistry(image)) ?? configured;
}

export const INSTALLER = 'install-agent';

export function installerImageOf(podSpec: unknown): string | undefined {
  const { initContainers } = recordOf(podSpec);
  const containers = recordsIn(initContainers);
  const image = containers.find(({ name }) => name === INSTALLER)?.['image'];
  return typeof image === 'string' ? image : undefined;
}
