import { isObject, type JsonObject } from '../object.ts';
import { propertySchema, type Schema } from './schema.ts';

/**
 * Applies schema defaults in place. Null counts as absent unless the field is nullable. A missing
 * parent object is created only if it has a default of its own.
 */
export function applyDefaults(value: unknown, schema: Schema | undefined): void {
  if (schema === undefined) return;
  if (Array.isArray(value)) {
    for (const item of value) applyDefaults(item, schema.items);
    return;
  }
  if (!isObject(value)) return;
  fillIn(value, schema);
  for (const [key, inner] of Object.entries(value))
    applyDefaults(inner, propertySchema(schema, key));
}

function fillIn(value: JsonObject, schema: Schema): void {
  for (const [key, inner] of Object.entries(schema.properties ?? {})) {
    const isTyped = inner.type !== undefined || inner['x-kubernetes-int-or-string'] === true;
    if (value[key] === null && inner.nullable !== true && isTyped) delete value[key];
    if (value[key] === undefined && inner.default !== undefined)
      value[key] = structuredClone(inner.default);
  }
}
