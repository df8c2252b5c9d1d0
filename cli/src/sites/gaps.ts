/** Warns of what one site has and the other would lack as the active site. */
import { recordOf } from '@radondb/api';
import { isForbidden, type KubeObject, keyOf, type Resource, unless } from '@radondb/kube';
import { BACKUP_SCHEDULES, MYSQL_USERS } from '@radondb/kube/resources';
import { messageOf, nameList } from '@radondb/runtime';
import { conditionOf } from '../kube/await-spec.ts';
import type { Terminal } from '../terminal.ts';
import type { Site } from './peer.ts';

const MISMATCHES = ['SiteCertificatesMatch', 'SiteSettingsMatch'] as const;

/** @param to the standby, or the target of a switch */
export async function warnOfGaps(from: Site, to: Site, terminal: Terminal): Promise<void> {
  // A failed check must not stop a switch, which may be what fences the former active site.
  const failed = (what: string) => (error: unknown) =>
    `Cannot compare the ${what} of the sites: ${messageOf(error)}`;
  const gaps = [
    await backupGap(from, to).catch(failed('BackupSchedules')),
    await accountGap(from, to).catch(failed('MysqlUsers')),
    ...MISMATCHES.map((it) => conditionOf(to.cluster, it)?.message),
  ];
  for (const gap of gaps) if (gap !== undefined) warn(gap, terminal);
}

/** For a promotion, where only the site's own conditions can be read. */
export function warnOfKnownGaps({ cluster }: Site, terminal: Terminal): void {
  for (const type of ['SiteArchiveReadable', 'SiteBackupsMatch', ...MISMATCHES] as const) {
    const gap = conditionOf(cluster, type);
    if (gap !== undefined) warn(gap.message, terminal);
  }
}

function warn(text: string, terminal: Terminal): void {
  terminal.err(`${terminal.paint('yellow', 'warning:')} ${text}\n`);
}

async function backupGap(from: Site, to: Site): Promise<string | undefined> {
  const [other, site] = [from.sites.self, to.sites.self];
  if (from.cluster.spec.backup === undefined) return undefined;
  if (to.cluster.spec.backup === undefined)
    return `Site ${site} has no spec.backup, although ${other} has. While ${site} is active, no backups are taken and no binlogs are archived. Set spec.backup and create a BackupSchedule at ${site}.`;
  const isScheduled = async (at: Site): Promise<boolean | undefined> =>
    (await objectsOf(at, BACKUP_SCHEDULES))?.some((it) => recordOf(it['spec'])['suspend'] !== true);
  if ((await isScheduled(from)) !== true || (await isScheduled(to)) !== false) return undefined;
  return `Site ${site} has no active BackupSchedule, although ${other} has. While ${site} is active, no regular backups are taken. Create a BackupSchedule at ${site}.`;
}

async function accountGap(from: Site, to: Site): Promise<string | undefined> {
  const namesAt = async (at: Site): Promise<string[] | undefined> =>
    (await objectsOf(at, MYSQL_USERS))?.map(({ metadata }) => keyOf(metadata));
  const [wanted = [], present = wanted] = [await namesAt(from), await namesAt(to)];
  const missing = wanted.filter((name) => !present.includes(name));
  if (missing.length === 0) return undefined;
  return `Site ${to.sites.self} has no MysqlUser ${nameList(missing)}. The accounts work there, but have no connection Secret and cannot be changed. Create the objects with the same namespaces and names.`;
}

/** The objects that refer to the site's cluster. Undefined if the user may not list them. */
async function objectsOf(
  { access: { client, call, namespace }, cluster }: Site,
  resource: Resource,
): Promise<readonly KubeObject[] | undefined> {
  const list =
    (await client.list(resource, {}, call).catch(unless(isForbidden))) ??
    (await client.list(resource, { namespace }, call).catch(unless(isForbidden)));
  return list?.items.filter(({ metadata, spec }) => {
    const ref = recordOf(recordOf(spec)['clusterRef']);
    const home = ref['namespace'] ?? metadata.namespace;
    return ref['name'] === cluster.metadata.name && home === namespace;
  });
}
