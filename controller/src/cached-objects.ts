/**
 * Trims objects before they are cached, because thousands of them stay in memory. Pure.
 *
 * A reconciler cannot read a field that is dropped here, so add any field that it starts to use.
 * cached-objects.test.ts checks that trimmed and complete objects produce the same plan.
 */

import { recordOf, recordsIn } from '@radondb/api';
import type { KubeObject, ObjectMeta, Resource } from '@radondb/kube';
import * as resources from '@radondb/kube/resources';
import { awaitsFiles, RESTORE_HELPER } from './kinds/cluster/copy/restoring-pods.ts';
import { isPodReady } from './kinds/cluster/facts/pods.ts';
import { LAST_APPLIED } from './kinds/cluster/resources/metadata.ts';
import { MYSQL_CONTAINER } from './kinds/cluster/resources/pod-template.ts';
import { INSTALLER, installerImageOf } from './kinds/cluster/rollout/agent-image.ts';
import { whyUnscheduled } from './kinds/cluster/storage/state.ts';
import { imageIn } from './kinds/cluster/upgrade/facts.ts';

export function cachedPart(resource: Resource): (object: KubeObject) => KubeObject {
  switch (resource) {
    case resources.PODS:
      return pod;
    case resources.STATEFUL_SETS:
      return (object) => ({ ...withoutStatus(object), status: observed(object) });
    case resources.POD_DISRUPTION_BUDGETS:
      return (object) => {
        const { disruptionsAllowed, expectedPods } = recordOf(object['status']);
        return { ...withoutStatus(object), status: { disruptionsAllowed, expectedPods } };
      };
    case resources.PERSISTENT_VOLUME_CLAIMS:
      return (object) => {
        const { capacity, conditions, allocatedResourceStatuses } = recordOf(object['status']);
        const status = { capacity, conditions, allocatedResourceStatuses };
        return { ...withoutStatus(object), status };
      };
    case resources.SERVICES:
    case resources.NETWORK_POLICIES:
      return withoutStatus;
    default:
      return (object) => ({ ...object, metadata: metadataOf(object) });
  }
}

/** Keeps the node, images, address and container states. The revision is in the annotations. */
function pod(object: KubeObject): KubeObject {
  const { apiVersion, kind } = object;
  const { nodeName, terminationGracePeriodSeconds } = recordOf(object['spec']);
  const image = installerImageOf(object['spec']);
  const message = whyUnscheduled(object);
  const { podIP, containerStatuses } = recordOf(object['status']);
  const statuses = recordsIn(containerStatuses);
  return {
    apiVersion,
    kind,
    metadata: metadataOf(object),
    spec: {
      nodeName,
      terminationGracePeriodSeconds,
      initContainers: [
        { name: INSTALLER, image },
        ...(awaitsFiles(object) ? [{ name: RESTORE_HELPER }] : []),
      ],
      containers: [{ name: MYSQL_CONTAINER, image: imageIn(object) }],
    },
    status: {
      podIP,
      containerStatuses: statuses.map(({ name, state, lastState }) => {
        const {
          exitCode,
          message: why,
          reason,
          startedAt,
          finishedAt,
        } = recordOf(recordOf(lastState)['terminated']);
        const kill = reason === 'OOMKilled' && { reason, startedAt, finishedAt };
        const last = { terminated: { exitCode, message: why, ...kill } };
        return { name, state, ...(exitCode !== undefined && { lastState: last }) };
      }),
      ...(isPodReady(object['status']) && { conditions: [{ type: 'Ready', status: 'True' }] }),
      ...(message !== null && { conditions: [{ type: 'PodScheduled', status: 'False', message }] }),
    },
  };
}

/** The progress of the StatefulSet controller. */
function observed(set: KubeObject): object {
  const { observedGeneration, replicas } = recordOf(set['status']);
  return { observedGeneration, replicas };
}

function withoutStatus(object: KubeObject): KubeObject {
  const { status: _status, ...rest } = object;
  return { ...rest, metadata: metadataOf(object) };
}

function metadataOf({ metadata }: KubeObject): ObjectMeta {
  const { managedFields: _fields, ...rest } = metadata as ObjectMeta & {
    readonly managedFields?: unknown;
  };
  const { annotations } = rest;
  if (annotations === undefined || !Object.hasOwn(annotations, LAST_APPLIED)) return rest;
  const { [LAST_APPLIED]: _copy, ...others } = annotations;
  return { ...rest, annotations: others };
}
