import type { FieldWarning } from '@radondb/api';
import { clip } from './status.ts';

/** kubectl prints each warning on its own line, and users would not read more. */
export const MAXIMUM_WARNINGS = 3;
/** kube-apiserver may truncate longer warnings. */
const MAXIMUM_CHARACTERS = 250;

/** Formats warnings for kubectl. If there are too many, the last one lists the remaining fields. */
export function warningTexts(warnings: readonly FieldWarning[]): readonly string[] {
  const texts = warnings.map(({ field, message }) =>
    clip(`${field}: ${message}`, MAXIMUM_CHARACTERS),
  );
  if (texts.length <= MAXIMUM_WARNINGS) return texts;
  const others = warnings.slice(MAXIMUM_WARNINGS - 1).map(({ field }) => field);
  const last = `${others.length} more warnings, about ${others.join(', ')}`;
  return [...texts.slice(0, MAXIMUM_WARNINGS - 1), clip(last, MAXIMUM_CHARACTERS)];
}
