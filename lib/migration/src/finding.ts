import type { SourceFinding } from '@radondb/api/agent-protocol';
import { printable } from '@radondb/mysql/sql';
import { nameList } from '@radondb/runtime';

export function error(reason: string, message: string, fix: string): SourceFinding {
  return { severity: 'error', reason, message, fix };
}

export function warning(reason: string, message: string, fix: string): SourceFinding {
  return { severity: 'warning', reason, message, fix };
}

/** One finding for all the objects, or none if there are none. */
export function about(
  objects: readonly string[],
  { cause, ...rest }: Omit<SourceFinding, 'message'> & { readonly cause: string },
): SourceFinding[] {
  if (objects.length === 0) return [];
  const names = objects.map(printable);
  return [{ ...rest, message: `${cause}: ${nameList(names)}.`, objects: names }];
}
