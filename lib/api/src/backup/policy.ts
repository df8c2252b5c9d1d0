/** What the controller tells a Job about the retention of a cluster's backups. */
import { type Static, Type } from 'typebox';
import { amount, count, text } from '../agent-protocol/parts.ts';

/**
 * A backup's keeper names the retention rule that applies to it: one of these, or a schedule.
 * Retention never deletes a pinned backup.
 */
export const KEEPERS = Object.freeze({ pinned: 'pinned', automatic: 'automatic' });

export function scheduleKeeper(name: string): string {
  return `schedule-${name}`;
}

/** Reads the keeper from a backup's marks in the store. Without exactly one mark, it is pinned. */
export function keeperOf([only, ...others]: readonly string[]): string {
  return only === undefined || others.length > 0 ? KEEPERS.pinned : only;
}

const keepRuleSchema = Type.Object({
  /** The name of the BackupSchedule. */
  name: text,
  /** The newest backups that are kept whatever their age. */
  last: count,
  forMs: amount,
});

export const policySchema = Type.Object({
  /** The schedules that exist now. */
  schedules: Type.Array(keepRuleSchema),
  /** `spec.backup.recoveryWindow`. Without it, the largest values of all schedules apply. */
  windowMs: Type.Optional(amount),
  /** Backup IDs by keeper, according to the Backup objects. They take precedence over the marks. */
  keepers: Type.Record(Type.String(), Type.Array(text)),
});

export type KeepRule = Static<typeof keepRuleSchema>;
export type RetentionPolicy = Static<typeof policySchema>;
