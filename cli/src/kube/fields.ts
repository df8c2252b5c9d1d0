import { recordOf } from '@radondb/api';

/** Fields of objects whose kinds have no type here. */
export type Fields = Readonly<Record<string, unknown>>;

export function listOf(value: unknown): readonly Fields[] {
  return Array.isArray(value) ? value.map(recordOf) : [];
}
