/** The Job that runs a table restore. Whoever may create it can already mount these Secrets. Pure. */
import type { V1PodSpec, V1Toleration } from '@kubernetes/client-node';
import {
  credentialsSecretName,
  internalSecretName,
  type MysqlCluster,
  NOT_COPIED,
  NOT_EVICTED,
  OUTSIDE_MESH,
  readQuantity,
  TABLE_RESTORE_VARIABLES,
  type TableRestoreJob,
  tableRestoreName,
} from '@radondb/api';
import { backupPodLabels } from '@radondb/api/v1';
import type { ObjectToWrite } from '@radondb/kube';

const REQUESTS = { cpu: '100m', memory: '256Mi' };
/** The Job must not fail while a swap is unfinished. The restore counts its own attempts. */
const BACKOFF_LIMIT = 1_000_000;
const KEEP_SECONDS = 3_600;
/** A pod that is told to stop completes its swap first. */
const GRACE_SECONDS = 120;
const LOST_NODE = ['node.kubernetes.io/not-ready', 'node.kubernetes.io/unreachable'];
/** Instead of five minutes, during which tables could lack their triggers. */
const LEAVE_LOST_NODE: readonly V1Toleration[] = LOST_NODE.map((key) => ({
  key,
  operator: 'Exists',
  effect: 'NoExecute',
  tolerationSeconds: 15,
}));

export function jobName({ scratch, id }: Pick<TableRestoreJob, 'scratch' | 'id'>): string {
  return `${scratch.name}-tables-${id.slice(0, 6)}`;
}

/** @param member the pod of the scratch cluster, whose agent image, nodes and security it gets */
export function restoreJob(
  job: TableRestoreJob,
  scratch: MysqlCluster,
  member: V1PodSpec,
  annotations: Readonly<Record<string, string>> = {},
): ObjectToWrite {
  const { apiVersion, kind, metadata, spec } = scratch;
  const installer = member.initContainers?.find(({ name }) => name === 'install-agent');
  const labels = { ...backupPodLabels(job.cluster), ...NOT_COPIED };
  const secrets = [...secretsOf('live', job.cluster), ...secretsOf('scratch', job.scratch.name)];
  const container = {
    name: 'restore',
    image: installer?.image,
    imagePullPolicy: installer?.imagePullPolicy,
    securityContext: installer?.securityContext,
    command: ['/radondb/node', '/radondb/worker.mjs', 'table-restore'],
    env: [
      { name: TABLE_RESTORE_VARIABLES.job, value: JSON.stringify(job) },
      { name: 'RADONDB_NAMESPACE', valueFrom: { fieldRef: { fieldPath: 'metadata.namespace' } } },
      ...secrets.map(({ variable, mountPath }) => ({ name: variable, value: mountPath })),
    ],
    volumeMounts: secrets.map(({ name, mountPath }) => ({ name, mountPath, readOnly: true })),
    resources: resourcesOf(member),
    terminationMessagePolicy: 'FallbackToLogsOnError',
  };
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: {
      name: jobName(job),
      namespace: metadata.namespace ?? '',
      labels,
      ownerReferences: [{ apiVersion, kind, name: metadata.name, uid: job.scratch.uid }],
    },
    spec: {
      backoffLimit: BACKOFF_LIMIT,
      ttlSecondsAfterFinished: KEEP_SECONDS,
      template: {
        metadata: {
          labels: { ...OUTSIDE_MESH.labels, ...spec.pod?.labels, ...labels },
          annotations: {
            ...spec.pod?.annotations,
            ...OUTSIDE_MESH.annotations,
            ...NOT_EVICTED,
            ...annotations,
          },
        },
        spec: {
          // The kubelet restarts a container at once. The Job controller would wait for ten seconds.
          restartPolicy: 'OnFailure',
          serviceAccountName: tableRestoreName(metadata.name),
          automountServiceAccountToken: true,
          enableServiceLinks: false,
          terminationGracePeriodSeconds: GRACE_SECONDS,
          securityContext: member.securityContext,
          imagePullSecrets: member.imagePullSecrets,
          nodeSelector: member.nodeSelector,
          tolerations: [
            ...(member.tolerations ?? []).filter(({ key = '' }) => !LOST_NODE.includes(key)),
            ...LEAVE_LOST_NODE,
          ],
          affinity: { nodeAffinity: member.affinity?.nodeAffinity },
          containers: [container],
          volumes: secrets.map(({ name, secret }) => ({ name, secret })),
        },
      },
    },
  };
}

function secretsOf(side: 'live' | 'scratch', cluster: string) {
  const keys = [
    ['password', internalSecretName(cluster), 'agent'],
    ['ca', credentialsSecretName(cluster), 'ca.crt'],
  ] as const;
  return keys.map(([part, secretName, key]) => ({
    name: `${side}-${part}`,
    variable: TABLE_RESTORE_VARIABLES[side][part],
    mountPath: `/etc/radondb/${side}-${part}`,
    secret: { secretName, items: [{ key, path: key }] },
  }));
}

/** A quota that requires a limit of the members requires it of every pod. */
function resourcesOf({ containers }: V1PodSpec): object {
  const limits = Object.entries(REQUESTS).flatMap(([name, least]) => {
    const limit = containers.find((it) => it.name === 'mysql')?.resources?.limits?.[name];
    if (limit === undefined) return [];
    return [[name, (readQuantity(limit) ?? 0) < (readQuantity(least) ?? 0) ? least : limit]];
  });
  return { requests: REQUESTS, limits: Object.fromEntries(limits) };
}
