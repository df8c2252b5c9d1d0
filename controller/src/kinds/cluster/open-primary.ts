import type { MemberReport } from '@radondb/api';
import type { Observation } from './observation.ts';

/** It knows who is a member. */
export function openPrimary({ reports }: Pick<Observation, 'reports'>): MemberReport | null {
  const all = [...reports.values()].filter((report) => report !== null);
  return (
    all
      .filter(({ state, log }) => state === 'primary' && log.phase === 'open')
      .toSorted((a, b) => b.log.epoch - a.log.epoch)[0] ?? null
  );
}
