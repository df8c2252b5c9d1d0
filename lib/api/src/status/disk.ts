import type { Finding, MemberReport } from '../agent-protocol.ts';

/** The type of the finding of a member whose volume hangs, fails or is read-only. */
export const DISK_CONDITION = 'DiskHealthy';
/** The type of the finding of a member whose syncs take half a second or more. */
export const SLOW_DISK_CONDITION = 'DiskSlow';

export function diskFaultOf(report: MemberReport | null | undefined): Finding | null {
  return report?.findings.find(({ type }) => type === DISK_CONDITION) ?? null;
}
