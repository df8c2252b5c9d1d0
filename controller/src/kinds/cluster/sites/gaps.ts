/** What clients or backups would lack after a switch of sites, or have lacked since one. Pure. */
import { isIP } from 'node:net';
import type { CompleteMysqlCluster } from '@radondb/api';
import type { LinkReport } from '@radondb/api/agent-protocol';
import type { ConditionDraft } from '@radondb/api/status';
import { CONTROLLER_REASONS as R } from '../facts/reasons.ts';
import { storedReason, storedStatus } from '../facts/stored-status.ts';
import type { FeaturePlan } from '../feature.ts';
import type { Observation } from '../observation.ts';

type Spec = CompleteMysqlCluster['spec'];

/** While the other site is unreachable, its last report counts, because it may never return. */
export function siteGaps(
  observation: Observation,
  cluster: CompleteMysqlCluster | null,
): FeaturePlan {
  if (cluster?.spec.sites === undefined) return {};
  const { spec } = cluster;
  const names = { self: cluster.spec.sites.self, peer: cluster.spec.sites.peer.name };
  const links = [...observation.reports.values()].flatMap((it) =>
    it?.link?.problem === null ? [it.link] : [],
  );
  const before = storedStatus(observation).conditions ?? [];
  const certificates =
    links.length === 0
      ? before.filter(({ type }) => type === 'SiteCertificatesMatch')
      : certificateGap(spec, links);
  return { conditions: [...certificates, ...backupGap(observation, spec, links, names)] };
}

function backupGap(
  observation: Observation,
  { backup }: Spec,
  links: readonly LinkReport[],
  { self, peer }: { readonly self: string; readonly peer: string },
): readonly ConditionDraft[] {
  const hasBackups = backup !== undefined;
  const reason = hasBackups ? R.peerHasNoBackups : R.siteHasNoBackups;
  const heard = links.flatMap(({ peerProfile }) => peerProfile?.hasBackups ?? []);
  const differs =
    heard.length === 0
      ? storedReason(observation, 'SiteBackupsMatch') === reason
      : heard.includes(!hasBackups);
  if (!differs) return [];
  const [lacking, other] = hasBackups ? [peer, self] : [self, peer];
  const message = `Site ${lacking} has no spec.backup, although ${other} has. While ${lacking} is active, no backups are taken and no binlogs are archived. Set spec.backup and create a BackupSchedule at ${lacking}.`;
  return [{ type: 'SiteBackupsMatch', status: 'False', reason, message }];
}

function certificateGap({ tls }: Spec, links: readonly LinkReport[]): readonly ConditionDraft[] {
  const theirs = links.find((it) => it.peerProfile?.extraNames)?.peerProfile?.extraNames;
  if (theirs === undefined) return [];
  // An IP address usually belongs to one site. It is the DNS name that moves.
  const ours = tls?.extraNames ?? [];
  const names = [...new Set([...ours, ...theirs])]
    .filter((name) => isIP(name) === 0 && ours.includes(name) !== theirs.includes(name))
    .sort();
  if (names.length === 0) return [];
  const message = `Only one site has ${names.join(', ')} in spec.tls.extraNames. A client that verifies such a name rejects the other site. List the same DNS names at both sites.`;
  return [{ type: 'SiteCertificatesMatch', status: 'False', reason: R.extraNamesDiffer, message }];
}
