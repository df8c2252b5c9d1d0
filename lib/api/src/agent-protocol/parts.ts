import { type Static, type TNull, type TSchema, type TUnion, Type } from 'typebox';

// Building blocks of the protocol's schemas. Unknown fields are accepted, because members of two
// versions communicate during an upgrade.

type DeepReadonly<Value> = { readonly [Key in keyof Value]: DeepReadonly<Value[Key]> };

/** The type of a schema's values, with read-only fields and arrays at every depth. */
export type Infer<Schema extends TSchema> = DeepReadonly<Static<Schema>>;

export const text = Type.String();
export const flag = Type.Boolean();
export const count = Type.Integer({ minimum: 0, 'x-radondb-message': 'must be 0 or more' });
export const amount = Type.Number({ minimum: 0, 'x-radondb-message': 'must be 0 or more' });
export const port = Type.Integer({
  minimum: 1,
  maximum: 65535,
  'x-radondb-message': 'must be a port (1-65535)',
});
export const textOrNull = Type.Union([Type.String(), Type.Null()], {
  'x-radondb-message': 'must be a string or null',
});
export const countOrNull = Type.Union([count, Type.Null()], {
  'x-radondb-message': 'must be a whole number, 0 or more, or null',
});
export const amountOrNull = Type.Union([amount, Type.Null()], {
  'x-radondb-message': 'must be a number, 0 or more, or null',
});

/** It has no message of its own, so that errors name the invalid field inside the object. */
export function orNull<Schema extends TSchema>(schema: Schema): TUnion<[Schema, TNull]> {
  return Type.Union([schema, Type.Null()]);
}
