/** Removes what a drill has made. The scratch cluster is the only record of that, so it goes last. */
import {
  CLUSTER_LABEL,
  DRILL_LABEL,
  drillFolder,
  EXPIRES_AFTER,
  NEVER_EXPIRES,
  PROXY_OF_LABEL,
  recordOf,
  textOf,
} from '@radondb/api';
import { BACKUP_OF_LABEL, storePathOf } from '@radondb/api/v1';
import { isConflict, isNotFound, type KubeObject, type Resource, unless } from '@radondb/kube';
import {
  BACKUPS,
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  MYSQL_CLUSTERS,
  PERSISTENT_VOLUMES,
  PODS,
  STATEFUL_SETS,
} from '@radondb/kube/resources';
import { messageOf } from '@radondb/runtime';
import { NotDoneError } from '../exit-codes.ts';
import { getIfExists } from '../kube/agent.ts';
import { asCluster } from '../kube/clusters.ts';
import type { KubeAccess } from '../kube/connect.ts';
import { mergePatch } from '../kube/field-manager.ts';
import { listAll } from '../kube/list-all.ts';
import type { Call } from '../restore/follow.ts';
import type { Plan } from './spec.ts';
import { until } from './wait.ts';
import { ask, startWriter } from './writer.ts';

/** The name of the cluster that an object belongs to, or an empty text. */
export function clusterOf({ metadata: { labels = {} }, spec }: KubeObject): string {
  const named = textOf(recordOf(recordOf(spec)['clusterRef'])['name']);
  return named || (labels[CLUSTER_LABEL] ?? labels[BACKUP_OF_LABEL] ?? '');
}

/**
 * @param id null removes the clusters of any earlier drill with this manifest, even kept ones
 * @param folder the folder in the store, if this process has created a cluster that has one
 * @returns what to tell the user. @throws NotDoneError that says what is left
 */
export async function cleanUp(
  call: Call,
  plan: Plan,
  id: string | null,
  folder?: string,
): Promise<string> {
  const { access } = call;
  const removed: string[] = [];
  const kept: string[] = [];
  const problems: string[] = [];
  const volumes = new Set<string>();
  for (const name of [plan.copy.name, plan.name]) {
    try {
      const cluster = await until(
        call,
        async () => (await getIfExists(access, MYSQL_CLUSTERS, name)) ?? null,
      );
      if (cluster === null && name === plan.name) {
        const left = (await removeBackups(access, name, id, removed)) ?? folder;
        if (left) problems.push(leftInStore(left, `${name} was deleted before the cleanup.`));
      }
      const label = cluster?.metadata.labels?.[DRILL_LABEL];
      if (cluster === null || !isOfDrill(label, id)) continue;
      if (isKept(cluster, id)) {
        kept.unshift(name);
        continue;
      }
      for (const { spec } of await partsOf(access, CLAIMS, name))
        volumes.add(textOf(recordOf(spec)['volumeName']));
      problems.push(...(await removeCluster(call, cluster, label)));
      removed.unshift(name);
    } catch (error) {
      problems.push(`Repeat this command with --cleanup to remove ${name}. ${messageOf(error)}`);
    }
  }
  const message = [
    ...(removed.length > 0 ? [`Removed ${removed.join(' and ')}.`] : []),
    ...describeKept(kept),
    ...(await retained(access, volumes)),
    ...problems,
  ].join(' ');
  if (problems.length > 0) throw new NotDoneError(message);
  return message || `There is nothing to remove.${afterExpiry(plan, id)}`;
}

function isOfDrill(label: string | undefined, id: string | null): label is string {
  return label !== undefined && label === (id ?? label);
}

function isKept({ metadata }: KubeObject, id: string | null): boolean {
  return id !== null && metadata.annotations?.[EXPIRES_AFTER] === NEVER_EXPIRES;
}

function describeKept(names: readonly string[]): readonly string[] {
  if (names.length === 0) return [];
  return [
    `Kept ${names.join(' and ')}, because ${EXPIRES_AFTER} is ${NEVER_EXPIRES}. Repeat this command with --cleanup to remove what was kept.`,
  ];
}

/** The operator does not empty the store, and only its Event has the ID of an expired drill. */
function afterExpiry({ spec, id }: Plan, own: string | null): string {
  if (own !== null || spec.backup === undefined) return '';
  const folder = storePathOf(spec.backup.store).replace(drillFolder(id), drillFolder('ID'));
  return ` A drill that has expired leaves a folder ${folder}/ in the backup store. Delete it unless a MysqlCluster has that ID in its label ${DRILL_LABEL}.`;
}

/** A Backup has no owner, so it outlives a cluster that was deleted by hand. @returns its folder */
async function removeBackups(
  access: KubeAccess,
  name: string,
  id: string | null,
  removed: string[],
): Promise<string | undefined> {
  let folder: string | undefined;
  for (const backup of await partsOf(access, BACKUPS, name)) {
    const label = backup.metadata.labels?.[DRILL_LABEL];
    if (!isOfDrill(label, id)) continue;
    await remove(access, BACKUPS, backup);
    removed.push(`the Backup ${backup.metadata.name}`);
    folder = storePathOf(recordOf(recordOf(backup['status'])['store'])) || drillFolder(label);
  }
  return folder;
}

function leftInStore(folder: string, why: string): string {
  return `Delete ${folder}/ from the backup store if it exists. ${why}`;
}

/** @returns what could not be deleted from the store */
async function removeCluster(
  call: Call,
  object: KubeObject,
  id: string,
): Promise<readonly string[]> {
  const { access } = call;
  const cluster = asCluster(object);
  const { name } = cluster.metadata;
  const store = cluster.spec.backup?.store;
  const problems: string[] = [];
  const leave = (error: unknown): null => {
    problems.push(leftInStore(storePathOf(store ?? {}), messageOf(error)));
    return null;
  };
  const pods = await partsOf(access, PODS, name);
  const hasRun =
    Boolean(cluster.status?.epoch) ||
    pods.some(({ status }) => recordOf(status)['phase'] === 'Running');
  const set = await getIfExists(access, STATEFUL_SETS, name);
  // The store is emptied after the last upload, but while the ServiceAccount still exists.
  await until(call, () =>
    mergePatch(access, MYSQL_CLUSTERS, name, { spec: { paused: true } }).then(() => null),
  );
  await until(call, async () => {
    const left: KubeObject[] = [];
    for (const resource of [BACKUPS, STATEFUL_SETS, PODS, CLAIMS])
      for (const part of await partsOf(access, resource, name)) {
        left.push(part);
        await remove(access, resource, part);
      }
    return waitingFor(left);
  });
  const writer = store && hasRun ? await startWriter(call, cluster, set).catch(leave) : null;
  if (store && writer) await ask(access, writer, 'purge', { store, id }).catch(leave);
  await until(call, async () => {
    await remove(access, MYSQL_CLUSTERS, object);
    const all = await listAll(access, PODS, { namespace: access.namespace });
    const isOwn = ({ metadata }: KubeObject): boolean =>
      metadata.labels?.[PROXY_OF_LABEL] === name ||
      metadata.ownerReferences?.[0]?.uid === object.metadata.uid;
    return waitingFor(all.filter(isOwn));
  });
  return problems;
}

function waitingFor([first]: readonly KubeObject[]): string | null {
  return first === undefined ? null : `${first.kind} ${first.metadata.name} is being deleted.`;
}

async function partsOf(
  access: KubeAccess,
  resource: Resource,
  cluster: string,
): Promise<readonly KubeObject[]> {
  const all = await listAll(access, resource, { namespace: access.namespace });
  return all.filter((it) => clusterOf(it) === cluster);
}

async function remove(
  { client, call }: KubeAccess,
  resource: Resource,
  { metadata }: KubeObject,
): Promise<void> {
  if (metadata.deletionTimestamp !== undefined) return;
  await client
    .delete(resource, metadata, { ...call, preconditions: { uid: metadata.uid } })
    .catch(unless((error) => isNotFound(error) || isConflict(error)));
}

/** Only an administrator can free a volume whose StorageClass retains it. */
async function retained(
  { client, call }: KubeAccess,
  volumes: ReadonlySet<string>,
): Promise<readonly string[]> {
  const kept: string[] = [];
  let why = 'because their reclaim policy is Retain';
  for (const name of [...volumes].filter(Boolean)) {
    try {
      const { spec } = await client.get(PERSISTENT_VOLUMES, { name }, call);
      if (recordOf(spec)['persistentVolumeReclaimPolicy'] === 'Retain') kept.push(name);
    } catch (error) {
      if (isNotFound(error)) continue;
      kept.push(name);
      why = 'if their reclaim policy is Retain';
    }
  }
  return kept.length === 0 ? [] : [`The PersistentVolumes ${kept.join(', ')} remain ${why}.`];
}
