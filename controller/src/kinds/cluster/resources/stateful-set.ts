import { DATA_VOLUME, membersServiceName, readersSetName, statefulSetName } from '@radondb/api';
import { STATEFUL_SETS } from '@radondb/kube/resources';
import { claimLabels, memberSelector, objectOf, readerSelector } from './metadata.ts';
import type { ClusterModel, DesiredObject } from './model.ts';
import { podTemplate, readerTemplate } from './pod-template.ts';
import { DECLARED_CLASS } from './volume-claim.ts';

/**
 * The voters. OnDelete: the controller restarts them in its order. Parallel: they need each other to become ready. Volumes stay
 * whatever becomes of the StatefulSet; the spec's reclaimPolicy is kept on the claims themselves.
 */
export function statefulSet(model: ClusterModel): DesiredObject {
  return setOf(model, {
    name: statefulSetName(model.name),
    running: model.running,
    selector: { matchLabels: memberSelector(model) },
    template: podTemplate(model),
  });
}

/** The readers, in a set of their own: they come and go, and may be larger or smaller. Former ones leave an empty one. */
export function readersSet(model: ClusterModel): readonly DesiredObject[] {
  if (model.readers === null) return [];
  return [
    setOf(model, {
      name: readersSetName(model.name),
      running: model.readers.running,
      selector: readerSelector(model),
      template: readerTemplate(model, model.readers.resources),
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
  },
): DesiredObject {
  return objectOf({
    resource: STATEFUL_SETS,
    model,
    name: set.name,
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
