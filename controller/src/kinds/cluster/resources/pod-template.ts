import {
  CLUSTER_CONFIG_FILE,
  clusterLabels,
  configMapName,
  credentialsSecretName,
  DATA_VOLUME,
  internalSecretName,
  MEMBER_PORTS,
  READER_LABEL,
  statefulSetName,
  tlsSecretName,
} from '@radondb/api';
import { storeLabels } from '@radondb/api/v1';
import { contentDigest } from '../../../content-digest.ts';
import { restartConfig } from './config-map.ts';
import { withExporter } from './exporter.ts';
import { initSqlPodParts } from './init-sql.ts';
import { linkPodParts } from './link.ts';
import { RESTART_ANNOTATION, readerSelector, voterSelector } from './metadata.ts';
import type { Amounts, ClusterModel, ContainerResources } from './model.ts';
import {
  affinityOf,
  initResourcesOf,
  keepaliveSysctls,
  meshMetadata,
} from './platform-defaults.ts';
import { podSecurity, withPodSettings } from './pod-settings.ts';
import { storeAccess } from './store-access.ts';

/**
 * A digest of the settings that a pod was created with. The rollout restarts pods with an old one.
 */
export const REVISION_ANNOTATION = 'radondb.com/revision';
/**
 * The same digest. In existing pods, the two can differ or this one can be absent, so a pod is
 * current if either matches.
 */
export const STATIC_REVISION_ANNOTATION = 'radondb.com/static-revision';
/** The image of the init container, which an admission webhook may have rewritten in the pod. */
export const AGENT_ANNOTATION = 'radondb.com/agent-image';
export const MYSQL_CONTAINER = 'mysql';

/** The time for a primary to switch over, and then for mysqld to flush its buffer pool. */
const STOP_SECONDS = 120;
export const PAYLOAD = '/radondb';
const CONFIG = '/etc/radondb/config';
const MOUNTED = {
  RADONDB_DATA_DIR: '/var/lib/radondb',
  RADONDB_TLS_DIR: '/etc/radondb/tls',
  RADONDB_INTERNAL_DIR: '/etc/radondb/internal',
  RADONDB_CREDENTIALS_DIR: '/etc/radondb/credentials',
  // It survives a container restart, and is deleted with the pod.
  RADONDB_POD_DIR: '/tmp',
} as const;
/** Only root and the pod's group can read the files. */
export const SECRET_MODE = 0o440;

/** Satisfies the Pod Security Standard `restricted`. */
export const RESTRICTED = {
  allowPrivilegeEscalation: false,
  capabilities: { drop: ['ALL'] },
  readOnlyRootFilesystem: true,
};

/**
 * The voters' pods. The static revision changes whenever a running member would have to restart,
 * and only then.
 */
export function podTemplate(model: ClusterModel) {
  return templateOf(model, { resources: model.resources, selector: lastingVoters(model) });
}

/** If the temporary voter counted, a member with a new volume could settle beside another one. */
function lastingVoters(model: ClusterModel) {
  const selector = voterSelector(model);
  if (model.temporaryMember === undefined) return selector;
  const key = 'statefulset.kubernetes.io/pod-name';
  const lasting = { key, operator: 'NotIn', values: [model.temporaryMember] };
  return { ...selector, matchExpressions: [...selector.matchExpressions, lasting] };
}

/** The readers' pods. They have their own resources, and are spread independently of the voters. */
export function readerTemplate(model: ClusterModel, resources: ContainerResources) {
  const labels = { [READER_LABEL]: 'true' };
  return templateOf(model, { resources, selector: readerSelector(model), labels });
}

export type Annotations = Readonly<Record<string, unknown>>;

interface Part {
  readonly resources: ContainerResources;
  /** Selects the pods to spread across nodes and zones. */
  readonly selector: Readonly<Record<string, unknown>>;
  readonly labels?: Readonly<Record<string, string>>;
}

function templateOf(model: ClusterModel, part: Part) {
  const spec = withPodSettings(withExporter(podSpec(model, part), model), model.pod);
  const mesh = meshMetadata(model);
  const labels = {
    ...model.pod.labels,
    ...storeLabels(model.backup?.store),
    ...clusterLabels(model.name),
    ...part.labels,
  };
  const annotations = {
    ...model.pod.annotations,
    ...(model.restart === '' ? {} : { [RESTART_ANNOTATION]: model.restart }),
  };
  const revision = contentDigest({
    // Only the user's settings count, not how this release builds a pod from them. An operator
    // upgrade must restart no database (ADR 50).
    asked: { image: model.mysql.image, resources: part.resources, pod: model.pod },
    labels,
    annotations,
    config: restartConfig(model),
    secrets: model.secrets,
    // Workload identity is injected only when a pod is created.
    ...(model.backup && { identity: model.backup.serviceAccountAnnotations ?? {} }),
    ...(model.exporter && { exporter: model.exporter }),
    // An inline script is updated in the running pods.
    ...(model.initSql && { initSql: { ...model.initSql, sql: undefined } }),
    ...(otherClaim(model) && { sourceClaim: model.sourceClaim }),
    ...(model.sites && { link: model.sites.secretName }),
  });
  return {
    metadata: {
      labels: { ...mesh.labels, ...labels },
      annotations: {
        ...mesh.annotations,
        ...annotations,
        [REVISION_ANNOTATION]: revision,
        [STATIC_REVISION_ANNOTATION]: revision,
        [AGENT_ANNOTATION]: model.operator.agentImage,
      },
    },
    spec,
  };
}

export function revisionOf({ metadata }: ReturnType<typeof podTemplate>): string {
  return metadata.annotations[REVISION_ANNOTATION] ?? '';
}

/** Whether a pod with these annotations needs no restart to match a template with those. */
export function matchesTemplate(pod: Annotations, template: Annotations): boolean {
  return [REVISION_ANNOTATION, STATIC_REVISION_ANNOTATION].some(
    (key) => pod[key] !== undefined && pod[key] === template[key],
  );
}

function podSpec(model: ClusterModel, { resources, selector }: Part) {
  const { pod } = model;
  const affinity = affinityOf(model, selector);
  return {
    serviceAccountName: statefulSetName(model.name),
    automountServiceAccountToken: true,
    // Service links add variables for every Service, which could be mistaken for RADONDB_ settings.
    enableServiceLinks: false,
    terminationGracePeriodSeconds: pod.terminationGracePeriodSeconds ?? STOP_SECONDS,
    securityContext: { ...podSecurity(pod), ...keepaliveSysctls(model) },
    initContainers: [
      installer(model.operator.agentImage, initResourcesOf(model, withRequests(resources))),
    ],
    containers: [mysql(model, resources)],
    volumes: volumes(model),
    ...(pod.topologySpreadConstraints.length === 0
      ? {}
      : { topologySpreadConstraints: spread(model, selector) }),
    ...(Object.keys(pod.nodeSelector).length === 0 ? {} : { nodeSelector: pod.nodeSelector }),
    ...(affinity && { affinity }),
    ...(pod.tolerations.length === 0 ? {} : { tolerations: pod.tolerations }),
    ...(pod.priorityClassName === undefined ? {} : { priorityClassName: pod.priorityClassName }),
  };
}

const INSTALLER_RESOURCES = {
  requests: { cpu: '10m', memory: '64Mi' },
  limits: { memory: '256Mi' },
};

export function installer(agentImage: string, resources: object = INSTALLER_RESOURCES) {
  return {
    name: 'install-agent',
    image: agentImage,
    command: ['/radondb/node', '/radondb/install.mjs', PAYLOAD_TARGET],
    resources,
    securityContext: RESTRICTED,
    volumeMounts: [{ name: 'payload', mountPath: PAYLOAD_TARGET }],
  };
}

/** The installer mounts the volume here, because its image has the source files in /radondb. */
const PAYLOAD_TARGET = '/payload';

/**
 * Makes glibc return the agent's memory after a burst. mysqld is started without these variables.
 */
const MALLOC = [
  { name: 'MALLOC_ARENA_MAX', value: '2' },
  { name: 'MALLOC_MMAP_THRESHOLD_', value: '65536' },
  { name: 'MALLOC_TRIM_THRESHOLD_', value: '65536' },
];

function mysql(model: ClusterModel, resources: ContainerResources) {
  const link = linkPodParts(model);
  const store = storeAccess(model.backup?.store);
  const source = sourceAccess(model);
  const initSql = initSqlPodParts(model.initSql, CONFIG);
  return {
    name: MYSQL_CONTAINER,
    image: model.mysql.image,
    command: [
      `${PAYLOAD}/node`,
      // By default, the young generation (3 × 16 MiB) would be most of the agent's memory.
      '--max-semi-space-size=1',
      '--optimize-for-size',
      '--max-old-space-size=128',
      `${PAYLOAD}/agent.mjs`,
      '--cluster-config',
      `${CONFIG}/${CLUSTER_CONFIG_FILE}`,
    ],
    env: [
      { name: 'RADONDB_MEMBER', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
      { name: 'RADONDB_NAMESPACE', valueFrom: { fieldRef: { fieldPath: 'metadata.namespace' } } },
      ...Object.entries(MOUNTED).map(([name, value]) => ({ name, value })),
      // Lets the agent reject a mounted ConfigMap that is stale, such as one from before a
      // recovery.
      { name: 'RADONDB_CLUSTER_ID', value: model.clusterId },
      { name: 'RADONDB_MYSQLD', value: '/usr/sbin/mysqld' },
      ...MALLOC,
      ...link.env,
      ...store.env,
      ...source.env,
      ...initSql.env,
    ],
    ports: Object.entries({ ...MEMBER_PORTS, ...link.ports })
      .filter(([name]) => name !== 'admin')
      .map(([name, containerPort]) => ({ name: portName(name), containerPort, protocol: 'TCP' })),
    resources: withRequests(resources),
    ...probes(),
    securityContext: RESTRICTED,
    volumeMounts: [
      { name: DATA_VOLUME, mountPath: MOUNTED.RADONDB_DATA_DIR },
      { name: 'payload', mountPath: PAYLOAD, readOnly: true },
      { name: 'tmp', mountPath: MOUNTED.RADONDB_POD_DIR },
      { name: 'config', mountPath: CONFIG, readOnly: true },
      { name: 'tls', mountPath: MOUNTED.RADONDB_TLS_DIR, readOnly: true },
      { name: 'internal', mountPath: MOUNTED.RADONDB_INTERNAL_DIR, readOnly: true },
      { name: 'credentials', mountPath: MOUNTED.RADONDB_CREDENTIALS_DIR, readOnly: true },
      ...link.volumeMounts,
      ...store.volumeMounts,
      ...source.volumeMounts,
      ...initSql.volumeMounts,
    ],
  };
}

/**
 * Without requests, a pod starves on a busy node: its lease expires, and it is evicted first. Where
 * a limit is set, Kubernetes uses that as the default request.
 */
const REQUESTS = { cpu: '250m', memory: '512Mi' } as const;

export function withRequests(
  { requests, limits }: ClusterModel['resources'],
  { cpu, memory }: Required<Amounts> = REQUESTS,
) {
  const asked = {
    ...(limits.cpu === undefined ? { cpu } : {}),
    ...(limits.memory === undefined ? { memory } : {}),
    ...requests,
  };
  return {
    ...(Object.keys(asked).length === 0 ? {} : { requests: asked }),
    ...(Object.keys(limits).length === 0 ? {} : { limits }),
  };
}

/**
 * Liveness checks only the agent, so a member is never killed because of the state of its mysqld,
 * as while it is cloning or fenced. Readiness means that it can serve clients. Probes change
 * nothing.
 */
export function probes() {
  const httpGet = (path: string) => ({ httpGet: { path, port: MEMBER_PORTS.metrics } });
  return {
    startupProbe: {
      ...httpGet('/healthz'),
      periodSeconds: 2,
      timeoutSeconds: 5,
      failureThreshold: 150,
    },
    livenessProbe: {
      ...httpGet('/healthz'),
      periodSeconds: 10,
      timeoutSeconds: 10,
      failureThreshold: 6,
    },
    readinessProbe: {
      ...httpGet('/readyz'),
      periodSeconds: 2,
      timeoutSeconds: 5,
      failureThreshold: 2,
    },
  };
}

function volumes(model: ClusterModel) {
  const secret = (name: string, secretName: string) => ({
    name,
    secret: { secretName, defaultMode: SECRET_MODE },
  });
  return [
    { name: 'payload', emptyDir: {} },
    { name: 'tmp', emptyDir: {} },
    { name: 'config', configMap: { name: configMapName(model.name), defaultMode: SECRET_MODE } },
    secret('tls', tlsSecretName(model.name)),
    secret('internal', internalSecretName(model.name)),
    secret('credentials', credentialsSecretName(model.name)),
    ...linkPodParts(model).volumes,
    ...storeAccess(model.backup?.store).volumes,
    ...sourceAccess(model).volumes,
    ...initSqlPodParts(model.initSql, CONFIG).volumes,
  ];
}

/** A pod cannot mount one claim twice, so the cluster's own store is not mounted again. */
function otherClaim({ sourceClaim, backup }: ClusterModel): string | undefined {
  return sourceClaim === backup?.store.volume?.claimName ? undefined : sourceClaim;
}

function sourceAccess(model: ClusterModel) {
  const claimName = otherClaim(model);
  return storeAccess(claimName ? { volume: { claimName } } : undefined, 'source-store');
}

function spread(model: ClusterModel, labelSelector: Part['selector']) {
  return model.pod.topologySpreadConstraints.map((it) => ({ ...it, labelSelector }));
}

/** `primaryProxy` → `primary-proxy`. A port name is a DNS label of at most 15 characters. */
export function portName(name: string): string {
  return name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}
