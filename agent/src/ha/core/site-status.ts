/** Builds the status that a site reports to the other site from its cluster log. */
import { formatGtidSet, parseGtidSet, unionGtids } from '@radondb/api';
import type { SiteSettings, SiteStatus, SiteWriter } from '@radondb/api/agent-protocol';
import { type ClusterState, currentPrimaryTerm, lastOpened } from './cluster-log.ts';
import { upstreamOf } from './site.ts';

type WriterId = Pick<SiteWriter, 'clusterId' | 'term' | 'epoch'>;

/** The open primary term of an active site. Its base includes the barrier, so it is never empty. */
export function writerOf(state: ClusterState): SiteWriter | null {
  const { site, clusterId, phase } = state;
  const current = currentPrimaryTerm(state);
  if (site?.role !== 'active' || phase !== 'open' || current === null || clusterId === null)
    return null;
  const { epoch, uuid } = current;
  const base = unionGtids(parseGtidSet(current.base), parseGtidSet(current.barrier ?? ''));
  return { clusterId, term: site.term, epoch, uuid, base: formatGtidSet(base) };
}

export function isSameWriter(a: WriterId | null, b: WriterId | null): boolean {
  if (a === null || b === null) return false;
  return a.clusterId === b.clusterId && a.term === b.term && a.epoch === b.epoch;
}

export function statusOf(
  state: ClusterState,
  wanted: SiteSettings,
  executed: string | null,
): SiteStatus {
  const { site, clusterId, phase } = state;
  const isStandby = site?.role === 'standby';
  const followed = phase === 'open' ? upstreamOf(state) : null;
  const noOps = state.lineage.at(-1)?.noOps;
  return {
    name: site?.self ?? wanted.self,
    clusterId: clusterId ?? '',
    role: site?.role ?? (clusterId === null ? null : 'active'),
    term: site?.term ?? 0,
    sinceMs: site?.sinceMs ?? 0,
    writer: isStandby ? followed : writerOf(state),
    executed,
    hasData: lastOpened(state) !== null,
    wanted: { active: wanted.active, term: wanted.term },
    token: site?.token ?? null,
    lost: site?.lost ?? null,
    ...(state.series !== undefined && { series: state.series }),
    ...(noOps && { noOps }),
  };
}
