/** Estimates how long a swap locks its tables, from statements that this server has just run. Pure. */
import { printable, quoteName } from '@radondb/mysql/sql';
import { count } from '@radondb/runtime';

/** A shorter pause needs no confirmation. */
const LONG_PAUSE_MS = 5_000;
/** Under LOCK TABLES, moving a table takes one to two times as long as creating it. */
const CREATIONS_PER_MOVE = 1.5;

export interface SwapWork {
  readonly schema: string;
  readonly tables: number;
  readonly replaced: number;
  /** The triggers that are dropped, and those that are created. */
  readonly triggers: { readonly dropped: number; readonly created: number };
  /** The foreign keys between a replaced or restored table and one that stays. */
  readonly crossingKeys: number;
  /** For creating all staged tables. Like a rename, that takes longer with partitions. */
  readonly creationMs: number;
  /** For creating and dropping each trigger once. */
  readonly trialMs: number;
}

/** A warning if the pause is long and affects a table that exists now. */
export function describePause(work: SwapWork): string[] {
  const { schema, tables, replaced, triggers, crossingKeys, creationMs, trialMs } = work;
  if (replaced + crossingKeys === 0) return [];
  const statements = triggers.dropped + triggers.created;
  const pauseMs =
    (creationMs / tables) * CREATIONS_PER_MOVE * (tables + replaced + 2 * crossingKeys) +
    (trialMs / (2 * triggers.created || 1)) * statements;
  if (pauseMs < LONG_PAUSE_MS) return [];
  return [
    `The swap will block reads and writes of the tables in ${printable(quoteName(schema))} for about ${Math.round(pauseMs / 1_000)} s, while MySQL moves ${count(tables, 'table')} and creates ${count(triggers.created, 'trigger')}. To avoid that, restore fewer tables or pass --as NEW.`,
  ];
}

/** Equal for two warnings that need only one confirmation. Each attempt has another estimate. */
export function subjectOf(warning: string): string {
  return warning.replace(/ for about \d+ s, while MySQL moves .*/, '');
}
