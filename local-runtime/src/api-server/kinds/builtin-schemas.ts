import { isObject, type JsonObject } from '../object.ts';
import type { Schema } from '../schema/schema.ts';
import builtin from './builtin.json' with { type: 'json' };
import type { Resource } from './resource.ts';

/** A built-in kind as Kubernetes' discovery describes it; `schema` names one of `rawSchemas`. */
export interface BuiltinEntry
  extends Pick<Resource, 'group' | 'version' | 'plural' | 'singular' | 'kind'>,
    Pick<Resource, 'namespaced' | 'shortNames' | 'categories'> {
  readonly status: boolean;
  readonly scale: boolean;
  readonly schema: string;
}

const REF = '#/components/schemas/';
const file = builtin as unknown as {
  readonly resources: BuiltinEntry[];
  readonly schemas: Record<string, JsonObject>;
};

export const builtinEntries: readonly BuiltinEntry[] = file.resources;

/** The schemas as OpenAPI documents publish them, with unresolved `$ref`s. */
export const rawSchemas: Readonly<Record<string, JsonObject>> = file.schemas;

const resolved = new Map<string, Schema>();

/** Returns a schema with all `$ref`s resolved. Recursive schemas contain cycles. */
export function builtinSchema(name: string): Schema {
  const known = resolved.get(name);
  if (known !== undefined) return known;
  const raw = rawSchemas[name];
  if (raw === undefined) throw new Error(`builtin.json has no schema ${name}`);
  const schema: Schema = {};
  resolved.set(name, schema);
  const isQuantity = name.endsWith('.api.resource.Quantity');
  Object.assign(schema, isQuantity ? QUANTITY : resolve(raw));
  if (name === `${META}.FieldsV1` || schema.format === 'int-or-string') {
    delete schema.oneOf;
    if (schema.format === 'int-or-string') schema['x-kubernetes-int-or-string'] = true;
  }
  return schema;
}

const META = 'io.k8s.apimachinery.pkg.apis.meta.v1';
const QUANTITY: Schema = { 'x-kubernetes-int-or-string': true, format: 'quantity' };

export function objectMetaSchema(): Schema {
  return builtinSchema(`${META}.ObjectMeta`);
}

function resolve(node: unknown): unknown {
  if (Array.isArray(node)) return node.map(resolve);
  if (!isObject(node)) return node;
  const { $ref: reference, default: fallback, properties, ...others } = node;
  const rest: JsonObject = Object.fromEntries(
    Object.entries(others).map(([key, inner]) => [key, resolve(inner)]),
  );
  // The keys of `properties` are field names, so `default` and `$ref` are not keywords there.
  if (isObject(properties)) {
    rest['properties'] = Object.fromEntries(
      Object.entries(properties).map(([key, inner]) => [key, resolve(inner)]),
    );
  }
  if (JSON.stringify(fallback) === '{}') rest['isStruct'] = true;
  else if (fallback !== undefined) rest['default'] = fallback;
  if (typeof reference !== 'string') return rest;
  const target = builtinSchema(reference.slice(REF.length));
  // Keywords beside a `$ref`, such as a default, apply to this use only. The target is shared.
  return Object.keys(rest).length === 0 ? target : Object.assign(Object.create(target), rest);
}
