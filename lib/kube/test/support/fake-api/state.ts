/**
 * The built-in API server of the local runtime, in memory and without its controllers. A namespace
 * is created when it is first written to, and a custom resource may have any fields.
 */
import { randomUUID } from 'node:crypto';
import { list } from '../../../../../local-runtime/src/api-server/http/list.ts';
import { parsePath } from '../../../../../local-runtime/src/api-server/http/parse-path.ts';
import { handleResource } from '../../../../../local-runtime/src/api-server/http/resource-handler.ts';
import { notServed, Registry } from '../../../../../local-runtime/src/api-server/kinds/registry.ts';
import { storageKey } from '../../../../../local-runtime/src/api-server/kinds/resource.ts';
import { applyMergePatch } from '../../../../../local-runtime/src/api-server/patch/merge-patch.ts';
import { Store } from '../../../../../local-runtime/src/api-server/store/store.ts';
import type { KubeObject, ObjectToWrite } from '../../../src/kube-object.ts';
import * as resources from '../../../src/resources.ts';
import type { ApiRequest } from './request.ts';

export { statusOf } from '../../../../../local-runtime/src/api-server/http/respond.ts';

export interface HttpRequest {
  readonly method: string;
  readonly url: string;
  readonly contentType: string;
  readonly body: string;
}

type Listener = Parameters<Store['subscribe']>[0];

const USER = { username: 'test', groups: ['system:masters'] };
const NO_JOURNAL = { size: 0, append: async () => {} };
const ANY_FIELDS = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };

class CompactableStore extends Store {
  compactedBelow = 0;
  readonly watches: Set<Listener>;

  /** @param watches those of an earlier store, which stay open */
  constructor(watches = new Set<Listener>()) {
    super(NO_JOURNAL, { revision: 1, records: [] }, { historyLimit: Number.POSITIVE_INFINITY });
    this.watches = watches;
    super.subscribe((event) => {
      for (const listener of watches) listener(event);
    });
  }

  override subscribe(listener: Listener) {
    this.watches.add(listener);
    return () => this.watches.delete(listener);
  }

  override eventsSince(revision: number) {
    return revision < this.compactedBelow ? null : super.eventsSince(revision);
  }

  override list(prefix: string, revision = this.revision) {
    return revision < this.compactedBelow ? null : super.list(prefix, revision);
  }
}

const registry = new Registry();
for (const { group, version, plural, kind, namespaced } of Object.values(resources)) {
  if (plural === undefined || registry.find(group, version, plural) !== undefined) continue;
  const schema = { openAPIV3Schema: ANY_FIELDS };
  const versions = [{ name: version, served: true, schema, subresources: { status: {} } }];
  const spec = {
    group,
    scope: namespaced ? 'Namespaced' : 'Cluster',
    names: { plural, kind },
    versions,
  };
  registry.define({ metadata: { name: `${plural}.${group}` }, spec });
}

export class FakeApiState {
  /** Dates new objects. */
  now = (): string => '2026-01-01T00:00:00Z';
  #store = new CompactableStore();

  get resourceVersion(): number {
    return this.#store.revision;
  }

  /** Forgets history, as etcd's compaction does. */
  compact(): void {
    this.#store.compactedBelow = this.#store.revision;
  }

  /** Silently drops all objects and resets the versions, like a restore of etcd. */
  wipe(): void {
    this.#store = new CompactableStore(this.#store.watches);
  }

  list(request: Pick<ApiRequest, 'apiVersion' | 'plural' | 'namespace' | 'query'>): KubeObject[] {
    const [version = '', group = ''] = request.apiVersion.split('/').toReversed();
    const resource = registry.get(group, version, request.plural);
    return list(this.#store, resource, request.namespace, Object.fromEntries(request.query)).items;
  }

  /** Merges into the object or creates it, without validation and without a request. */
  async put(object: ObjectToWrite): Promise<void> {
    const key = keyOf(object);
    const before = this.#store.latest(key);
    const created = { uid: randomUUID(), creationTimestamp: this.now(), generation: 1 };
    await this.#store.write(key, applyMergePatch(before ?? { metadata: created }, object), before);
  }

  /** Does nothing if the object does not exist. */
  async remove(object: ObjectToWrite): Promise<void> {
    const before = this.#store.latest(keyOf(object));
    if (before !== undefined) await this.#store.write(keyOf(object), null, before);
  }

  /**
   * @param response has the methods of Express that the request needs
   * @throws StatusError
   */
  async handle({ method, url, contentType, body }: HttpRequest, response: object): Promise<void> {
    const path = parsePath(new URL(url, 'http://fake').pathname);
    if (path === null) throw notServed();
    const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: path.namespace } };
    const isMissing = path.namespace !== '' && this.#store.latest(keyOf(namespace)) === undefined;
    if (isMissing && method !== 'GET') await this.put(namespace);
    const request = {
      ...{ method, url, headers: { 'content-type': contentType }, on: () => {} },
      [Symbol.iterator]: () => [Buffer.from(body)].values(),
    };
    const now = () => Date.parse(this.now());
    const api = { store: this.#store, registry, now, serviceNetwork: '127.96.0' };
    const { signal } = new AbortController();
    await handleResource(api, path, { request, response, user: USER, signal });
  }
}

function keyOf({ apiVersion, kind, metadata }: ObjectToWrite): string {
  const [version = '', group = ''] = apiVersion.split('/').toReversed();
  const isIt = (it) => it.group === group && it.version === version && it.kind === kind;
  return storageKey(registry.all().find(isIt).storage, metadata.namespace ?? '', metadata.name);
}
