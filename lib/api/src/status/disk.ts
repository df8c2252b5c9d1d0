import type { Finding, MemberReport } from '../agent-protocol.ts';

export function diskFaultOf(report: MemberReport | null | undefined): Finding | null {
  return report?.findings.find(({ type }) => type === 'DiskHealthy') ?? null;
}
