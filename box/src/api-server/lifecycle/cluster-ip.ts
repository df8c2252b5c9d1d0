import type { Resource } from '../kinds/resource.ts';
import { type KubeObject, setAt, valueAt } from '../object.ts';
import type { Store } from '../store/store.ts';

const FIRST = 10;
const LAST = 254;
/** A Service is stored later than it gets its address, so the search continues behind the last one. */
const lastGiven = new WeakMap<Store, number>();

/**
 * Gives a Service its address: one of loopback's, so that something on this machine can listen there.
 * A headless Service has none.
 */
export function allocateClusterIp(
  { store, serviceNetwork }: { readonly store: Store; readonly serviceNetwork: string },
  resource: Resource,
  service: KubeObject,
): void {
  const address = (index: number): string => `${serviceNetwork}.${index}`;
  if (resource.storage !== '/services') return;
  const given = valueAt(service, ['spec', 'clusterIP']);
  if (valueAt(service, ['spec', 'type']) === 'ExternalName') return;
  if (given === undefined || given === '') {
    const used = new Set(
      (store.list('/services/') ?? []).map(([, one]) => valueAt(one, ['spec', 'clusterIP'])),
    );
    const all = Array.from({ length: LAST - FIRST + 1 }, (_, index) => FIRST + index);
    const free = all.filter((index) => !used.has(address(index)));
    const next = free.find((index) => index > (lastGiven.get(store) ?? 0)) ?? free[0] ?? LAST + 1;
    lastGiven.set(store, next);
    setAt(service, ['spec', 'clusterIP'], address(next));
  }
  setAt(service, ['spec', 'clusterIPs'], [valueAt(service, ['spec', 'clusterIP'])]);
}
