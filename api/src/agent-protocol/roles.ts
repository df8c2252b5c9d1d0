import { Type } from 'typebox';
import { amount, text } from './parts.ts';

/** `spec.primary`, with zones resolved to names. It only orders members that are equally safe. */
export interface ElectionSettings {
  readonly preferred: readonly string[];
  readonly nonPromotable: readonly string[];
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
});

export const autoscaleSettingsSchema = Type.Object({ draining: Type.Array(text) });

export const loadSchema = Type.Object({ cpu: amount, activeSessions: amount, connections: amount });

/** Lower is better. */
export function rankOf(settings: ElectionSettings | undefined, member: string): number {
  if (settings?.nonPromotable.includes(member)) return 2;
  return settings?.preferred.includes(member) ? 0 : 1;
}
