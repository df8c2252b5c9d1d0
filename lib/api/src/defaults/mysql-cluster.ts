import type { PersonalAccounts } from '../v1/accounts.ts';
import type { Affinity } from '../v1/affinity.ts';
import type { Autoscale } from '../v1/autoscale.ts';
import type { BinlogSpec } from '../v1/binlog.ts';
import type { LabelSelector } from '../v1/label-selector.ts';
import type { MysqlCluster, MysqlClusterSpec } from '../v1/mysql-cluster.ts';
import type { Toleration, TopologySpread } from '../v1/pod.ts';
import type { PodSettings } from '../v1/pod-settings.ts';
import type { Resources } from '../v1/resources.ts';
import type { Routing } from '../v1/routing.ts';
import { DEFAULT_STORAGE_SIZE, type Expand } from '../v1/storage.ts';
import type { ConfigValue } from '../v1/values.ts';

type Texts = Readonly<Record<string, string>>;
type Ha = NonNullable<MysqlClusterSpec['ha']>;
type With<Part, Key extends keyof Part> = Readonly<Part & Required<Pick<Part, Key>>>;

interface CompleteResources {
  readonly requests: NonNullable<Resources['requests']>;
  readonly limits: NonNullable<Resources['limits']>;
}

/** A spec with its defaults applied. Only fields without a fixed default remain optional. */
export interface CompleteMysqlClusterSpec
  extends Readonly<Pick<MysqlClusterSpec, (typeof AS_GIVEN)[number]>> {
  /** 0: hibernate. */
  readonly replicas: number;
  readonly readers: {
    readonly replicas: number;
    readonly delay: string;
    readonly autoscale?: Autoscale;
    /** Undefined: the same as the voters. */
    readonly resources?: CompleteResources | undefined;
  };
  readonly mysql: {
    readonly version: '9.7' | '8.4';
    /** Undefined: the operator's default image for the version. */
    readonly image?: string | undefined;
    readonly config: Readonly<Record<string, ConfigValue>>;
    readonly classicHashing?: boolean;
    readonly resources: CompleteResources;
  };
  readonly storage: {
    readonly size: string;
    /** Undefined: the Kubernetes cluster's default class. */
    readonly storageClassName?: string | undefined;
    readonly expand?: Expand | undefined;
    /** Its default depends on the cluster's age; see versions.ts. */
    readonly nodeReservePercent?: number;
    readonly reclaimPolicy: 'Retain' | 'Delete';
    readonly labels?: Texts;
    readonly annotations?: Texts;
  };
  /** Its defaults depend on the cluster's age; see versions.ts. */
  readonly binlog?: BinlogSpec;
  /** The defaults of the optional fields depend on the cluster's age; see versions.ts. */
  readonly ha: With<Ha, 'maxLag' | 'quorumLossPolicy' | 'quorumLossTimeout'> & {
    readonly failover: With<NonNullable<Ha['failover']>, 'enabled' | 'delay'>;
  };
  readonly accounts: {
    readonly namespaces: {
      readonly from: 'Same' | 'All' | 'Selector';
      readonly selector?: LabelSelector | undefined;
    };
    readonly personal?: PersonalAccounts;
  };
  readonly routing: Routing & {
    readonly service: {
      readonly type: 'ClusterIP' | 'NodePort' | 'LoadBalancer';
      readonly annotations: Texts;
    };
  };
  readonly pod: PodSettings & {
    readonly labels: Texts;
    readonly annotations: Texts;
    readonly nodeSelector: Texts;
    readonly affinity?: Affinity | undefined;
    readonly tolerations: readonly Toleration[];
    readonly topologySpreadConstraints: readonly TopologySpread[];
    readonly priorityClassName?: string | undefined;
  };
  readonly readOnly?: boolean;
  readonly paused: boolean;
  readonly deletionProtection: boolean;
}

/** A cluster whose spec is complete. */
export interface CompleteMysqlCluster extends Omit<MysqlCluster, 'spec'> {
  readonly spec: CompleteMysqlClusterSpec;
}

/** Spreads the members over nodes and zones where possible. */
const SPREAD: readonly TopologySpread[] = Object.freeze(
  ['kubernetes.io/hostname', 'topology.kubernetes.io/zone'].map((topologyKey) =>
    Object.freeze({ topologyKey, whenUnsatisfiable: 'ScheduleAnyway', maxSkew: 1 }),
  ),
);

const NONE: Texts = Object.freeze({});

/** The result of applying the defaults to an empty spec. */
export const DEFAULT_MYSQL_CLUSTER_SPEC: CompleteMysqlClusterSpec = Object.freeze({
  replicas: 3,
  readers: Object.freeze({ replicas: 0, delay: '0s' }),
  mysql: Object.freeze({
    version: '9.7',
    config: NONE,
    resources: Object.freeze({ requests: Object.freeze({}), limits: Object.freeze({}) }),
  }),
  storage: Object.freeze({ size: DEFAULT_STORAGE_SIZE, reclaimPolicy: 'Retain' }),
  ha: Object.freeze({
    failover: Object.freeze({ enabled: true, delay: '0s' }),
    maxLag: '30s',
    quorumLossPolicy: 'block',
    quorumLossTimeout: '10m',
  }),
  accounts: Object.freeze({ namespaces: Object.freeze({ from: 'Same' }) }),
  routing: Object.freeze({ service: Object.freeze({ type: 'ClusterIP', annotations: NONE }) }),
  pod: Object.freeze({
    labels: NONE,
    annotations: NONE,
    nodeSelector: NONE,
    tolerations: Object.freeze([]),
    topologySpreadConstraints: SPREAD,
  }),
  paused: false,
  deletionProtection: false,
});

/** Returns a copy with defaults for the missing fields. It is idempotent. */
export function applyDefaults(cluster: MysqlCluster | CompleteMysqlCluster): CompleteMysqlCluster {
  return { ...cluster, spec: completeSpec(cluster.spec as MysqlClusterSpec) };
}

/** Fields that get no defaults here. */
const AS_GIVEN = [
  'binlog',
  'networkPolicy',
  'initSql',
  'backup',
  'bootstrap',
  'migration',
  'sites',
  'primary',
  'maintenance',
  'verify',
  'tls',
  'logs',
  'upgrade',
  'monitoring',
] as const;

function completeSpec(spec: MysqlClusterSpec): CompleteMysqlClusterSpec {
  const { readers, mysql, storage, ha, accounts, routing, pod, ...top } =
    DEFAULT_MYSQL_CLUSTER_SPEC;
  const { resources, ...given } = spec.readers ?? {};
  return {
    replicas: spec.replicas ?? top.replicas,
    readers: {
      ...readers,
      ...given,
      ...(resources === undefined ? {} : { resources: { ...mysql.resources, ...resources } }),
    },
    mysql: {
      ...mysql,
      ...spec.mysql,
      resources: { ...mysql.resources, ...spec.mysql?.resources },
    },
    storage: { ...storage, ...spec.storage },
    ha: { ...ha, ...spec.ha, failover: { ...ha.failover, ...spec.ha?.failover } },
    accounts: {
      ...spec.accounts,
      namespaces: { ...accounts.namespaces, ...spec.accounts?.namespaces },
    },
    routing: { ...spec.routing, service: { ...routing.service, ...spec.routing?.service } },
    pod: { ...pod, ...spec.pod },
    ...Object.fromEntries(AS_GIVEN.filter((name) => spec[name]).map((name) => [name, spec[name]])),
    ...(spec.readOnly !== undefined && { readOnly: spec.readOnly }),
    paused: spec.paused ?? top.paused,
    deletionProtection: spec.deletionProtection ?? top.deletionProtection,
  };
}
