/**
 * Decides the next change of a site's role from the cluster log, `spec.sites` and the other site's
 * status. Any member may propose it, because the log validates each change again.
 */
import type { SiteSettings, SiteStatus, SiteToken, SiteWriter } from '@radondb/api/agent-protocol';
import { type ClusterState, lastOpened } from './cluster-log.ts';
import {
  isNewerWriter,
  mayDiscard,
  type SiteChange,
  type SiteIdentity,
  type SiteNote,
  type SiteState,
  upstreamOf,
} from './site.ts';
import { isSameWriter, writerOf } from './site-status.ts';

/** The cluster `from` has been promoted by force in place of the cluster `to`. */
export interface Promotion {
  readonly from: string;
  readonly to: string;
  readonly term: number;
}

export interface SiteView {
  readonly state: ClusterState;
  readonly wanted: SiteSettings;
  /** The token in `wanted`, if its signature is valid. */
  readonly token: SiteToken | null;
  /** The last status of the other site, however old. */
  readonly peer: SiteStatus | null;
  /** That status is recent. */
  readonly isLinkUp: boolean;
  /** What the cluster that last answered through the link has put in the backup store. */
  readonly promotion?: Promotion | null;
  /** This site's settings that cannot change after its creation. */
  readonly fixedSettings?: string | undefined;
}

export type SiteStep =
  | { readonly do: 'rest' }
  | { readonly do: 'note'; readonly note: SiteNote }
  | { readonly do: 'revoke'; readonly change: SiteChange; readonly cause: string }
  /** For the open primary. */
  | { readonly do: 'hand-over'; readonly term: number; readonly to: string }
  /** For the lead, or with `withoutLead` for any member. */
  | { readonly do: 'force'; readonly term: number; readonly withoutLead: boolean };

const REST: SiteStep = { do: 'rest' };

export function nextSiteStep(view: SiteView): SiteStep {
  const { state, wanted } = view;
  const { site } = state;
  if (state.clusterId === null) return REST;
  const pair = {
    kind: 'pair',
    self: wanted.self,
    peer: wanted.peer.name,
    term: wanted.term,
  } as const;
  if (site === undefined) return wanted.active === wanted.self ? { do: 'note', note: pair } : REST;
  if (site.peer !== wanted.peer.name && wanted.term >= site.term) return { do: 'note', note: pair };
  const peer = view.peer?.name === site.peer ? view.peer : null;
  return (site.role === 'active' ? asActive : asStandby)({ ...view, peer }, site);
}

export function isForced(wanted: SiteSettings): boolean {
  return wanted.forceTerm === wanted.term;
}

/** Whether both sites have received the same request. */
export function agrees(peer: SiteStatus, wanted: SiteSettings): boolean {
  return peer.wanted?.active === wanted.active && peer.wanted.term === wanted.term;
}

/** D7: within a term, the site that became active first wins, so exactly one steps down. */
function outranks(peer: SiteStatus, site: SiteState, clusterId: string): boolean {
  if (peer.role !== 'active') return false;
  const order = peer.term - site.term || site.sinceMs - peer.sinceMs;
  return order === 0 ? peer.clusterId < clusterId : order > 0;
}

function asActive(view: SiteView, site: SiteState): SiteStep {
  const { state, wanted, peer, isLinkUp } = view;
  const { term } = wanted;
  const isNewTerm = term > site.term;
  const isAgreed = isLinkUp && peer?.role === 'standby' && agrees(peer, wanted);
  if (isNewTerm && wanted.active === site.self && (isForced(wanted) || isAgreed))
    if (peer?.role !== 'active' || peer.term < term)
      return { do: 'note', note: { kind: 'raise', term } };
  const superseded = asSuperseded(view, site);
  if (superseded !== null) return superseded;
  if (isNewTerm && wanted.active !== site.self) {
    if (isForced(wanted)) return fence(term, `site ${site.peer} is promoted by force`);
    if (isAgreed && term > peer.term && isSameWriter(peer.writer, writerOf(state)))
      return { do: 'hand-over', term, to: peer.clusterId };
  }
  const { loss } = site;
  if (loss?.exact === false && site.writer === null && peer?.lost && peer.lost.term >= loss.term)
    return { do: 'note', note: { kind: 'loss', loss: peer.lost } };
  return REST;
}

function asSuperseded({ state, peer, promotion }: SiteView, site: SiteState): SiteStep | null {
  if (peer !== null && outranks(peer, site, state.clusterId ?? ''))
    return fence(peer.term, `site ${site.peer} is active in term ${peer.term}`);
  if (promotion?.to !== state.clusterId || promotion.term <= site.term) return null;
  return fence(promotion.term, `site ${site.peer} has announced its promotion in the backup store`);
}

function fence(term: number, cause: string): SiteStep {
  return { do: 'revoke', change: { kind: 'fence', term }, cause };
}

function asStandby(view: SiteView, site: SiteState): SiteStep {
  const { wanted, peer } = view;
  const canActivateIn = (term: number): boolean =>
    site.isSeeded && term > site.term && (peer?.role !== 'active' || term > peer.term);
  const token = tokenOf(view, site);
  if (token !== null && canActivateIn(token.term)) {
    const cause = `site ${site.peer} has stopped writing for term ${token.term}`;
    return { do: 'revoke', change: { kind: 'take-over', token }, cause };
  }
  if (wanted.active === site.self && isForced(wanted) && canActivateIn(wanted.term))
    return { do: 'force', term: wanted.term, withoutLead: isStranded(view, site) };
  if (wanted.discardTerm === wanted.term && mayDiscard(site, wanted.term)) {
    const cause = 'the diverged transactions are discarded';
    return { do: 'revoke', change: { kind: 'discard', term: wanted.term }, cause };
  }
  const writer = offerOf(view, site);
  if (writer === null || isIncompatible(view)) return REST;
  const cause = `site ${site.peer} has a new primary (term ${writer.term}, epoch ${writer.epoch})`;
  return { do: 'revoke', change: { kind: 'follow', writer }, cause };
}

/**
 * The site was fenced during its own promotion, and no lead has opened since. Every member may have
 * the barrier of that promotion, which is void on a standby, and no other site to clone. The
 * election of an active site accepts the barrier again.
 */
function isStranded({ state, peer, isLinkUp }: SiteView, site: SiteState): boolean {
  if (site.writer === null) return false;
  const canClone = isLinkUp && isSameWriter(peer?.writer ?? null, upstreamOf(state));
  return !canClone && state.lineage.some((it) => it.barrier === null && it.writer === undefined);
}

/**
 * A token from the link is used even if the spec has moved on to a later term: the other site has
 * stopped writing, and only this one can give the role back without force.
 */
function tokenOf({ state, wanted, token, peer }: SiteView, site: SiteState): SiteToken | null {
  const isWanted = wanted.active === site.self;
  if (!isWanted && isForced(wanted)) return null;
  const fromSpec = isWanted && token?.term === wanted.term ? token : null;
  return [peer?.token, fromSpec].find((it) => it?.to === state.clusterId) ?? null;
}

/** mysqld would not start on a clone of the other site. */
export function isIncompatible({ state, peer, fixedSettings: own }: SiteView): boolean {
  return (
    state.site?.isSeeded === false && own !== undefined && own !== (peer?.fixedSettings ?? own)
  );
}

function offerOf({ state, peer, isLinkUp }: SiteView, site: SiteState): SiteWriter | null {
  if (!isLinkUp || peer?.role !== 'active' || peer.writer === null) return null;
  const isSettled = site.writer !== null || lastOpened(state) === null;
  return isSettled && isNewerWriter(peer.writer, site) ? peer.writer : null;
}

export interface Founding {
  readonly wanted: SiteSettings | null;
  readonly peer: SiteStatus | null;
  /** Set if the cluster is recovered from one disk. `site` is read from that disk. */
  readonly recovered: { readonly site: SiteIdentity | null } | null;
  readonly nowMs: number;
}

/** The site role at bootstrap: null without sites, or `wait` until the other site responds. */
export function foundingSite({
  wanted,
  peer,
  recovered,
  nowMs,
}: Founding): SiteIdentity | null | 'wait' {
  const saved = recovered?.site ?? null;
  // The disk may have been offline during a site switchover, so it cannot claim a later term.
  if (saved !== null)
    return (wanted?.term ?? 0) > saved.term ? { ...saved, role: 'standby' } : saved;
  if (wanted === null) return null;
  const names = { self: wanted.self, peer: wanted.peer.name, sinceMs: nowMs };
  const standby = { ...names, role: 'standby', term: 0, dataTerm: 0 } as const;
  if (wanted.active !== wanted.self || peer?.role === 'active') return standby;
  // An empty cluster must not accept writes in place of lost data, or fence a site that has it.
  if (recovered === null && peer?.hasData === true) return standby;
  if (peer === null && (wanted.term > 1 || wanted.waitForPeer === true)) return 'wait';
  return { ...names, role: 'active', term: wanted.term, dataTerm: wanted.term };
}
