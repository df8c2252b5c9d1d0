import type { SiteReport } from '@radondb/api/agent-protocol';
import { currentPrimaryTerm } from '../../core/cluster-log.ts';
import { activeSiteOf, upstreamOf } from '../../core/site.ts';
import type { SiteContext } from './state.ts';

export function siteField({ cluster, otherSite }: Pick<SiteContext, 'cluster' | 'otherSite'>): {
  readonly site?: SiteReport;
} {
  const { state } = cluster;
  const { site } = state;
  if (site === undefined) return {};
  const { link, evidence } = otherSite;
  const follows = state.phase === 'open' && upstreamOf(state) !== null;
  const folder = evidence?.gtids === site.diverged ? evidence.folder : null;
  return {
    site: {
      role: site.role,
      ...(site.migrates && { migrates: true }),
      active: activeSiteOf(state) ?? site.peer,
      term: site.term,
      lead: follows ? (currentPrimaryTerm(state)?.primary ?? null) : null,
      token: site.token && (link?.sealToken(site.token) ?? null),
      loss: site.writer === null ? site.loss : null,
      diverged: site.diverged === null ? null : { gtids: site.diverged, evidence: folder },
    },
  };
}
