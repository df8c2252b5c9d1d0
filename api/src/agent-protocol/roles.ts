import { Type } from 'typebox';
import { amount, text } from './parts.ts';

/** `spec.primary`, with zones resolved to names. It only orders members that are equally safe. */
export interface ElectionSettings {
  readonly preferred: readonly string[];
  readonly nonPromotable: readonly string[];
  /** Voters that a row comparison has found to differ from the primary of that time. */
  readonly differing?: readonly string[];
}

/** Present with `spec.readers.autoscale`: replicas then measure their load. */
export interface AutoscaleSettings {
  /** Readers that get no new connections, because they are about to be removed. */
  readonly draining: readonly string[];
}

/** Averages over the last seconds. */
export interface Load {
  /** Cores that mysqld uses. */
  readonly cpu: number;
  /** Client sessions that are executing a statement. */
  readonly activeSessions: number;
  readonly connections: number;
}

export const electionSettingsSchema = Type.Object({
  preferred: Type.Array(text),
  nonPromotable: Type.Array(text),
  differing: Type.Optional(Type.Array(text)),
});

export const autoscaleSettingsSchema = Type.Object({ draining: Type.Array(text) });

export const loadSchema = Type.Object({ cpu: amount, activeSessions: amount, connections: amount });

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
