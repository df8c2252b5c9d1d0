import { Type } from 'typebox';
import { amount, type Infer, text } from './parts.ts';

/** `spec.primary`, with zones resolved to names. It only orders members that are equally safe. */
export const electionSettingsSchema = Type.Object({
  preferred: Type.Array(text),
  nonPromotable: Type.Array(text),
  /** Voters that a row comparison has found to differ from the primary of that time. */
  differing: Type.Optional(Type.Array(text)),
});
export type ElectionSettings = Infer<typeof electionSettingsSchema>;

/** Present with `spec.readers.autoscale`: replicas then measure their load. */
export const autoscaleSettingsSchema = Type.Object({
  /** Readers that get no new connections, because they are about to be removed. */
  draining: Type.Array(text),
});
export type AutoscaleSettings = Infer<typeof autoscaleSettingsSchema>;

/** Averages over the last seconds. */
export const loadSchema = Type.Object({
  /** Cores that mysqld uses. */
  cpu: amount,
  /** Client sessions that are executing a statement. */
  activeSessions: amount,
  connections: amount,
});
export type Load = Infer<typeof loadSchema>;

/** Lower is better. */
export function rankOf(settings: ElectionSettings | undefined, member: string): number {
  if (settings?.nonPromotable.includes(member)) return 2;
  return settings?.preferred.includes(member) ? 0 : 1;
}

/** If a member that differs has become the primary, no other member is known to match it. */
export function matchesPrimary(
  differing: readonly string[],
  primary: string,
  member: string,
): boolean {
  return member === primary || !(differing.includes(member) || differing.includes(primary));
}
