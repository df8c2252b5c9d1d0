/** What the check of a migration's source and the copy of its data report. */
import { type Static, Type } from 'typebox';
import { amount, amountOrNull, count, text } from './parts.ts';

export const sourceFindingSchema = Type.Object({
  /** An `error` prevents the migration. A `warning` names something that will not be migrated. */
  severity: Type.Enum(['error', 'warning'], { type: 'string' }),
  /** In CamelCase, such as `PrivilegesMissing`. A check reports each reason at most once. */
  reason: text,
  /** The cause, with the first few objects that it concerns. */
  message: text,
  /** What to do. Statements are on lines of their own. */
  fix: text,
  /** Every object that it concerns. Leave it out where the size matters. */
  objects: Type.Optional(Type.Array(text)),
  /** The entries of `spec.mysql.config` that the fix lists. */
  config: Type.Optional(Type.Record(text, text)),
});

export const sourceCheckSchema = Type.Object({
  /** Empty if the source cannot be reached. */
  version: text,
  tables: count,
  /** The source's estimate of the size of its rows. */
  bytes: amount,
  /** Errors first. */
  findings: Type.Array(sourceFindingSchema),
});

/** Progress through the rows of all tables. Totals are estimates until a table is finished. */
export const tableProgressSchema = Type.Object({
  tablesDone: count,
  tablesTotal: count,
  rows: amount,
  rowsTotal: amount,
  percent: amount,
  /** Null until there is a rate to go by. */
  secondsLeft: amountOrNull,
  /** The tables that are being read. */
  active: Type.Array(Type.Object({ table: text, rows: amount, rowsTotal: amount })),
});

export const copyProgressSchema = Type.Object({
  ...tableProgressSchema.properties,
  phase: Type.Enum(['snapshot', 'definitions', 'rows', 'programs'], { type: 'string' }),
  /** The size of the statements that were loaded. The rate limit applies to it. */
  bytes: amount,
  /** Why the snapshot has to wait, for example for a long transaction. */
  waitingFor: Type.Optional(text),
});

export type SourceFinding = Static<typeof sourceFindingSchema>;
export type SourceCheck = Static<typeof sourceCheckSchema>;
export type TableProgress = Static<typeof tableProgressSchema>;
export type CopyProgress = Static<typeof copyProgressSchema>;
