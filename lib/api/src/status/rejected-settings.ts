/** Settings that passed admission and that mysqld itself rejects. */
import type { Finding, MemberReport } from '../agent-protocol.ts';
import { CONDITION_REASONS } from '../conditions.ts';

const MESSAGE_LENGTH = 1000;
/** `2026-01-01T00:00:00.000000Z 0 [ERROR] [MY-000077] [Server] /usr/sbin/mysqld: ` */
const LOG_PREFIX = /^\S+ \d+ \[\w+\] \[MY-\d+\] \[\w+\] (\S*mysqld: )?/u;

/** @param why MySQL's error, or its lines in the error log */
export function settingsRejected(why: string): Finding {
  const lines = why.split('\n').map((line) => line.replace(LOG_PREFIX, '').replace(/\.$/u, ''));
  const message = [...new Set(lines)].filter((line) => line !== 'Aborting').join('; ');
  return {
    type: 'Stalled',
    status: 'True',
    reason: CONDITION_REASONS.settingsRejected,
    message: message.slice(0, MESSAGE_LENGTH),
  };
}

/** MySQL's message; null when this member has no rejected settings. */
export function rejectionOf(report: MemberReport | null | undefined): string | null {
  const { settingsRejected: reason } = CONDITION_REASONS;
  return report?.findings.find((finding) => finding.reason === reason)?.message ?? null;
}

/** The message of the Stalled condition; null when no member has rejected settings. */
export function describeRejections(
  members: ReadonlyMap<string, MemberReport | null>,
): string | null {
  const rejecting = [...members].filter(([, report]) => rejectionOf(report) !== null);
  const why = rejectionOf(rejecting[0]?.[1]);
  if (why === null) return null;
  const names = rejecting.map(([name]) => name).join(', ');
  return `MySQL rejected spec.mysql.config on ${names}: ${why}. The last good settings stay in use until you correct the spec.`;
}
