/** What the Job controller does next. Jobs here run one pod at a time. Without `backoffLimit`, they run it once. */
import type { KubeObject, ObjectToWrite } from '@radondb/kube';
import { NODE_NAME, type StatefulSetSpec } from '../stateful-set/pod-of.ts';

interface JobSpec {
  readonly template: StatefulSetSpec['template'];
  readonly backoffLimit?: number;
  readonly ttlSecondsAfterFinished?: number;
}

interface JobStatus {
  readonly startTime?: string;
  readonly active?: number;
  readonly failed?: number;
  readonly conditions?: readonly { readonly lastTransitionTime: string }[];
}

export type JobStep =
  | { readonly do: 'wait'; readonly forMs?: number }
  | { readonly do: 'start'; readonly pod: ObjectToWrite; readonly status: object }
  | { readonly do: 'finish'; readonly status: object }
  | { readonly do: 'delete' };

/** Derived from the UID, so that a repeated start cannot create a second pod. */
export function podNameOf({ metadata, status }: KubeObject): string {
  const { failed, conditions } = (status ?? {}) as JobStatus;
  const earlier = conditions === undefined ? failed : undefined;
  return `${metadata.name}-x${metadata.uid.slice(0, 4)}${earlier ?? ''}`;
}

/** @param pod null if the API server says that it does not exist */
export function nextJobStep(job: KubeObject, pod: KubeObject | null, nowMs: number): JobStep {
  const { backoffLimit = 0, ttlSecondsAfterFinished } = job['spec'] as JobSpec;
  const { conditions = [], startTime, active, failed = 0 } = (job['status'] ?? {}) as JobStatus;
  const now = new Date(nowMs).toISOString();
  const [end] = conditions;
  if (job.metadata.deletionTimestamp !== undefined) return { do: 'wait' };
  if (end !== undefined) {
    if (ttlSecondsAfterFinished === undefined) return { do: 'wait' };
    const forMs = Date.parse(end.lastTransitionTime) + ttlSecondsAfterFinished * 1e3 - nowMs;
    return forMs > 0 ? { do: 'wait', forMs } : { do: 'delete' };
  }
  if (startTime === undefined)
    return { do: 'start', pod: podOf(job), status: { startTime: now, active: 1 } };
  // A real API server omits a zero.
  if (failed > 0 && !active) {
    const forMs = Date.parse(startTime) + 500 * failed ** 2 - nowMs;
    if (forMs > 0) return { do: 'wait', forMs };
    return { do: 'start', pod: podOf(job), status: { active: 1 } };
  }
  const phase = pod === null ? 'Failed' : (pod['status'] as { readonly phase?: string }).phase;
  // A real API server accepts each final condition only together with its preliminary one.
  const ended = { status: 'True', lastTransitionTime: now };
  if (phase === 'Succeeded') {
    const conditions = ['Complete', 'SuccessCriteriaMet'].map((type) => ({ type, ...ended }));
    return { do: 'finish', status: { active: 0, succeeded: 1, completionTime: now, conditions } };
  }
  if (phase !== 'Failed') return { do: 'wait' };
  if (failed < backoffLimit) return { do: 'finish', status: { active: 0, failed: failed + 1 } };
  const reason = 'BackoffLimitExceeded';
  const final = ['Failed', 'FailureTarget'].map((type) => ({ type, reason, ...ended }));
  return { do: 'finish', status: { active: 0, failed: failed + 1, conditions: final } };
}

function podOf(job: KubeObject): ObjectToWrite {
  const { template } = job['spec'] as JobSpec;
  const { name, namespace = 'default', uid } = job.metadata;
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: podNameOf(job),
      namespace,
      labels: { ...template.metadata?.labels, 'batch.kubernetes.io/job-name': name },
      annotations: template.metadata?.annotations ?? {},
      ownerReferences: [{ apiVersion: 'batch/v1', kind: 'Job', name, uid, controller: true }],
    },
    spec: { ...template.spec, restartPolicy: 'Never', nodeName: NODE_NAME },
  };
}
