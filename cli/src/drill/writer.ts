/** The pod that writes to the scratch cluster, and that deletes its backups at the end. */
import { request } from 'node:http';
import { json } from 'node:stream/consumers';
import type { V1PodSpec, V1PodStatus, V1StatefulSetSpec } from '@kubernetes/client-node';
import {
  credentialsSecretName,
  DRILL_LABEL,
  DRILL_LOGIN_DIR,
  DRILL_PORT,
  type DrillCalls,
  type MysqlCluster,
  NOT_EVICTED,
} from '@radondb/api';
import { storeLabels } from '@radondb/api/v1';
import type { KubeObject, ObjectToWrite } from '@radondb/kube';
import { PODS, STATEFUL_SETS } from '@radondb/kube/resources';
import { responseOf } from '@radondb/runtime/http';
import { ConnectionError, NotDoneError } from '../exit-codes.ts';
import { getIfExists } from '../kube/agent.ts';
import type { KubeAccess } from '../kube/connect.ts';
import { FIELD_MANAGER } from '../kube/field-manager.ts';
import type { Call } from '../restore/follow.ts';
import { troubleOf } from '../status/surroundings.ts';
import { withPodPort } from './pod-port.ts';
import { until } from './wait.ts';

const ANSWER_MS = 180_000;
const LOGIN = '/etc/radondb/login';

export const EXCEEDED_QUOTA = 'exceeded quota';
export const WRITER_RESOURCES = {
  requests: { cpu: '100m', memory: '256Mi' },
  limits: { cpu: '1', memory: '512Mi' },
};

/**
 * Creates the pod unless it runs already, and waits until it answers.
 * @param deleted the StatefulSet, if it has just been deleted
 */
export async function startWriter(
  call: Call,
  cluster: MysqlCluster,
  deleted?: KubeObject,
): Promise<KubeObject> {
  const { access } = call;
  const { client, namespace } = access;
  const name = `${cluster.metadata.name}-writer`;
  let isNew = false;
  return await until(call, async () => {
    const pod = await getIfExists(access, PODS, name);
    const starting = `Waiting for the pod ${name}.`;
    if (pod === undefined) {
      const set =
        deleted ??
        (await client.get(STATEFUL_SETS, { namespace, name: cluster.metadata.name }, access.call));
      const member = (set['spec'] as V1StatefulSetSpec).template.spec as V1PodSpec;
      await client
        .create(PODS, writerPod(name, cluster, member), {
          ...access.call,
          fieldManager: FIELD_MANAGER,
        })
        .catch((cause: Error) => {
          // A quota counts deleted pods for a moment longer, and `until` retries this kind of error.
          throw deleted && cause.message.includes(EXCEEDED_QUOTA)
            ? new ConnectionError(cause.message, { cause })
            : cause;
        });
      isNew = true;
      return starting;
    }
    if (pod.metadata.ownerReferences?.[0]?.uid !== cluster.metadata.uid)
      throw new NotDoneError(`The pod ${name} exists and does not belong to this drill`);
    const { phase, message, containerStatuses } = (pod['status'] ?? {}) as V1PodStatus;
    const end = containerStatuses?.find((it) => it.name === 'writer')?.state?.terminated;
    if (phase === 'Failed' || phase === 'Succeeded') {
      if (isNew) throw new NotDoneError(`The pod ${name} has ended: ${end?.message ?? message}`);
      await client.delete(PODS, pod.metadata, access.call);
    }
    if (phase !== 'Running') return `${starting} ${troubleOf(pod)?.message ?? ''}`;
    await ask(access, pod, 'ping', null);
    return pod;
  });
}

/** It has the agent image, the nodes, the security context and the store access of a member. */
function writerPod(name: string, cluster: MysqlCluster, member: V1PodSpec): ObjectToWrite {
  const { apiVersion, kind, metadata, spec } = cluster;
  const { image, imagePullPolicy, securityContext } = member.initContainers?.[0] ?? {};
  const { env, volumeMounts } = member.containers[0] ?? {};
  const ofStore = (list: readonly { readonly name: string }[] = []): readonly object[] =>
    list.filter((it) => /^(RADONDB_)?store.(volume|credentials|ca)(_DIR)?$/i.test(it.name));
  const container = {
    name: 'writer',
    image,
    imagePullPolicy,
    securityContext,
    command: ['/radondb/node', '/radondb/worker.mjs', 'drill'],
    env: [
      { name: DRILL_LOGIN_DIR, value: LOGIN },
      { name: 'POD_UID', valueFrom: { fieldRef: { fieldPath: 'metadata.uid' } } },
      ...ofStore(env),
    ],
    volumeMounts: [{ name: 'login', mountPath: LOGIN, readOnly: true }, ...ofStore(volumeMounts)],
    resources: WRITER_RESOURCES,
    terminationMessagePolicy: 'FallbackToLogsOnError',
  };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name,
      namespace: metadata.namespace ?? '',
      labels: {
        'app.kubernetes.io/name': 'mysql-drill',
        [DRILL_LABEL]: metadata.labels?.[DRILL_LABEL] ?? '',
        ...storeLabels(spec.backup?.store),
      },
      // The history of its writes is only in memory.
      annotations: { ...NOT_EVICTED, ...spec.backup?.job?.annotations },
      ownerReferences: [{ apiVersion, kind, name: metadata.name, uid: metadata.uid ?? '' }],
    },
    spec: {
      restartPolicy: 'Never',
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      serviceAccountName: member.serviceAccountName,
      securityContext: member.securityContext,
      imagePullSecrets: member.imagePullSecrets,
      nodeSelector: member.nodeSelector,
      tolerations: member.tolerations,
      affinity: { nodeAffinity: member.affinity?.nodeAffinity },
      containers: [container],
      volumes: [
        { name: 'login', secret: { secretName: credentialsSecretName(cluster) } },
        ...ofStore(member.volumes),
      ],
    },
  };
}

/** @throws ConnectionError with the writer's message */
export async function ask<Name extends keyof DrillCalls>(
  access: KubeAccess,
  pod: KubeObject,
  name: Name,
  input: Parameters<DrillCalls[Name]>[0],
): Promise<Awaited<ReturnType<DrillCalls[Name]>>> {
  const answer = await withPodPort(access, pod, DRILL_PORT, async (address) => {
    const path = `/${pod.metadata.uid}/${name}`;
    const outgoing = request({ ...address, path, method: 'POST', signal: access.call.signal });
    outgoing.setTimeout(ANSWER_MS, () => outgoing.destroy(new Error('it does not answer')));
    const response = await responseOf(outgoing, JSON.stringify(input));
    const body = await json(response).finally(() => outgoing.destroy());
    if (response.statusCode !== 200) throw new Error(String(body));
    return body;
  });
  return answer as Awaited<ReturnType<DrillCalls[Name]>>;
}
