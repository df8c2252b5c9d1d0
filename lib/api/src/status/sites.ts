/** `status.sites` and the conditions of disaster recovery, from the members' reports. */

import { LINK_REASONS, type LinkReport } from '../agent-protocol/link.ts';
import type { SiteReport } from '../agent-protocol/sites.ts';
import type { MemberReport } from '../agent-protocol.ts';
import type { ConditionType } from '../condition-types.ts';
import { CONDITION_REASONS } from '../conditions.ts';
import { countGtids, parseGtidSet } from '../gtid.ts';
import { formatBytes } from '../quantity.ts';
import { ARCHIVE_KEY_FILE } from '../sites.ts';
import type { MysqlCluster } from '../v1/mysql-cluster.ts';
import type { FormerSite, SitesStatus } from '../v1/sites-status.ts';
import { rfc3339 } from './last-failover.ts';
import { type ClusterView, type ConditionDraft, draftsOf } from './view.ts';

/** `0.5 s (120 transactions)`, or `unknown`. */
export function describeLag({ lagSeconds, lagTransactions }: SitesStatus): string {
  if (lagTransactions === undefined) return 'unknown';
  const transactions = `${lagTransactions} ${lagTransactions === 1 ? 'transaction' : 'transactions'}`;
  return lagSeconds === undefined ? transactions : `${lagSeconds} s (${transactions})`;
}

/** While no member answers, the role stays as it was and everything else is unknown. */
export function sitesStatus(
  view: ClusterView,
  cluster: MysqlCluster,
  previous: SitesStatus | undefined,
): SitesStatus | undefined {
  const { site } = view;
  if (site?.migrates) return undefined;
  if (site === null) {
    if (previous === undefined || view.log !== null) return undefined;
    const { role, active, term, loss, diverged } = previous;
    return {
      role,
      active,
      term,
      link: 'Down',
      ...(loss && { loss }),
      ...(diverged && { diverged }),
    };
  }
  if (site.role === 'active' && cluster.spec.sites === undefined) return undefined;
  const link = linkOf(view);
  const { peer = null, lag = null } = link ?? {};
  const via = site.role === 'standby' ? sourceOf(view, link) : null;
  // Two active sites or two standbys do not replicate from each other.
  const hasLag = lag !== null && peer?.role !== site.role && site.diverged === null;
  return {
    role: roleOf(site.role),
    active: site.active,
    term: site.term,
    ...(site.lead !== null && { lead: site.lead }),
    link: link?.problem === null ? 'Up' : 'Down',
    ...(peer?.role && { peer: { role: roleOf(peer.role), term: peer.term } }),
    ...(via !== null && { via }),
    ...(hasLag && lag.seconds !== null && { lagSeconds: lag.seconds }),
    ...(hasLag && { lagTransactions: lag.transactions }),
    ...(site.token !== null && { token: site.token }),
    ...lossOf(site),
    ...divergenceOf(view, site),
  };
}

/** The cluster log keeps the site when `spec.sites` is removed, because terms never start again. */
export function formerSite(
  { site, log }: ClusterView,
  cluster: MysqlCluster,
  previous: MysqlCluster['status'],
): FormerSite | undefined {
  if (cluster.spec.sites !== undefined) return undefined;
  if (log === null) return formerSiteIn(previous);
  return site?.role === 'active' && !site.migrates
    ? { name: site.active, term: site.term }
    : undefined;
}

/** Just after `spec.sites` was removed, the status still has `sites`. */
export function formerSiteIn(status: MysqlCluster['status']): FormerSite | undefined {
  const { sites } = status ?? {};
  return sites?.role === 'Active' ? { name: sites.active, term: sites.term } : status?.formerSite;
}

export function siteConditions(
  view: ClusterView,
  cluster: MysqlCluster,
  status: SitesStatus | undefined,
): readonly ConditionDraft[] {
  const { sites } = cluster.spec;
  if (sites === undefined) return status?.role === 'Standby' ? [specMissing(status)] : [];
  const link = linkOf(view);
  const { problem } = link ?? { problem: notStarted(view) };
  const linked: ConditionDraft =
    problem === null
      ? draft('SiteLinked', 'True', LINK_REASONS.up, `${sites.peer.name} answers.`)
      : draft('SiteLinked', 'False', problem.reason, problem.message);
  const message = `The Secrets NAME-credentials of the two sites differ. The standby rejects its own Secret's password, and a promotion would change the application's password. Run radondb site pair --secrets-only at the active site.`;
  const credentials = draft('SiteCredentialsMatch', 'False', 'CredentialsDiffer', message);
  return [
    linked,
    standbyCurrent(view, status),
    ...(link?.credentialsDiffer ? [credentials] : []),
    ...settingsDiffer(link, sites.peer.name),
    ...(status?.role === 'Standby' ? archiveUnreadable(link, sites.secretName) : []),
  ];
}

function settingsDiffer(link: LinkReport | undefined, peer: string): ConditionDraft[] {
  if (link?.settingsDiffer === undefined) return [];
  const list = link.settingsDiffer.map(
    ({ name, here, there }) =>
      `${name} is ${JSON.stringify(here)} here and ${JSON.stringify(there)} at ${peer}`,
  );
  const message = `Applications can behave differently after a switch of sites: ${list.join('; ')}. Set the same values in spec.mysql.config of both sites.`;
  return [draft('SiteSettingsMatch', 'False', 'SettingsDiffer', message)];
}

function archiveUnreadable(link: LinkReport | undefined, secret: string): ConditionDraft[] {
  if (link?.archiveKeyProblem === undefined) return [];
  const message = `${link.archiveKeyProblem}. A forced promotion would lose the writes that only the archive has. Add the age private key to the Secret ${secret} as ${ARCHIVE_KEY_FILE}.`;
  return [draft('SiteArchiveReadable', 'False', 'ArchiveKeyInvalid', message)];
}

/**
 * A standby is ready only while it follows. The active site does not depend on its standby, but
 * neither site is ready in the middle of a switch.
 * @param others the conditions of this file and the members' findings
 */
export function readyAsSite(
  ready: ConditionDraft,
  input: { view: ClusterView; cluster: MysqlCluster; others: readonly ConditionDraft[] },
): ConditionDraft {
  const { view, cluster, others } = input;
  const find = (type: ConditionType, isTrue: boolean): ConditionDraft | undefined =>
    others.find((it) => it.type === type && (it.status === 'True') === isTrue);
  const { sites } = cluster.spec;
  const isStandby =
    view.site === null ? sites?.active !== sites?.self : view.site.role === 'standby';
  const unlinked = isStandby && view.log !== null ? find('SiteLinked', false) : undefined;
  const cause = find('SiteBlocked', true) ?? unlinked ?? find('SiteSwitching', true);
  if (cause !== undefined) return draft(ready.type, 'False', cause.reason, cause.message);
  if (ready.status !== 'True' || view.site === null || sites === undefined) return ready;
  if (sites.active !== view.site.active) {
    const message = `The active site is still ${view.site.active}; spec.sites asks for ${sites.active}.`;
    return draft(ready.type, 'False', CONDITION_REASONS.siteSwitchPending, message);
  }
  const behind = isStandby ? find('StandbyCurrent', false) : undefined;
  return behind === undefined ? ready : draft(ready.type, 'False', behind.reason, behind.message);
}

export function stalledAsSite(
  stalled: ConditionDraft,
  others: readonly ConditionDraft[],
): ConditionDraft {
  if (stalled.reason === CONDITION_REASONS.invalidSpec) return stalled;
  const cause = others.find(
    ({ type, status, reason }) =>
      (type === 'SiteBlocked' && status === 'True') || reason === 'SitesMissing',
  );
  return cause === undefined ? stalled : draft(stalled.type, 'True', cause.reason, cause.message);
}

/** The messages have no figures, so that the status is not rewritten as the lag changes. */
function standbyCurrent(view: ClusterView, status: SitesStatus | undefined): ConditionDraft {
  const current = draftsOf('StandbyCurrent');
  const lead = status?.role === 'Standby' ? primaryOf(view) : null;
  // A replay stops the applier. That leaves an error if the link broke within a transaction.
  const isReplaying =
    status?.via === 'archive' && (status.link !== 'Up' || lead?.applierStopped === undefined);
  if (!isReplaying && lead?.mysql?.sqlRunning === false && lead.mysql.lastError !== null)
    return current(
      'False',
      'StandbyStopped',
      `${lead.member} cannot apply: ${lead.mysql.lastError}`,
    );
  if (isBehindItsStandby(status)) {
    const message = `The standby is in a later term and does not replicate from this site. If this site was re-created without its data, promote the standby.`;
    return current('False', 'StandbyStopped', message);
  }
  const archive = archiveNote(status, lead);
  const interrupted = lead?.link?.interrupted;
  if (interrupted !== undefined && status?.via !== 'archive') {
    const message = `The transfer of transaction ${interrupted.gtid} (${formatBytes(interrupted.bytes)}) from ${status?.active} was interrupted repeatedly, and starts from the beginning each time. Raise the connection time limit of the load balancer, VPN or firewall between the sites, or add bandwidth. Split such transactions in future.${archive}`;
    return current('False', 'TransferInterrupted', message);
  }
  if (status?.lagTransactions === undefined) {
    const why = status?.link === 'Up' ? 'the standby is not replicating' : 'the link is down';
    return current('Unknown', 'LagUnknown', `The lag is unknown because ${why}.${archive}`);
  }
  if (status.role === 'Standby' && status.via === undefined) {
    const error = lead?.mysql?.lastError ?? lead?.why ?? 'no lead has been elected';
    const message = `The standby is not replicating from ${status.active}: ${error}.${archive}`;
    return current('False', 'StandbyStopped', message);
  }
  if ((status.lagSeconds ?? 0) * 1_000 > view.maxLagMs) {
    const message = `The standby is more than spec.ha.maxLag behind. A forced promotion would lose those writes.${archive}`;
    return current('False', 'StandbyLagging', message);
  }
  return current('True', 'StandbyFollowing', `The standby follows ${status.active}.`);
}

function archiveNote(status: SitesStatus | undefined, lead: MemberReport | null): string {
  if (status?.via === 'archive') return ' The standby is applying the binlog archive.';
  const error = lead?.link?.archive?.error;
  return error === undefined ? '' : ` The binlog archive cannot be used: ${error}`;
}

function isBehindItsStandby(status: SitesStatus | undefined): boolean {
  if (status?.role !== 'Active' || status.peer?.role !== 'Standby') return false;
  return status.peer.term > status.term;
}

function specMissing({ active, term }: SitesStatus): ConditionDraft {
  const message = `The data belongs to a standby of ${active}, but spec.sites is missing, so the cluster stays read-only. Restore spec.sites with active: ${active} and term: ${term}.`;
  return draft('SiteLinked', 'False', 'SitesMissing', message);
}

function notStarted({ log }: ClusterView): NonNullable<LinkReport['problem']> {
  const message =
    log === null
      ? 'No member of this site answers.'
      : 'The link starts when the members have been restarted: see the condition PendingRestart.';
  return { reason: log === null ? LINK_REASONS.unreachable : LINK_REASONS.notMounted, message };
}

function primaryOf({ members, log }: ClusterView): MemberReport | null {
  return members.get(log?.primary ?? '') ?? null;
}

/** Only the link of the primary or lead carries data. Without one, the best link counts. */
function linkOf(view: ClusterView): LinkReport | undefined {
  const links = [...view.members.values()].flatMap((report) => report?.link ?? []);
  return primaryOf(view)?.link ?? links.find(({ problem }) => problem === null) ?? links[0];
}

function sourceOf(view: ClusterView, link: LinkReport | undefined): 'link' | 'archive' | null {
  const mysql = primaryOf(view)?.mysql;
  if (link?.problem === null && mysql?.ioRunning === true && mysql.sqlRunning) return 'link';
  return link?.archive?.applied === true ? 'archive' : null;
}

function lossOf({ loss }: SiteReport): Pick<SitesStatus, 'loss'> {
  if (loss === null) return {};
  const { term, gtids, exact, heardAtMs, archive } = loss;
  const heard = heardAtMs !== null && { heardAt: rfc3339(heardAtMs) };
  const archived = archive && {
    archive: {
      ...(archive.gtids !== null && { gtids: archive.gtids, transactions: sizeOf(archive.gtids) }),
      ...(archive.error !== null && { error: archive.error }),
    },
  };
  return { loss: { term, gtids, transactions: sizeOf(gtids), exact, ...heard, ...archived } };
}

function divergenceOf(view: ClusterView, { diverged }: SiteReport): Pick<SitesStatus, 'diverged'> {
  if (diverged === null) return {};
  const saved = [...view.members].flatMap(([member, report]) => {
    const folder = report?.site?.diverged?.evidence ?? null;
    return folder === null ? [] : [`${member}:${folder}`];
  });
  const evidence = saved.length > 0 && { evidence: saved.join(', ') };
  return { diverged: { gtids: diverged.gtids, transactions: sizeOf(diverged.gtids), ...evidence } };
}

function sizeOf(gtids: string): number {
  return countGtids(parseGtidSet(gtids));
}

function roleOf(role: SiteReport['role']): SitesStatus['role'] {
  return role === 'active' ? 'Active' : 'Standby';
}

function draft(
  type: ConditionType,
  status: ConditionDraft['status'],
  reason: string,
  message: string,
): ConditionDraft {
  return { type, status, reason, message };
}
