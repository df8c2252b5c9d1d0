/** Reports clocks that differ from the controller's. Pure. */
import type { ConditionDraft } from '@radondb/api/status';
import { CONTROLLER_REASONS } from '../facts/reasons.ts';
import { storedReason } from '../facts/stored-status.ts';
import type { Observation } from '../observation.ts';

/** The condition ends at half of this, so that it does not come and go. */
const SKEW_MS = 2_000;
const HOUR_MS = 3_600_000;
/** Certificates begin a day early, so a smaller error neither issues nor finds one that is not valid yet. */
const ISSUE_WITHIN_MS = 23 * HOUR_MS;

/** How far a clock is ahead at least, or behind if negative. It was read between the two times. */
export function aheadMsOf(clockMs: number, askedAtMs: number, answeredAtMs: number): number {
  return clockMs - Math.min(Math.max(clockMs, askedAtMs), answeredAtMs);
}

/** A controller with a wrong date would replace valid certificates, and even the CA. */
export function mayIssueCertificates({ apiServerAheadMs = 0 }: Observation): boolean {
  return Math.abs(apiServerAheadMs) < ISSUE_WITHIN_MS;
}

export function clockConditions(observation: Observation): readonly ConditionDraft[] {
  const { membersAheadMs = [], apiServerAheadMs = 0 } = observation;
  const type = 'ClockSkew';
  const leastMs = storedReason(observation, type) === undefined ? SKEW_MS : SKEW_MS / 2;
  const wrong = [...membersAheadMs, ['the API server', apiServerAheadMs] as const]
    .filter(([, ms]) => Math.abs(ms) >= leastMs)
    .map(([who, ms]) => `${who} is ${roughly(Math.abs(ms))} ${ms > 0 ? 'ahead' : 'behind'}`);
  if (wrong.length === 0) return [];
  const held = mayIssueCertificates(observation) ? '' : ' No certificate is issued until then.';
  const message = `Compared with the clock of the controller, ${wrong.join(', ')}. Synchronize the clocks of the nodes.${held}`;
  return [{ type, status: 'True', reason: CONTROLLER_REASONS.clocksDiffer, message }];
}

function roughly(ms: number): string {
  if (ms >= 48 * HOUR_MS) return `${Math.round(ms / (24 * HOUR_MS))} d`;
  if (ms >= 2 * HOUR_MS) return `${Math.round(ms / HOUR_MS)} h`;
  return ms >= 120_000 ? `${Math.round(ms / 60_000)} min` : `${Math.round(ms / 1_000)} s`;
}
