import { messageOf } from '@radondb/runtime';
import { apiVersionOf, type Resource } from '../kinds/resource.ts';
import type { JsonObject, KubeObject } from '../object.ts';
import { internalError, type Status, StatusError } from '../status-error.ts';
import { type IncludeObject, partialMetadata, toTable } from '../table/table.ts';
import type { Representation } from './media-type.ts';

export interface View {
  readonly as: Representation;
  readonly includeObject: IncludeObject;
  readonly now: number;
}

/** Converts an object to the requested representation. */
export function showObject(resource: Resource, object: KubeObject, view: View): JsonObject {
  switch (view.as) {
    case 'object':
      return object;
    case 'metadata':
      return partialMetadata(object);
    case 'table':
      return toTable(
        resource,
        [object],
        { resourceVersion: object.metadata.resourceVersion },
        view,
      );
  }
}

export function showList(
  resource: Resource,
  objects: readonly KubeObject[],
  metadata: JsonObject,
  view: View,
): JsonObject {
  switch (view.as) {
    case 'object':
      return {
        kind: resource.listKind,
        apiVersion: apiVersionOf(resource),
        metadata,
        items: resource.isCustom ? objects : objects.map(withoutType),
      };
    case 'metadata':
      return {
        kind: 'PartialObjectMetadataList',
        apiVersion: 'meta.k8s.io/v1',
        metadata,
        items: objects.map((object) => showObject(resource, object, view)),
      };
    case 'table':
      return toTable(resource, objects, metadata, view);
  }
}

/** kube-apiserver omits `apiVersion` and `kind` from the list items of built-in kinds. */
function withoutType({ apiVersion: _version, kind: _kind, ...rest }: KubeObject): JsonObject {
  return rest;
}

/** Converts an error to a Status response. An unexpected error becomes a 500. */
export function statusOf(error: unknown): Status {
  return (error instanceof StatusError ? error : internalError(messageOf(error))).status;
}
