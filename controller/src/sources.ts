/** The caches that reconcilers read from: one reflector a kind, children by their label. */
import { CLUSTER_LABEL } from '@radondb/api';
import type { Logger } from 'pino';
import { cachedPart, onlyVersion } from './cached-objects.ts';
import { DATABASE_INDICES, USER_INDICES } from './kinds/accounts/sources.ts';
import type { ReadObject } from './kinds/cluster/observe.ts';
import { Gate } from './runtime/gate.ts';
import { changedBeyondStatus, type KeySource, keysFrom } from './runtime/keys-from.ts';
import { type KubeObject, keyOf, type Resource } from './runtime/kube-object.ts';
import type { KubeReader } from './runtime/ports.ts';
import {
  Reflector,
  type ReflectorObserver,
  type ReflectorOptions,
} from './runtime/reflector/reflector.ts';
import * as resources from './runtime/resources.ts';

/** On everything that the controller makes, and on nothing else. */
const OURS = 'app.kubernetes.io/managed-by=radondb-mysql';
const OTHERS = 'app.kubernetes.io/managed-by!=radondb-mysql';
/** Lists at once: each is some MB of text and several times that while it is read. */
const LISTS_AT_ONCE = 2;

const CHILDREN: readonly Resource[] = [
  resources.STATEFUL_SETS,
  resources.PODS,
  resources.CONFIG_MAPS,
  resources.SECRETS,
  resources.SERVICES,
  resources.PERSISTENT_VOLUME_CLAIMS,
  resources.POD_DISRUPTION_BUDGETS,
  resources.NETWORK_POLICIES,
  resources.SERVICE_ACCOUNTS,
  resources.ROLES,
  resources.ROLE_BINDINGS,
];

export interface Sources {
  readonly reflectors: readonly Reflector<KubeObject>[];
  /** What concerns a MysqlCluster: itself and its children. */
  readonly keys: readonly KeySource[];
  /** What concerns MysqlUsers and MysqlDatabases. */
  readonly declared: {
    readonly clusters: Reflector<KubeObject>;
    /** With USER_INDICES. */
    readonly users: Reflector<KubeObject>;
    /** With DATABASE_INDICES. */
    readonly databases: Reflector<KubeObject>;
    readonly namespaces: Reflector<KubeObject>;
    /** Every Secret: our own, and the others' metadata alone: passwords are where people put them, and none is even sent. */
    readonly secrets: readonly Reflector<KubeObject>[];
  };
  /** From the caches; Secrets only the controller's own. */
  readonly read: ReadObject;
  readonly hasSynced: boolean;
  /** Follows all of them until the signal aborts. */
  run(signal: AbortSignal): Promise<void>;
}

export function createSources(options: {
  readonly client: KubeReader;
  readonly logger: Logger;
  readonly observer?: ReflectorObserver;
  /** Nothing is read of any other; default: all namespaces. */
  readonly namespace?: string;
}): Sources {
  const { client, logger, observer, namespace } = options;
  const listGate = new Gate(LISTS_AT_ONCE);
  const within = namespace === undefined ? {} : { namespace };
  const follow = (
    resource: Resource,
    more: Partial<ReflectorOptions<KubeObject>> = {},
  ): Reflector<KubeObject> =>
    new Reflector<KubeObject>({
      ...{ client, resource, logger, listGate, project: cachedPart(resource) },
      ...(observer === undefined ? {} : { observer }),
      ...more,
      selection: { ...(resource.namespaced ? within : {}), ...more.selection },
    });
  const clusters = follow(resources.MYSQL_CLUSTERS, { keeping: 'as-text' });
  const children = CHILDREN.map((resource) => ({
    resource,
    reflector: follow(resource, { keeping: 'as-text', selection: { labelSelector: OURS } }),
  }));
  const users = follow(resources.MYSQL_USERS, { indexes: USER_INDICES });
  const databases = follow(resources.MYSQL_DATABASES, { indexes: DATABASE_INDICES });
  const namespaces = follow(resources.NAMESPACES);
  const othersSecrets = follow(resources.SECRETS, {
    ...{ project: onlyVersion, selection: { labelSelector: OTHERS, metadataOnly: true } },
  });
  const made = [
    { resource: resources.MYSQL_CLUSTERS, reflector: clusters },
    ...children,
    { resource: resources.MYSQL_USERS, reflector: users },
    { resource: resources.MYSQL_DATABASES, reflector: databases },
    { resource: resources.NAMESPACES, reflector: namespaces },
  ];
  const ownSecrets = children
    .filter(({ resource }) => resource === resources.SECRETS)
    .map(({ reflector }) => reflector);
  const byKind = new Map(made.map(({ resource, reflector }) => [resource.kind, reflector]));
  const all = [...made.map(({ reflector }) => reflector), othersSecrets];
  return {
    // Secrets are there already: a metric has one series a resource.
    reflectors: made.map(({ reflector }) => reflector),
    keys: [
      keysFrom({
        source: clusters,
        keysOf: (object) => [keyOf(object.metadata)],
        isRelevant: changedBeyondStatus,
      }),
      ...children.map(({ reflector }) =>
        keysFrom({ source: reflector, keysOf: clusterKeys, isDependent: true }),
      ),
    ],
    declared: { clusters, users, databases, namespaces, secrets: [...ownSecrets, othersSecrets] },
    read: (resource, name) => byKind.get(resource.kind)?.store.get(keyOf(name)),
    get hasSynced() {
      return all.every((reflector) => reflector.hasSynced);
    },
    run: async (signal) => {
      await Promise.all(all.map((reflector) => reflector.run(signal)));
    },
  };
}

function clusterKeys({ metadata }: KubeObject): readonly string[] {
  const name = metadata.labels?.[CLUSTER_LABEL];
  if (name === undefined) return [];
  return [keyOf({ name, ...(metadata.namespace && { namespace: metadata.namespace }) })];
}
