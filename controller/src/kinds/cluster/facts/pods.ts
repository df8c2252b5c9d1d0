import { recordOf, recordsIn } from '@radondb/api';
import type { KubeObject } from '@radondb/kube';
import { objectKey } from '@radondb/kube/clusters';
import type { Observation } from '../observation.ts';
import { EXPORTER_CONTAINER } from '../resources/exporter.ts';
import { type Annotations, MYSQL_CONTAINER } from '../resources/pod-template.ts';

/** The properties of a member's pod that a rollout depends on. */
export interface PodFacts {
  readonly name: string;
  readonly uid: string;
  /** They have the revisions of its template, unless it was not created from ours. */
  readonly annotations: Annotations;
  readonly isTerminating: boolean;
  /** It is scheduled on a node. */
  readonly isPlaced: boolean;
  /** The agent's container is running. */
  readonly isRunning: boolean;
  /** Kubernetes counts it as ready. */
  readonly isReady?: boolean;
  /** Its exporter sidecar is not running, so the pod is in no Service. */
  readonly isExporterDown?: boolean;
  /** Another sidecar that is not running, with the same effect. */
  readonly downSidecar?: string;
  /** The node cannot get the image of one of its containers. */
  readonly lacksImage?: boolean;
  /** Set by `scheduleRestarts`. The rollout restarts exactly the pods that have it. */
  readonly restart?: Restart | undefined;
}

export interface Restart {
  /** Completes the event "Restarting demo-0 ...". */
  readonly cause: string;
  /** Whether the maintenance window applies. */
  readonly waitsForWindow: boolean;
}

/** The pods that exist, in the order of the members. */
export function podFacts(
  observation: Observation,
  members: readonly string[],
): readonly PodFacts[] {
  return members
    .map((name) => observation.objects.get(objectKey('Pod', name)))
    .filter((pod): pod is KubeObject => pod !== undefined)
    .map(factsOf);
}

function factsOf({ metadata, ...pod }: KubeObject): PodFacts {
  const containers = recordsIn(recordOf(pod['status'])['containerStatuses']);
  const mysql = containers.find((status) => status['name'] === MYSQL_CONTAINER);
  const exporter = containers.find((status) => status['name'] === EXPORTER_CONTAINER);
  const down = containers.find(
    (it) => it !== mysql && it !== exporter && recordOf(it['state'])['running'] === undefined,
  );
  return {
    name: metadata.name,
    uid: metadata.uid,
    annotations: metadata.annotations ?? {},
    isTerminating: metadata.deletionTimestamp !== undefined,
    isPlaced: Boolean(recordOf(pod['spec'])['nodeName']) || mysql !== undefined,
    isRunning: recordOf(mysql?.['state'])['running'] !== undefined,
    isReady: isPodReady(pod['status']),
    ...(containers.some(waitsForImage) && { lacksImage: true }),
    ...(down && { downSidecar: String(down['name']) }),
    ...(exporter && { isExporterDown: recordOf(exporter['state'])['running'] === undefined }),
  };
}

function waitsForImage({ state }: Readonly<Record<string, unknown>>): boolean {
  return /^(Err)?Image/.test(String(recordOf(recordOf(state)['waiting'])['reason']));
}

/** The state of the member's container, and its latest termination. */
export function containerOf(
  status: unknown,
): Record<'state' | 'ended', Readonly<Record<string, unknown>>> {
  const { state, lastState } = mysqlAmong(recordOf(status)['containerStatuses']);
  const ended = recordOf(state)['terminated'] ?? recordOf(lastState)['terminated'];
  return { state: recordOf(state), ended: recordOf(ended) };
}

export function isPodReady(status: unknown): boolean {
  const { conditions } = recordOf(status);
  return recordsIn(conditions).some((it) => it['type'] === 'Ready' && it['status'] === 'True');
}

export function mysqlAmong(containers: unknown): Readonly<Record<string, unknown>> {
  return recordsIn(containers).find(({ name }) => name === MYSQL_CONTAINER) ?? {};
}
