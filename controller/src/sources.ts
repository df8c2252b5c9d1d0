/**
 * The caches that reconcilers read: one reflector for each kind. Child objects are selected by
 * label.
 */

import {
  type KubeObject,
  type KubeReader,
  keyOf,
  type NamespaceGroup,
  onlyVersion,
  Reflector,
  type ReflectorObserver,
  type ReflectorOptions,
  type Resource,
  type RunnableSource,
  Semaphore,
} from '@radondb/kube';
import * as resources from '@radondb/kube/resources';
import type { Logger } from 'pino';
import { cachedPart } from './cached-objects.ts';
import { SECRET_INDICES } from './kinds/accounts/sources.ts';
import type { ReadObject } from './kinds/cluster/observe.ts';
import { BY_PROXIED_CLUSTER, proxiedClusterKeys } from './kinds/cluster/proxy/observe.ts';
import type { Caches } from './kinds/kind.ts';
import { KINDS } from './kinds/table.ts';

/** Selects the objects that the controller creates. */
const OURS = 'app.kubernetes.io/managed-by=radondb-mysql';
const OTHERS = 'app.kubernetes.io/managed-by!=radondb-mysql';
/** Each list is several MB of JSON, and needs several times that while it is parsed. */
const LISTS_AT_ONCE = 2;

export interface Sources extends Caches {
  readonly reflectors: readonly RunnableSource<KubeObject>[];
  /** Reads from the caches, which have the content of only the controller's own Secrets. */
  readonly read: ReadObject;
  readonly hasSynced: boolean;
  /** Runs all reflectors until the signal aborts. */
  run(signal: AbortSignal): Promise<void>;
}

export function createSources(options: {
  readonly client: KubeReader;
  readonly logger: Logger;
  readonly observer?: ReflectorObserver;
  /** The only namespaces to watch. Default: all namespaces. */
  readonly group?: NamespaceGroup;
}): Sources {
  const { client, logger, observer, group } = options;
  const listSemaphore = new Semaphore(LISTS_AT_ONCE);
  const follow = (
    resource: Resource,
    more: Partial<ReflectorOptions<KubeObject>> = {},
  ): RunnableSource<KubeObject> => {
    const all: ReflectorOptions<KubeObject> = {
      client,
      resource,
      logger,
      listSemaphore,
      project: cachedPart(resource),
      ...(observer === undefined ? {} : { observer }),
      ...more,
    };
    return group && resource.namespaced ? group.follow(all) : new Reflector(all);
  };
  const byKind = new Map<string, RunnableSource<KubeObject>>();
  for (const { resource, cache } of KINDS) byKind.set(resource.kind, follow(resource, cache));
  for (const child of KINDS.flatMap(({ children }) => children)) {
    if (byKind.has(child.kind)) continue;
    byKind.set(
      child.kind,
      follow(child, {
        keeping: 'as-text',
        selection: { labelSelector: OURS },
        ...(child === resources.SECRETS && { indexes: SECRET_INDICES }),
        ...(child === resources.PODS && { indexes: { [BY_PROXIED_CLUSTER]: proxiedClusterKeys } }),
      }),
    );
  }
  byKind.set(resources.NAMESPACES.kind, follow(resources.NAMESPACES));
  const othersSecrets = follow(resources.SECRETS, {
    project: onlyVersion,
    selection: { labelSelector: OTHERS, metadataOnly: true },
  });
  const of = ({ kind }: Resource): RunnableSource<KubeObject> => {
    const reflector = byKind.get(kind);
    if (reflector === undefined) throw new Error(`${kind} is not cached: no kind declares it`);
    return reflector;
  };
  const all = [...byKind.values(), othersSecrets];
  return {
    // `othersSecrets` is omitted, because a metric has only one series for each resource.
    reflectors: [...byKind.values()],
    of,
    manages: (namespace) => group?.isOpen(namespace) ?? true,
    secrets: [of(resources.SECRETS), othersSecrets],
    read: (resource, name) => byKind.get(resource.kind)?.store.get(keyOf(name)),
    get hasSynced() {
      return all.every((reflector) => reflector.hasSynced);
    },
    run: async (signal) => {
      await Promise.all(all.map((reflector) => reflector.run(signal)));
    },
  };
}
