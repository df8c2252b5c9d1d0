/**
 * Caches of several namespaces, for a controller that may not list a resource in all namespaces.
 *
 * A namespace appears in all caches at once, when each of its reflectors has listed, so that a
 * reconciler never sees an object without its children. A namespace that may not be read stays out
 * until it may, and does not hold up the others.
 */
import { once } from 'node:events';
import { nameOfKey } from '../kube-object.ts';
import type { Source, Store } from '../ports.ts';
import { Reflector, type ReflectorObserver, type ReflectorOptions } from './reflector.ts';

export type RunnableSource<T> = Source<T> & Pick<Reflector<T>, 'staleMs' | 'run'>;

type Part = Pick<Reflector<unknown>, 'hasSynced' | 'isForbidden' | 'replay'>;

export class NamespaceGroup {
  readonly #parts: ReadonlyMap<string, Part[]>;
  /** The namespaces whose objects are visible. None ever leaves. */
  readonly #open = new Set<string>();
  readonly #synced = new AbortController();
  readonly #revoked = new AbortController();

  constructor(namespaces: readonly string[]) {
    this.#parts = new Map(namespaces.map((name) => [name, []]));
  }

  /** Aborts when an open namespace may no longer be read. Its caches are then out of date. */
  get revoked(): AbortSignal {
    return this.#revoked.signal;
  }

  isOpen(namespace: string): boolean {
    return this.#open.has(namespace);
  }

  /** Whether a missing permission keeps the namespace out of the caches. */
  isForbidden(namespace: string): boolean {
    const parts = this.#parts.get(namespace) ?? [];
    return parts.some((it) => !it.hasSynced && it.isForbidden);
  }

  /** Call it for every resource before running any of the results. */
  follow<T>(options: ReflectorOptions<T>): RunnableSource<T> {
    const reflectors = new Map<string, Reflector<T>>();
    for (const [namespace, parts] of this.#parts) {
      const observer: ReflectorObserver = {
        onHandlerError: (resource) => options.observer?.onHandlerError(resource),
        onRound: (...round) => {
          options.observer?.onRound(...round);
          if (this.isOpen(namespace) && reflector.isForbidden)
            this.#revoked.abort(
              new Error(`the permissions in namespace ${namespace} were revoked`),
            );
          this.#review(namespace, parts);
        },
      };
      const selection = { ...options.selection, namespace };
      const logger = options.logger.child({ namespace });
      const reflector = new Reflector<T>({ ...options, selection, observer, logger });
      reflectors.set(namespace, reflector);
      parts.push(reflector);
    }
    const synced = this.#synced.signal;
    return {
      name: options.resource.plural,
      store: mergedStore(this.#open, (namespace) => reflectors.get(namespace)?.store),
      get hasSynced() {
        return synced.aborted;
      },
      get staleMs() {
        return Math.max(...[...reflectors.values()].map(({ staleMs }) => staleMs));
      },
      whenSynced: async (signal) => {
        if (!synced.aborted) await once(synced, 'abort', { signal }).catch(() => {});
        signal.throwIfAborted();
      },
      onEvent: (handler) => {
        const subscriptions = [...reflectors].map(([namespace, reflector]) =>
          reflector.onEvent((event) => (this.isOpen(namespace) ? handler(event) : undefined)),
        );
        return () => {
          for (const unsubscribe of subscriptions) unsubscribe();
        };
      },
      run: async (signal) => {
        await Promise.all([...reflectors.values()].map((it) => it.run(signal)));
      },
    };
  }

  #review(namespace: string, parts: readonly Part[]): void {
    if (!this.isOpen(namespace) && parts.every(({ hasSynced }) => hasSynced)) {
      this.#open.add(namespace);
      for (const part of parts) part.replay();
    }
    if (this.#synced.signal.aborted || this.#open.size === 0) return;
    if ([...this.#parts.keys()].every((it) => this.isOpen(it) || this.isForbidden(it)))
      this.#synced.abort();
  }
}

function mergedStore<T>(
  open: ReadonlySet<string>,
  storeOf: (namespace: string) => Store<T> | undefined,
): Store<T> {
  const stores = (): Store<T>[] => [...open].flatMap((namespace) => storeOf(namespace) ?? []);
  return {
    get size() {
      return stores().reduce((sum, { size }) => sum + size, 0);
    },
    get(key) {
      const { namespace = '' } = nameOfKey(key);
      return open.has(namespace) ? storeOf(namespace)?.get(key) : undefined;
    },
    *keys() {
      for (const store of stores()) yield* store.keys();
    },
    *values() {
      for (const store of stores()) yield* store.values();
    },
    byIndex: (index, value) => stores().flatMap((store) => store.byIndex(index, value)),
  };
}
