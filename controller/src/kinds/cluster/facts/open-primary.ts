import type { MemberReport } from '@radondb/api';
import type { Observation } from '../observation.ts';

/** The report of the primary, or of the lead of a standby. Its member list is authoritative. */
export function openPrimary({ reports }: Pick<Observation, 'reports'>): MemberReport | null {
  const all = [...reports.values()].filter((report) => report !== null);
  return (
    all
      .filter(
        (report) => (report.state === 'primary' || isLead(report)) && report.log.phase === 'open',
      )
      .toSorted((a, b) => b.log.epoch - a.log.epoch)[0] ?? null
  );
}

function isLead({ site, state, member, log }: MemberReport): boolean {
  return site?.role === 'standby' && state === 'following' && log.primary === member;
}
