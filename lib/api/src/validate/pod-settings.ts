/** Refuses what collides with the operator's part of a pod, or reaches the node or its keys. */

import { RELAY_PORT } from '../agent-protocol/host-patterns.ts';
import { ADMIN_PORT, MEMBER_PORTS } from '../cluster-config.ts';
import type { CompleteMysqlCluster } from '../defaults/mysql-cluster.ts';
import { internalSecretName, possibleMembers, proxyName, tlsSecretName } from '../names.ts';
import { referencesIn } from '../references.ts';
import type { FieldProblem } from '../schema/field-problem.ts';
import { LINK_PORT } from '../sites.ts';
import {
  type ContainerAmounts,
  type EnvVar,
  NO_HOST_PATH,
  NO_PRIVILEGES,
  PRIVILEGE_FLAGS,
  type Sidecar,
  type VolumeMount,
} from '../v1/containers.ts';
import { EXPORTER_PORT } from '../v1/monitoring.ts';
import { duplicates, exactlyOne, forbidden } from './problems.ts';
import { checkAmounts } from './resources.ts';
import type { FieldWarning, ProblemRule, WarningRule } from './rule.ts';

type Pod = CompleteMysqlCluster['spec']['pod'];

/** Names that begin with `radondb-` are kept for later releases. */
export const RESERVED_CONTAINER = /^(mysql|mysqld-exporter|install-agent|radondb-.*)$/;
export const RESERVED_VOLUME =
  /^(data|payload|tmp|config|tls|internal|credentials|link|exporter|(radondb|tls|store|source-store|kube-api-access)-.*)$/;
/** The agent's own settings, and variables that load code into the agent or mysqld. */
export const RESERVED_VARIABLE =
  /^(RADONDB_(?!LOG_LEVEL$).*|(MALLOC|NODE|UV|LD|GLIBC|OPENSSL|MYSQL|KUBERNETES)_.*|PATH|GCONV_PATH|LOCPATH|UMASK|UMASK_DIR)$/;
const RESERVED_PORTS: readonly number[] = [
  ...Object.values(MEMBER_PORTS),
  ADMIN_PORT,
  LINK_PORT,
  EXPORTER_PORT,
];
const RESERVED_PORT_NAME = /^(mysql|primary-proxy|replicas-proxy|raft|api|metrics|link|exporter)$/;

/** The operator's own mounts, and the directories that programs and libraries are loaded from. */
const MYSQL_PATHS = [
  '/radondb /var/lib/radondb /var/lib/mysql /var/run /run /tmp',
  '/bin /dev /etc /lib /lib64 /proc /sbin /sys /usr',
].flatMap((paths) => paths.split(' '));
const SIDECAR_PATHS = ['/var/run/secrets/kubernetes.io/serviceaccount', '/dev', '/proc', '/sys'];

export const checkPodSettings: ProblemRule = (cluster) => {
  const { pod, backup } = cluster.spec;
  const { env = [], volumeMounts = [], sidecars = [] } = pod;
  return [
    ...checkNonRoot(pod.securityContext, 'spec.pod.securityContext'),
    ...checkVolumes(pod),
    ...checkEnv(env, 'spec.pod.env'),
    ...env.flatMap(({ name }, index) =>
      RESERVED_VARIABLE.test(name) ? reserved(`spec.pod.env[${index}].name`, name) : [],
    ),
    ...checkMounts(volumeMounts, 'spec.pod.volumeMounts', pod, MYSQL_PATHS),
    ...duplicates(sidecars, 'spec.pod.sidecars', 'name'),
    ...sidecars.flatMap((it, index) => checkSidecar(it, `spec.pod.sidecars[${index}]`, pod)),
    ...checkPorts(sidecars),
    ...checkResources(pod.initResources, 'spec.pod.initResources', '128Mi'),
    ...duplicates(pod.imagePullSecrets ?? [], 'spec.pod.imagePullSecrets', 'name'),
    ...checkOwnObjects(cluster),
    ...Object.entries(pod.serviceAccountAnnotations ?? {})
      .filter(([key, value]) => (backup?.serviceAccountAnnotations?.[key] ?? value) !== value)
      .map(([key]) =>
        forbidden(
          `spec.pod.serviceAccountAnnotations[${key}]`,
          'has another value in spec.backup.serviceAccountAnnotations: keep one',
        ),
      ),
  ];
};

/** The files on the volumes keep their owner. */
export function warnOfNewUser(
  before: CompleteMysqlCluster,
  after: CompleteMysqlCluster,
): readonly FieldWarning[] {
  const [old, now] = [before, after].map(({ spec: { pod } }) => {
    const { runAsUser, omitDefaultIds = false } = pod.securityContext ?? {};
    return runAsUser ?? (omitDefaultIds ? null : 999);
  });
  if (old === now) return [];
  const message =
    'changes the user, but the existing files keep their owner: set fsGroupChangePolicy: Always, or replace the volume of each member';
  return [{ field: 'spec.pod.securityContext', message }];
}

/** Earlier releases accepted this port, and a stored spec must stay valid. */
export const warnOfRelayPort: WarningRule = ({ spec: { pod } }) =>
  usesOfPort(pod, RELAY_PORT).map((field) => ({
    field,
    message: `is ${RELAY_PORT}, which the agent's relay also needs, so one of them cannot listen: choose another port`,
  }));

/** The fields in which a sidecar declares this TCP port. */
export function usesOfPort({ sidecars = [] }: Pod, port: number): readonly string[] {
  return sidecars.flatMap(({ ports = [] }, sidecar) =>
    ports.flatMap(({ containerPort, protocol = 'TCP' }, index) =>
      containerPort === port && protocol === 'TCP'
        ? `spec.pod.sidecars[${sidecar}].ports[${index}].containerPort`
        : [],
    ),
  );
}

function reserved(field: string, what: string | number): FieldProblem {
  return forbidden(field, `${what} is reserved by the operator: choose another one`);
}

function checkVolumes({ volumes = [] }: Pod): readonly FieldProblem[] {
  return [
    ...duplicates(volumes, 'spec.pod.volumes', 'name'),
    ...volumes.flatMap((volume, index) => {
      const field = `spec.pod.volumes[${index}]`;
      if (volume.hostPath !== undefined) return [forbidden(`${field}.hostPath`, NO_HOST_PATH)];
      if (RESERVED_VOLUME.test(volume.name)) return [reserved(`${field}.name`, volume.name)];
      return exactlyOne(volume, field, [
        'emptyDir',
        'configMap',
        'secret',
        'persistentVolumeClaim',
      ]);
    }),
  ];
}

function checkEnv(env: readonly EnvVar[], list: string): readonly FieldProblem[] {
  return [
    ...duplicates(env, list, 'name'),
    ...env.flatMap(({ value, valueFrom }, index) => {
      const field = `${list}[${index}].valueFrom`;
      if (valueFrom === undefined) return [];
      if (value !== undefined) return [forbidden(field, 'cannot be combined with value')];
      return exactlyOne(valueFrom, field, ['secretKeyRef', 'configMapKeyRef', 'fieldRef']);
    }),
  ];
}

function checkMounts(
  mounts: readonly VolumeMount[],
  list: string,
  { volumes = [] }: Pod,
  reservedPaths: readonly string[],
): readonly FieldProblem[] {
  const isWithin = (path: string, folder: string): boolean => `${path}/`.startsWith(`${folder}/`);
  const paths = mounts.map((it) => ({ ...it, mountPath: it.mountPath.replace(/\/$/, '') }));
  return [
    ...duplicates(paths, list, 'mountPath'),
    ...paths.flatMap(({ name, mountPath }, index) => {
      const field = `${list}[${index}]`;
      if (!volumes.some((volume) => volume.name === name)) {
        const message = `${name} is not in spec.pod.volumes, and the operator's own volumes cannot be mounted`;
        return [forbidden(`${field}.name`, message)];
      }
      const taken = reservedPaths.find((it) => isWithin(mountPath, it) || isWithin(it, mountPath));
      if (taken === undefined) return [];
      const message = `overlaps ${taken}, which is reserved: use a path such as /mnt/${name}`;
      return [forbidden(`${field}.mountPath`, message)];
    }),
  ];
}

function checkSidecar(sidecar: Sidecar, field: string, pod: Pod): readonly FieldProblem[] {
  const { name, env = [], envFrom = [], volumeMounts = [], securityContext } = sidecar;
  return [
    ...(RESERVED_CONTAINER.test(name) ? [reserved(`${field}.name`, name)] : []),
    ...checkEnv(env, `${field}.env`),
    ...envFrom.flatMap((source, index) =>
      exactlyOne(source, `${field}.envFrom[${index}]`, ['secretRef', 'configMapRef']),
    ),
    ...checkMounts(volumeMounts, `${field}.volumeMounts`, pod, SIDECAR_PATHS),
    ...checkResources(sidecar.resources, `${field}.resources`, '0'),
    ...checkNonRoot(securityContext, `${field}.securityContext`),
    ...PRIVILEGE_FLAGS.filter((flag) => securityContext?.[flag] === true).map((flag) =>
      forbidden(`${field}.securityContext.${flag}`, NO_PRIVILEGES),
    ),
  ];
}

function checkResources(
  resources: ContainerAmounts | undefined,
  field: string,
  leastMemory: string,
): readonly FieldProblem[] {
  return checkAmounts(field, { requests: {}, limits: {}, ...resources }, leastMemory);
}

function checkNonRoot(
  context: { readonly runAsNonRoot?: boolean } | undefined,
  field: string,
): readonly FieldProblem[] {
  if (context?.runAsNonRoot !== false) return [];
  return [forbidden(`${field}.runAsNonRoot`, 'must be true: no container runs as root')];
}

/** All containers of a pod share its ports. */
function checkPorts(sidecars: readonly Sidecar[]): readonly FieldProblem[] {
  const seen = new Set<string>();
  const isRepeated = (key: string): boolean => seen.size === seen.add(key).size;
  return sidecars.flatMap(({ ports = [] }, sidecar) =>
    ports.flatMap(({ name, containerPort, protocol = 'TCP' }, index) => {
      const field = `spec.pod.sidecars[${sidecar}].ports[${index}]`;
      if (RESERVED_PORTS.includes(containerPort))
        return reserved(`${field}.containerPort`, containerPort);
      if (name !== undefined && RESERVED_PORT_NAME.test(name))
        return reserved(`${field}.name`, name);
      const isTaken = isRepeated(`${containerPort}/${protocol}`) || (name && isRepeated(name));
      return isTaken ? forbidden(field, 'repeats the name or number of another port') : [];
    }),
  );
}

/** These hold the members' private keys, the operator's passwords and the data files. */
function checkOwnObjects({ metadata: { name }, spec }: CompleteMysqlCluster): FieldProblem[] {
  const own = {
    Secret: [tlsSecretName(name), internalSecretName(name), `${name}-ca`],
    PersistentVolumeClaim: possibleMembers(name).map((member) => `data-${member}`),
    ConfigMap: [] as string[],
  };
  if (spec.routing?.proxy?.enabled) own.Secret.push(proxyName(name));
  return referencesIn('MysqlCluster', { pod: spec.pod, initSql: spec.initSql })
    .filter((it) => own[it.kind].includes(it.name))
    .map((it) => forbidden(it.field, `${it.name} is private to the members and cannot be used`));
}
