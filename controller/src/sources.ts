/** The caches that reconcilers read from: one reflector a kind, children by their label. */

import {
  Gate,
  type KubeObject,
  type KubeReader,
  keyOf,
  onlyVersion,
  Reflector,
  type ReflectorObserver,
  type ReflectorOptions,
  type Resource,
} from '@radondb/kube';
import * as resources from '@radondb/kube/resources';
import type { Logger } from 'pino';
import { cachedPart } from './cached-objects.ts';
import type { ReadObject } from './kinds/cluster/observe.ts';
import { BY_PROXIED_CLUSTER, proxiedClusterKeys } from './kinds/cluster/proxy/observe.ts';
import type { Caches } from './kinds/kind.ts';
import { KINDS } from './kinds/table.ts';

/** On everything that the controller makes, and on nothing else. */
const OURS = 'app.kubernetes.io/managed-by=radondb-mysql';
const OTHERS = 'app.kubernetes.io/managed-by!=radondb-mysql';
/** Lists at once: each is some MB of text and several times that while it is read. */
const LISTS_AT_ONCE = 2;

export interface Sources extends Caches {
  readonly reflectors: readonly Reflector<KubeObject>[];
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
  const byKind = new Map<string, Reflector<KubeObject>>();
  for (const { resource, cache } of KINDS) byKind.set(resource.kind, follow(resource, cache));
  for (const child of KINDS.flatMap(({ children }) => children)) {
    if (byKind.has(child.kind)) continue;
    byKind.set(
      child.kind,
      follow(child, {
        keeping: 'as-text',
        selection: { labelSelector: OURS },
        ...(child === resources.PODS && { indexes: { [BY_PROXIED_CLUSTER]: proxiedClusterKeys } }),
      }),
    );
  }
  byKind.set(resources.NAMESPACES.kind, follow(resources.NAMESPACES));
  const othersSecrets = follow(resources.SECRETS, {
    project: onlyVersion,
    selection: { labelSelector: OTHERS, metadataOnly: true },
  });
  const of = ({ kind }: Resource): Reflector<KubeObject> => {
    const reflector = byKind.get(kind);
    if (reflector === undefined) throw new Error(`${kind} is not cached: no kind declares it`);
    return reflector;
  };
  const all = [...byKind.values(), othersSecrets];
  return {
    // Secrets are there already: a metric has one series a resource.
    reflectors: [...byKind.values()],
    of,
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
