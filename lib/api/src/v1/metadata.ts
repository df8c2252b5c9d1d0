import { type TString, Type } from 'typebox';
import { nameSchema } from './values.ts';

const text = Type.Unsafe<Readonly<Record<string, string>>>({
  type: 'object',
  additionalProperties: { type: 'string' },
});

/** The fields of ObjectMeta that the operator reads. Other fields are accepted unchecked. */
export function metadataOf(name: TString) {
  return Type.Object({
    name,
    namespace: Type.Optional(Type.String()),
    labels: Type.Optional(text),
    annotations: Type.Optional(text),
    uid: Type.Optional(Type.String()),
    creationTimestamp: Type.Optional(Type.String()),
    deletionTimestamp: Type.Optional(Type.String()),
    generation: Type.Optional(Type.Integer()),
    resourceVersion: Type.Optional(Type.String()),
    finalizers: Type.Optional(Type.Array(Type.String())),
  });
}

export const metadataSchema = metadataOf(nameSchema);
