/** What a member does and reports about MySQL series. The decisions are in core/series.ts. */

import { type MemberReport, seriesDiffer, seriesOf } from '@radondb/api';
import { currentPrimaryTerm } from '../core/cluster-log.ts';
import { ELECTION_PATIENCE_MS, neededSeries, whyNotSwitchTo } from '../core/series.ts';
import type { Needs } from './context.ts';

/** The field `series` of a promise, a health report and an `open` entry. */
export function seriesField({ series }: Needs<'series'>): { readonly series?: string } {
  return series?.program === undefined ? {} : { series: series.program };
}

export function seriesReport(
  context: Needs<
    'cluster' | 'config' | 'health' | 'repair' | 'replicaState' | 'series' | 'supervisor'
  >,
): Pick<MemberReport, 'series' | 'needsSeries' | 'needsRecovery'> {
  const { series, cluster, config, health, supervisor, repair, replicaState } = context;
  const primary = currentPrimaryTerm(cluster.state)?.primary ?? config.member;
  const needsClone = cluster.caughtUp && (repair.why !== null || !supervisor.hasData);
  const isStuck = replicaState.stoppedApplier !== null && cluster.state.phase !== 'open';
  const unelectedMs = ['none', 'revoked'].includes(cluster.state.phase) ? cluster.phaseForMs : 0;
  const needsRecovery =
    series?.needsRecovery === true &&
    cluster.caughtUp &&
    (awaitsOlderSeries(context) || unelectedMs > ELECTION_PATIENCE_MS);
  const needsSeries = neededSeries({
    program: series?.program,
    data: series?.data,
    donor: needsClone && !repair.mayRewind ? health?.of(primary)?.health.series : undefined,
    unapplied: isStuck ? cluster.state.series : undefined,
    unelectedMs,
    needsRecovery,
  });
  return {
    ...seriesField(context),
    ...(needsSeries !== undefined && { needsSeries }),
    ...(series?.needsRecovery && { needsRecovery: true }),
  };
}

/** U7: crashed data returns to its own series. Once the primary is upgraded, a clone replaces it. */
export function awaitsOlderSeries({ series, cluster }: Needs<'cluster' | 'series'>): boolean {
  return series?.needsRecovery === true && cluster.state.series !== series.program;
}

/** U5. @param primary this member itself if it leads a standby, and so clones the other site */
export function whyCannotClone(
  context: Needs<'config' | 'health' | 'otherSite' | 'series'>,
  primary: string,
): string | null {
  const { series, config, health, otherSite } = context;
  const isForeign = primary === config.member;
  const donor = isForeign ? otherSite.heard?.status.series : health?.of(primary)?.health.series;
  if (!seriesDiffer(donor, series?.program)) return null;
  const name = isForeign ? 'the active site' : primary;
  return `${config.member} runs MySQL ${series?.program} and ${name} runs ${donor}, but a clone works only within one series`;
}

/** U3, U4: why the primary must not switch over to each of the other voters. */
export function seriesObjections(
  { series, cluster }: Needs<'cluster' | 'series'>,
  voters: readonly (MemberReport | null)[],
  allowsNewer: boolean,
): ReadonlyMap<string, string> {
  const seen = {
    cluster: cluster.state.series ?? series?.program,
    primary: series?.program,
    others: voters.map((report) => seriesOf(report?.mysql?.version)),
    allowsNewer,
  };
  const objections = new Map<string, string>();
  for (const { member, mysql } of voters.filter((report) => report !== null)) {
    const why = whyNotSwitchTo(seriesOf(mysql?.version), seen);
    if (why !== null) objections.set(member, why);
  }
  return objections;
}
