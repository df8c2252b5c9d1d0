/** The result of comparing the rows and definitions of a replica with those of its source. */
import { type Static, Type } from 'typebox';
import { amount, count, flag, text, textOrNull } from './parts.ts';

/** The lists of a comparison are cut off at this length. */
export const MAX_LISTED = 20;

export const differenceSchema = Type.Object({
  /** `table`, `view`, `trigger`, `function`, `procedure`, `event` or `database`. */
  kind: text,
  /** `schema.name` */
  name: text,
  /** `missing` and `extra` describe the replica. */
  problem: Type.Enum(['rows', 'definition', 'missing', 'extra'], { type: 'string' }),
  /** Which part differs. It contains no values of rows. */
  detail: text,
  /** Only generated columns, or indexes on them or on expressions, were found to differ. */
  generatedOnly: Type.Optional(flag),
});

export const comparisonSchema = Type.Object({
  /** `incomplete`: nothing differs, but some tables could not be compared. */
  verdict: Type.Enum(['equal', 'different', 'incomplete'], { type: 'string' }),
  tables: count,
  rows: amount,
  differenceCount: count,
  differences: Type.Array(differenceSchema),
  skippedCount: count,
  skipped: Type.Array(Type.Object({ name: text, cause: text })),
  /** The source's executed GTID set if it did not change during the comparison. */
  gtids: textOrNull,
});

export type Difference = Static<typeof differenceSchema>;
export type Comparison = Static<typeof comparisonSchema>;
