/**
 * An in-memory Kubernetes API with one MysqlCluster. Tests access it directly, and the controller
 * through its caches and its client.
 */

import { recordOf } from '@radondb/api';
import {
  ApiError,
  type KubeObject,
  type KubeReader,
  type KubeWriter,
  type ObjectName,
  type ObjectToWrite,
  type Resource,
} from '@radondb/kube';
import {
  MYSQL_CLUSTERS,
  PERSISTENT_VOLUME_CLAIMS,
  PODS,
  STATEFUL_SETS,
} from '@radondb/kube/resources';
import { cachedPart } from '../../../../src/cached-objects.ts';
import { type Json, merge, notFound, refuseImmutable, without } from './api-writes.ts';

interface Mutable extends Json {
  apiVersion: string;
  kind: string;
  metadata: Json & { name: string; uid: string; resourceVersion: string };
}

export class ApiWorld {
  /** Every write, for tests that look at the order. */
  readonly writes: string[] = [];
  /** The reads that bypassed the caches. */
  readonly reads: string[] = [];
  /** Called before a pod is deleted by the controller. */
  onDelete: (pod: string) => void = () => {};
  /** The error with which the API server refuses to expand a claim. */
  growthRefused: string | null = null;
  readonly #objects = new Map<string, Mutable>();
  readonly #applied = new Map<string, Json>();
  #version = 0;

  constructor(spec: Json = {}, uid = 'uid-of-the-cluster') {
    this.put(MYSQL_CLUSTERS, {
      apiVersion: 'radondb.com/v1',
      kind: 'MysqlCluster',
      metadata: { name: 'demo', namespace: 'shop', uid, generation: 1 },
      spec,
    });
  }

  read = (resource: Resource, { namespace, name }: ObjectName): KubeObject | undefined =>
    this.#objects.get(`${resource.kind}/${namespace}/${name}`) as KubeObject | undefined;

  /** Reads through the controller's caches, which contain no foreign objects. */
  readCached = (resource: Resource, name: ObjectName): KubeObject | undefined => {
    const object = this.read(resource, name);
    const isOurs = object?.metadata.labels?.['app.kubernetes.io/managed-by'] === 'radondb-mysql';
    if (object === undefined || (resource !== MYSQL_CLUSTERS && !isOurs)) return undefined;
    return JSON.parse(JSON.stringify(cachedPart(resource)(object)));
  };

  get cluster(): KubeObject {
    return this.get(MYSQL_CLUSTERS, 'demo')!;
  }

  get(resource: Resource, name: string): KubeObject | undefined {
    return this.read(resource, { namespace: 'shop', name });
  }

  all(resource: Resource): readonly KubeObject[] {
    return [...this.#objects.values()].filter((it) => it.kind === resource.kind) as KubeObject[];
  }

  /** Stores an object as somebody else would. */
  put(resource: Resource, object: ObjectToWrite | Json): Mutable {
    const given = structuredClone(object) as Mutable;
    const key = `${resource.kind}/shop/${given.metadata.name}`;
    const before = this.#objects.get(key);
    this.#version += 1;
    const changed = JSON.stringify(before?.['spec']) !== JSON.stringify(given['spec']);
    const generation = Number(before?.metadata['generation'] ?? 0) + (changed ? 1 : 0);
    given.metadata = {
      ...given.metadata,
      namespace: 'shop',
      uid: before?.metadata.uid ?? given.metadata.uid ?? `uid-${this.#version}`,
      resourceVersion: String(this.#version),
      generation: Math.max(1, generation),
    };
    this.#objects.set(key, given);
    return given;
  }

  /** Changes an object as a person with kubectl would: a merge patch, null removes. */
  edit(resource: Resource, name: string, change: Json): void {
    this.put(resource, merge(this.get(resource, name), change) as Mutable);
  }

  spec(change: Json): void {
    this.edit(MYSQL_CLUSTERS, 'demo', { spec: change });
  }

  remove(resource: Resource, name: string): void {
    this.#objects.delete(`${resource.kind}/shop/${name}`);
  }

  readonly client: KubeWriter & Pick<KubeReader, 'get' | 'list'> = {
    list: async (resource) => ({ items: this.all(resource) }),
    get: async (resource, { name }) => {
      this.reads.push(`${resource.kind} ${name}`);
      const found = this.get(resource, name);
      if (found === undefined) throw notFound(name);
      return found;
    },
    create: async (resource, object) => {
      this.writes.push(`create ${resource.kind} ${object.metadata.name}`);
      if (this.get(resource, object.metadata.name) !== undefined)
        throw new ApiError({ code: 409, reason: 'AlreadyExists', message: 'it exists' });
      return this.put(resource, object) as KubeObject;
    },
    replace: async (resource, object) => {
      this.writes.push(`replace ${resource.kind} ${object.metadata.name}`);
      const found = this.get(resource, object.metadata.name);
      if (found?.metadata.resourceVersion !== object.metadata.resourceVersion)
        throw new ApiError({ code: 409, reason: 'Conflict', message: 'it has changed' });
      return this.put(resource, object) as KubeObject;
    },
    apply: async (resource, object, options) => {
      const { name } = object.metadata;
      this.writes.push(`apply ${resource.kind} ${name}${options.subresource ? ' status' : ''}`);
      const key = `${resource.kind}/${name}/${options.fieldManager}`;
      const found = this.get(resource, name);
      const { resourceVersion } = object.metadata;
      if (resourceVersion !== undefined && resourceVersion !== found?.metadata.resourceVersion)
        throw new ApiError({ code: 409, reason: 'Conflict', message: 'it has changed' });
      if (resource === STATEFUL_SETS && found !== undefined) refuseImmutable(found, object);
      if (resource === PERSISTENT_VOLUME_CLAIMS) this.#refuseGrowth(found, object);
      const kept = without(found ?? {}, this.#applied.get(key) ?? {}, object);
      this.#applied.set(key, structuredClone(object) as Json);
      return this.put(resource, merge(kept, object) as Mutable) as KubeObject;
    },
    patch: async (resource, { name }, patch, options) => {
      this.writes.push(`patch ${resource.kind} ${name}`);
      const found = this.get(resource, name);
      if (found === undefined || patch.type !== 'merge') throw notFound(name);
      if ((options.preconditions?.uid ?? found.metadata.uid) !== found.metadata.uid)
        throw new ApiError({ code: 409, reason: 'Conflict', message: 'another uid' });
      return this.put(resource, merge(found, patch.value as Json) as Mutable) as KubeObject;
    },
    delete: async (resource, { name }, options) => {
      this.writes.push(`delete ${resource.kind} ${name}`);
      const found = this.get(resource, name);
      if (found === undefined) throw notFound(name);
      if ((options.preconditions?.uid ?? found.metadata.uid) !== found.metadata.uid)
        throw new ApiError({ code: 409, reason: 'Conflict', message: 'another uid' });
      if (resource !== PODS) {
        this.remove(resource, name);
        return;
      }
      this.onDelete(name);
      this.edit(PODS, name, { metadata: { deletionTimestamp: 'now' } });
    },
  };

  #refuseGrowth(found: KubeObject | undefined, wanted: ObjectToWrite): void {
    const size = (it: object | undefined) => at(it, 'spec', 'resources', 'requests', 'storage');
    if (this.growthRefused !== null && size(found) !== size(wanted))
      throw new ApiError({ code: 403, reason: 'Forbidden', message: this.growthRefused });
  }
}

/** A field deep inside an object; undefined when it is not there. */
export function at(object: unknown, ...path: readonly string[]): unknown {
  return path.reduce<unknown>((value, key) => recordOf(value)[key], object);
}

/** A text of an object's `data`, decoded if it is a Secret's. */
export function dataOf(object: KubeObject | undefined, key: string): string {
  const text = String(at(object, 'data', key));
  return object?.kind === 'Secret' ? Buffer.from(text, 'base64').toString() : text;
}
