import type { Resource } from '../kinds/resource.ts';
import { type KubeObject, setAt, valueAt } from '../object.ts';
import { internalError } from '../status-error.ts';
import type { Store } from '../store/store.ts';

const FIRST = 10;
const LAST = 254;
/**
 * The last allocated host number. A Service gets its IP before it is stored, so the next search
 * starts after this number to avoid a duplicate.
 */
const lastAllocated = new WeakMap<Store, number>();

/**
 * Allocates the cluster IP of a Service in the loopback range, so that a local process can listen
 * on it. A headless Service gets none.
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
    const next = free.find((index) => index > (lastAllocated.get(store) ?? 0)) ?? free[0];
    if (next === undefined) throw internalError(`all ${all.length} Service addresses are in use`);
    lastAllocated.set(store, next);
    setAt(service, ['spec', 'clusterIP'], address(next));
  }
  setAt(service, ['spec', 'clusterIPs'], [valueAt(service, ['spec', 'clusterIP'])]);
}
