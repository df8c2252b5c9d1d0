/** Manual fencing. Unlike the other annotations, this one declares a lasting state. */
import { OPERATION_ANNOTATIONS } from './annotations.ts';

/** Returns sorted, unique names. Names of members that do not exist have no effect. */
export function readFencedMembers(
  annotations: Readonly<Record<string, string>> | undefined,
): readonly string[] {
  const text = annotations?.[OPERATION_ANNOTATIONS.fencedMembers] ?? '';
  return [...new Set(text.split(/[\s,]+/).filter((name) => name !== ''))].toSorted();
}

/** Returns the annotation's value, or null if the annotation should be removed. */
export function writeFencedMembers(members: Iterable<string>): string | null {
  const names = [...new Set(members)].toSorted();
  return names.length === 0 ? null : names.join(',');
}
