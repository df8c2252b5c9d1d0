import { DATA_VOLUME, membersServiceName, readersSetName, statefulSetName } from '@radondb/api';
import { STATEFUL_SETS } from '@radondb/kube/resources';
import {
  claimLabels,
  IGNORED_RESTART_ANNOTATION,
  memberSelector,
  objectOf,
  readerSelector,
} from './metadata.ts';
import type { ClusterModel, DesiredObject } from './model.ts';
import { podTemplate, readerTemplate } from './pod-template.ts';
import { DECLARED_CLASS } from './volume-claim.ts';

/**
 * The voters' StatefulSet. It uses OnDelete because the controller orders restarts, and Parallel
 * because members need each other to become ready. It always retains its claims, whose owner
 * references implement `reclaimPolicy`.
 */
export function statefulSet(model: ClusterModel): DesiredObject {
  return setOf(model, {
    name: statefulSetName(model.name),
    running: model.running,
    selector: { matchLabels: memberSelector(model) },
    template: podTemplate(model),
    ignoredRestart: model.ignoredRestarts?.voters ?? '',
  });
}

/**
 * Readers have their own StatefulSet, because they scale and are sized independently. It remains,
 * empty, after the last reader is removed.
 */
export function readersSet(model: ClusterModel): readonly DesiredObject[] {
  if (model.readers === null) return [];
  return [
    setOf(model, {
      name: readersSetName(model.name),
      running: model.readers.running,
      selector: readerSelector(model),
      template: readerTemplate(model, model.readers.resources),
      ignoredRestart: model.ignoredRestarts?.readers ?? '',
    }),
  ];
}

function setOf(
  model: ClusterModel,
  set: {
    readonly name: string;
    readonly running: number;
    readonly selector: Readonly<Record<string, unknown>>;
    readonly template: ReturnType<typeof podTemplate>;
    readonly ignoredRestart: string;
  },
): DesiredObject {
  return objectOf({
    resource: STATEFUL_SETS,
    model,
    name: set.name,
    annotations: { [IGNORED_RESTART_ANNOTATION]: set.ignoredRestart },
    fields: {
      spec: {
        replicas: set.running,
        serviceName: membersServiceName(model.name),
        podManagementPolicy: 'Parallel',
        updateStrategy: { type: 'OnDelete' },
        persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Retain', whenScaled: 'Retain' },
        revisionHistoryLimit: 2,
        selector: set.selector,
        template: set.template,
        volumeClaimTemplates: [claimTemplate(model)],
      },
    },
  });
}

function claimTemplate(model: ClusterModel) {
  const { size, className } = model.storage;
  // The spec can change again before the controller has seen a new claim and recorded its class.
  const annotations =
    model.temporaryMember === undefined || className === null
      ? model.claims?.annotations
      : { ...model.claims?.annotations, [DECLARED_CLASS]: className };
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: {
      name: DATA_VOLUME,
      labels: claimLabels(model),
      ...(annotations && { annotations }),
    },
    spec: {
      accessModes: ['ReadWriteOnce'],
      ...(className === null ? {} : { storageClassName: className }),
      resources: { requests: { storage: size } },
    },
  };
}
