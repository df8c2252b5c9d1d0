/** Plans the writes that bring a cluster's Kubernetes objects to their desired state. Pure. */

import {
  binlogServiceName,
  clusterLabels,
  configMapName,
  readersSetName,
  recordOf,
  statefulSetName,
  textOf,
} from '@radondb/api';
import type { KubeObject } from '@radondb/kube';
import { objectKey } from '@radondb/kube/clusters';
import { type Action, EVENT_REASONS, normalEvent } from '../actions.ts';
import { isRequested } from '../facts/requests.ts';
import { ignoredRestarts } from '../facts/rollout-restart.ts';
import type { Observation } from '../observation.ts';
import { covers } from '../resources/covers.ts';
import { RESTART_ANNOTATION } from '../resources/metadata.ts';
import type { ClusterModel, DesiredObject } from '../resources/model.ts';
import { desiredObjects } from '../resources/objects.ts';
import {
  AGENT_ANNOTATION,
  type Annotations,
  matchesTemplate,
  podTemplate,
  REVISION_ANNOTATION,
  readerTemplate,
} from '../resources/pod-template.ts';
import { respelledModels } from '../resources/respelled.ts';
import { canBeApplied, isApplied } from './admitted.ts';

export interface ObjectsPlan {
  readonly actions: readonly Action[];
  /** Name of the cluster. */
  readonly cluster: string;
  readonly voters: TemplatePlan;
  /** Null if the cluster has no StatefulSet for readers. */
  readonly readers: TemplatePlan | null;
}

export interface TemplatePlan {
  /** The annotations of the template, with the revisions that pods should have. */
  readonly annotations: Annotations;
  /** A pod that is deleted now comes back with those revisions. */
  readonly isTemplateSeen: boolean;
  /**
   * Whether a pod's revisions differ only in the ID of a restart that is no longer requested, or in
   * the spelling of image names if that may differ.
   */
  readonly isEquivalent: (pod: Annotations, maySpellingDiffer: boolean) => boolean;
}

export function planObjects(observation: Observation, model: ClusterModel): ObjectsPlan {
  const set = observation.objects.get(objectKey('StatefulSet', statefulSetName(model.name)));
  const readers = observation.objects.get(objectKey('StatefulSet', readersSetName(model.name)));
  const hasRelabeledPod = [...observation.objects.values()].some(
    ({ kind, metadata }) => kind === 'Pod' && !covers(metadata.labels, clusterLabels(model.name)),
  );
  const desired = desiredObjects({
    ...model,
    hasRelabeledPod,
    ignoredRestarts: ignoredRestarts(observation),
  });
  const actions = desired
    .map((it) => actionFor(it, observation))
    .filter((action) => action !== null);
  actions.push(...unwantedObjects(observation, desired));
  const map = objectKey('ConfigMap', configMapName(model.name));
  const isNew = set === undefined && !observation.objects.has(map);
  const resources = model.readers?.resources;
  const isRestarting = isRequested(observation, 'restart');
  return {
    actions: isNew ? [...actions, created(model)] : actions,
    cluster: model.name,
    voters: templatePlan(set, model, isRestarting, podTemplate),
    readers:
      resources === undefined
        ? null
        : templatePlan(readers, model, isRestarting, (it) => readerTemplate(it, resources)),
  };
}

function unwantedObjects(
  { objects, cluster }: Observation,
  desired: readonly DesiredObject[],
): readonly Action[] {
  const wanted = desired.map(({ object }) => objectKey(object.kind, object.metadata.name));
  const binlog = objectKey('Service', binlogServiceName(cluster));
  return [...objects]
    .filter(([key, { kind }]) => kind === 'NetworkPolicy' || key === binlog)
    .filter(([key]) => !wanted.includes(key))
    .flatMap(([key, { metadata }]): readonly Action[] => {
      const { name, uid, ownerReferences = [], deletionTimestamp } = metadata;
      const isOwned = ownerReferences.some((owner) => owner.uid === cluster.metadata.uid);
      if (!isOwned || deletionTimestamp !== undefined) return [];
      return [{ do: key === binlog ? 'delete-service' : 'delete-network-policy', name, uid }];
    });
}

function templatePlan(
  set: KubeObject | undefined,
  model: ClusterModel,
  isRestarting: boolean,
  template: typeof podTemplate,
): TemplatePlan {
  const wanted = template(model);
  const equivalents = new Map<string, readonly Annotations[]>();
  return {
    annotations: wanted.metadata.annotations,
    isTemplateSeen: set !== undefined && isSeen(set, wanted.metadata.annotations),
    isEquivalent(pod, maySpellingDiffer) {
      // Removing the annotation, or setting it back to an earlier ID, must restart nothing.
      const own = isRestarting ? model : { ...model, restart: textOf(pod[RESTART_ANNOTATION]) };
      const key = `${maySpellingDiffer} ${own.restart}`;
      const found = equivalents.getOrInsertComputed(key, () =>
        [own, ...(maySpellingDiffer ? respelledModels(own) : [])].map(
          (it) => template(it).metadata.annotations,
        ),
      );
      return found.some((it) => matchesTemplate(pod, it));
    },
  };
}

function actionFor({ resource, object }: DesiredObject, observation: Observation): Action | null {
  const { name } = object.metadata;
  const found = observation.objects.get(objectKey(resource.kind, name));
  // A later plan recreates it after the deletion has finished.
  if (found?.metadata.deletionTimestamp !== undefined) return null;
  if (isApplied(observation, object, found)) return null;
  if (resource.kind === 'StatefulSet' && found !== undefined && !canBeApplied(found, object)) {
    return { do: 'recreate-stateful-set', name, uid: found.metadata.uid };
  }
  return { do: 'apply', desired: { resource, object } };
}

function isSeen(set: KubeObject, wanted: Annotations): boolean {
  const template = recordOf(recordOf(set['spec'])['template']);
  const annotations = recordOf(recordOf(template['metadata'])['annotations']);
  const observed = Number(recordOf(set['status'])['observedGeneration'] ?? 0);
  return (
    [REVISION_ANNOTATION, AGENT_ANNOTATION].every((key) => annotations[key] === wanted[key]) &&
    observed >= (set.metadata.generation ?? 0)
  );
}

function created(model: ClusterModel): Action {
  const note = `Created the resources of ${model.name}; starting ${model.members.length} members`;
  return normalEvent(EVENT_REASONS.created, 'Create', note);
}
