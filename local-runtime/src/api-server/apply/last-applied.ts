import { tryParseJson } from '@radondb/api';
import { canonicalJson, isObject, type KubeObject } from '../object.ts';
import type { Schema } from '../schema/schema.ts';
import { difference, emptySet, type FieldSet } from './field-set.ts';
import { compare, fieldsOf } from './typed.ts';

/** Where `kubectl apply` without --server-side keeps what it applied. */
const ANNOTATION = 'kubectl.kubernetes.io/last-applied-configuration';
/** The field manager of `kubectl apply --server-side`. */
const KUBECTL = 'kubectl';

/**
 * The fields that client-side `kubectl apply` set and that have not changed since. Server-side
 * `kubectl apply` may take ownership of them without a conflict.
 */
export function appliedByClient(
  live: KubeObject | null,
  manager: string,
  schema: Schema,
): FieldSet {
  const text = live?.metadata.annotations?.[ANNOTATION];
  if (manager !== KUBECTL || text === undefined) return emptySet();
  const last = tryParseJson(text);
  if (!isObject(last)) return emptySet();
  const changes = compare(last, live, schema);
  return [changes.modified, changes.added, changes.removed].reduce(
    difference,
    fieldsOf(last, schema),
  );
}

/**
 * Updates the annotation in a server-side `kubectl apply`, so that the user can return to
 * client-side apply.
 */
export function refreshLastApplied(
  object: KubeObject,
  config: KubeObject,
  manager: string,
): KubeObject {
  const { annotations } = object.metadata;
  if (manager !== KUBECTL || annotations?.[ANNOTATION] === undefined) return object;
  const { [ANNOTATION]: _, ...others } = config.metadata.annotations ?? {};
  const { annotations: _given, ...metadata } = config.metadata;
  const applied = {
    ...config,
    metadata: { ...metadata, ...(Object.keys(others).length > 0 && { annotations: others }) },
  };
  const text = `${canonicalJson(applied)}\n`;
  return {
    ...object,
    metadata: { ...object.metadata, annotations: { ...annotations, [ANNOTATION]: text } },
  };
}
