/** Why a site is not in the state that its spec asks for, and what to do about it (I10). Pure. */
import { countGtids, type Finding, parseGtidSet } from '@radondb/api';
import type { SiteState } from './site.ts';
import { agrees, isForced, isIncompatible, type SiteView } from './site-step.ts';

export const SITE_FINDINGS = ['SiteBlocked', 'SiteSwitching'] as const;

export function blocked(reason: string, message: string): Finding {
  return { type: 'SiteBlocked', status: 'True', reason, message };
}

export function switching(reason: string, message: string): Finding {
  return { type: 'SiteSwitching', status: 'True', reason, message };
}

export function siteFinding(view: SiteView): Finding | null {
  const { state, wanted, peer, isLinkUp } = view;
  const { site } = state;
  if (state.clusterId === null) return null;
  if (site === undefined) {
    if (wanted.active === wanted.self) return null;
    return blocked(
      'NotAStandby',
      `This cluster has data of its own and continues to accept writes. To make it the active site, set spec.sites.active to ${wanted.self}. A standby must be created as a new cluster.`,
    );
  }
  if (isLinkUp && peer !== null && peer.name !== wanted.peer.name)
    return blocked(
      'WrongPeer',
      `The site at spec.sites.peer.address is ${peer.name}, not ${wanted.peer.name}. Correct the address or the name.`,
    );
  const heard = { ...view, peer: isLinkUp ? peer : null };
  return (
    divergence(site, wanted.term) ??
    conflict(heard, site) ??
    incompatibility(heard, site) ??
    (site.role === 'active' ? ofActive(heard, site) : ofStandby(heard, site))
  );
}

function divergence(site: SiteState, wantedTerm: number): Finding | null {
  if (site.diverged === null) return null;
  const count = countGtids(parseGtidSet(site.diverged));
  const next = Math.max(site.term, wantedTerm) + 1;
  const discard =
    site.term > site.dataTerm
      ? `set spec.sites.active to ${site.peer}, and term and discard.term to ${site.term}`
      : `set spec.sites.active to ${site.peer} and term to ${next} on both sites, and discard.term to ${next} here`;
  return blocked(
    'Diverged',
    `This site has ${count} transaction(s) that site ${site.peer} lacks, so it does not replicate. To drop them and clone ${site.peer}, ${discard}. To keep them instead, promote this site by force in term ${next}.`,
  );
}

function conflict({ wanted, peer }: SiteView, site: SiteState): Finding | null {
  const active = site.role === 'active' ? site.self : site.peer;
  const next = Math.max(site.term, wanted.term, peer?.term ?? 0) + 1;
  const isClaimedByPeer = peer?.wanted?.active === site.peer && peer.wanted.term === wanted.term;
  const areBothActive = site.role === 'active' && peer?.role === 'active';
  if (areBothActive || (wanted.active === site.self && isClaimedByPeer))
    return blocked(
      'BothActive',
      `Both sites are declared active. Set the same spec.sites.active on both, with term ${next}.`,
    );
  if (wanted.term < site.term || (wanted.term === site.term && wanted.active !== active))
    return blocked(
      'StaleTerm',
      `spec.sites names ${wanted.active} in term ${wanted.term}, but term ${site.term} belongs to ${active}. Set these values in the spec, or use term ${next} to switch.`,
    );
  if (site.role === 'standby' && peer?.role === 'active' && peer.term < site.term)
    return blocked(
      'StaleTerm',
      `Site ${site.peer} is active in term ${peer.term}, but this site has reached term ${site.term}. If ${site.peer} was re-created without its data, promote this site. Otherwise, set spec.sites.term to ${next} on both sites.`,
    );
  return null;
}

function incompatibility(view: SiteView, site: SiteState): Finding | null {
  if (site.role !== 'standby' || !isIncompatible(view)) return null;
  return blocked(
    'SettingsIncompatible',
    `This site cannot copy site ${site.peer}, which has ${view.peer?.fixedSettings}. This site has ${view.fixedSettings}, and these settings cannot be changed. Create the standby again with the same values in spec.mysql.config.`,
  );
}

function ofActive({ wanted, peer }: SiteView, site: SiteState): Finding | null {
  if (wanted.term === site.term) return null;
  const why =
    peer === null
      ? 'does not answer'
      : agrees(peer, wanted)
        ? 'is not replicating from the current primary yet'
        : `does not have active: ${wanted.active} and term: ${wanted.term} in its spec yet`;
  return switching(
    'WaitingForStandby',
    `This site stays active in term ${site.term}, because site ${site.peer} ${why}.`,
  );
}

function ofStandby({ state, wanted, token, peer }: SiteView, site: SiteState): Finding | null {
  const next = Math.max(site.term, wanted.term) + 1;
  if (site.token !== null && !(wanted.active === site.self && isForced(wanted)))
    return switching(
      'HandedOver',
      `This site has stopped writing and waits for site ${site.peer} to become active. If the link is down, copy status.sites.token to spec.sites.token there. If that site is lost, promote this one by force in term ${next}.`,
    );
  if (wanted.active === site.self) {
    if (!site.isSeeded && isForced(wanted))
      return blocked('NotSeeded', 'This site cannot be promoted: it has no copy of the data.');
    const isUsable = token?.term === wanted.term && token.to === state.clusterId;
    if (wanted.token !== undefined && wanted.token !== '' && !isUsable)
      return blocked(
        'InvalidToken',
        `spec.sites.token was not issued for this cluster and term ${wanted.term}, and is ignored. Remove it, or copy status.sites.token from site ${site.peer}.`,
      );
  }
  const isHandingOver = peer?.token != null || (site.isSeeded && isForced(wanted));
  if (peer?.role === 'standby' && !isHandingOver)
    return blocked(
      'NoActiveSite',
      `Both sites are standbys. Promote the one that has the data by force in term ${Math.max(next, peer.term + 1)}.`,
    );
  if (!site.isSeeded) return switching('Seeding', `This site is copying the data of ${site.peer}.`);
  if (wanted.active !== site.self) return null;
  if (isForced(wanted))
    return switching(
      'WaitingForActiveSite',
      state.phase === 'open'
        ? 'The forced promotion first applies the transactions that the link and the binlog archive still offer.'
        : 'The forced promotion waits for a lead, and this site has none. See the state of each member. If all of them must clone the other site and it is lost, restore a backup.',
    );
  return switching(
    'WaitingForActiveSite',
    `This site becomes active when site ${site.peer} has received the same spec.sites and has stopped writing. If that site is lost, promote this one by force.`,
  );
}
