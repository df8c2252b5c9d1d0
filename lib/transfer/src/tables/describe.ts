/** The messages of a table restore. Pure. */
import { quoteName } from '@radondb/mysql/sql';
import { describeKept } from './keep.ts';
import type { Outcome, Staged } from './placement.ts';
import type { Line, Request } from './record.ts';
import { missingFrom, textOf } from './triggers.ts';
import type { Wanted } from './wanted.ts';

export function linesOf(kind: Line['kind'], texts: readonly string[]): Line[] {
  return texts.map((text) => ({ kind, text }));
}

export function describeOutcome(
  { cluster, point }: Request,
  { toSchema, toTable }: Wanted,
  { loaded, replaced, kept, warnings }: Outcome,
): Line[] {
  return [
    ...linesOf('warning', warnings),
    ...linesOf('result', [
      `${cluster}: Restored ${loaded}, as of ${point}.`,
      'The rows and definitions of the tables were compared with the scratch cluster, and match.',
      ...(toTable === null ? [] : [`The table is ${quoteName(toSchema, toTable)}.`]),
      ...(replaced.length > 0
        ? [`Replaced: ${replaced.map((it) => quoteName(it)).join(', ')}`]
        : []),
      ...describeKept(kept),
    ]),
  ];
}

export function describeUnchanged({ cluster }: Request, { toSchema }: Wanted): string {
  return `No table of ${cluster} was changed in the database ${quoteName(toSchema)}.`;
}

/** @param isStored whether another process can finish the swap */
export function describeDamage({ cluster }: Request, staged: Staged, isStored: boolean): string[] {
  const start = `The restore stopped while it changed ${cluster}. Each table is either as it was or fully restored, but triggers and other objects may be missing.`;
  if (isStored) return [`${start} Run the command again to finish it.`];
  const later = missingFrom(staged.swap?.previous ?? [], staged.triggers);
  return [
    `${start} Run the command again with --overwrite.`,
    ...later.map((it) => `If this later trigger is missing, create it yourself: ${textOf(it)}`),
  ];
}
