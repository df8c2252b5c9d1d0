import type { KubeObject } from '../object.ts';
import type { Schema } from '../schema/schema.ts';

export interface PrinterColumn {
  readonly name: string;
  readonly type: string;
  readonly format?: string;
  readonly description?: string;
  readonly priority?: number;
  readonly jsonPath: string;
}

export interface ScaleSubresource {
  readonly specReplicasPath: string;
  readonly statusReplicasPath: string;
  readonly labelSelectorPath?: string;
}

/** One served version of a built-in or custom kind. */
export interface Resource {
  readonly group: string;
  readonly version: string;
  readonly plural: string;
  readonly singular: string;
  readonly kind: string;
  readonly listKind: string;
  readonly namespaced: boolean;
  readonly shortNames: readonly string[];
  readonly categories: readonly string[];
  readonly hasStatus: boolean;
  readonly scale: ScaleSubresource | null;
  /** The schema of the whole object. For a built-in kind, it comes from Kubernetes' OpenAPI. */
  readonly schema: Schema;
  /** The name of the schema in OpenAPI documents. */
  readonly schemaName: string;
  readonly isCustom: boolean;
  readonly columns: readonly PrinterColumn[];
  /** The fields that a field selector can use, besides metadata.name and metadata.namespace. */
  readonly selectableFields: readonly string[];
  /** The warning that every request for a deprecated version gets. */
  readonly deprecation?: string;
  /** The key prefix `group/plural`, shared by all resources that serve the same objects. */
  readonly storage: string;
  /** Conversions from and to the stored form. Most kinds need none. */
  readonly fromStored?: (object: KubeObject) => KubeObject;
  readonly toStored?: (object: KubeObject) => KubeObject;
}

export function apiVersionOf({ group, version }: { group: string; version: string }): string {
  return group === '' ? version : `${group}/${version}`;
}

export function storageKey(storage: string, namespace: string, name: string): string {
  return `${storage}/${namespace}/${name}`;
}
