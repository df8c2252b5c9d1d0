/** Applies the manifest of `radondb up` to the API server of a data folder. */
import { isDeepStrictEqual } from 'node:util';
import type { Manifest, MysqlCluster } from '@radondb/api';
import { ApiError, isNotFound, type ObjectToWrite, unless } from '@radondb/kube';
import { MYSQL_CLUSTERS, MYSQL_DATABASES, MYSQL_USERS } from '@radondb/kube/resources';
import { messageOf } from '@radondb/runtime';
import { SpecRefusedError } from '@radondb/runtime/command';
import { takeApiKind } from '../data-folder/api-kind.ts';
import { requireSpace } from '../data-folder/space.ts';
import { pairLocalSites } from '../sites/pair-local.ts';
import { readAppliedSpec, saveAppliedSpec } from './applied.ts';
import type { Target } from './apply-target.ts';
import { type Applied, checkApplied } from './check-applied.ts';
import { withLocalBackups } from './local-backups.ts';
import { requireSeries, seriesOfCluster } from './require-series.ts';
import { storedClusters } from './stored-clusters.ts';

/** Owns the fields that the manifest sets. */
const FIELD_MANAGER = 'radondb-up';
const APPLY_WITHIN_MS = 30_000;
export const RESOURCES = {
  MysqlCluster: MYSQL_CLUSTERS,
  MysqlDatabase: MYSQL_DATABASES,
  MysqlUser: MYSQL_USERS,
};

type Objects = Pick<Manifest, 'clusters' | 'accountObjects'>;
export type Declared = MysqlCluster | Manifest['accountObjects'][number];

/** Runs the startup checks and `applyFile` for a data folder that another process is running. */
export async function applyToRunning(
  target: Target,
  objects: Objects,
  requiresKube: boolean,
): Promise<readonly Declared[]> {
  if (requiresKube) await takeApiKind(target.layout, 'kube');
  const applied = await checkApplied(target.layout, objects.clusters);
  await requireSpace(target.layout.root, applied.newMembers);
  // The series of these clusters count as available: the other process may have found their mysqld
  // through its own environment.
  const running = await storedClusters(target.client, target.signal);
  await requireSeries(target, objects.clusters, running.map(seriesOfCluster));
  return await applyFile(target, objects, applied);
}

/**
 * @returns the objects that were written, without the unchanged clusters
 * @throws SpecRefusedError with the message of the API server
 */
export async function applyFile(
  target: Target,
  { clusters, accountObjects }: Objects,
  { changed }: Applied,
): Promise<readonly Declared[]> {
  const written: Declared[] = [];
  await pairLocalSites(target.client, clusters, target.signal);
  for (const cluster of clusters) {
    const stored = await storedCluster(target, cluster);
    const isNew = stored === null || changed.includes(cluster);
    const patch = metadataPatch(
      await readAppliedSpec(target.layout, cluster.metadata.name),
      cluster,
    );
    if (!isNew && patch === undefined) continue;
    if (isNew)
      await apply(target, withLocalBackups(cluster, stored, target.env), written.length === 0);
    // Patch even after an apply, which does not remove what an earlier patch has added.
    if (patch) await apply(target, cluster, !isNew && written.length === 0, patch);
    await saveAppliedSpec(target.layout, cluster);
    written.push(cluster);
  }
  for (const object of accountObjects) await apply(target, object, false);
  return [...written, ...accountObjects];
}

/** A merge patch, because an apply would undo what was changed in the spec by other means. */
function metadataPatch(
  before: MysqlCluster | null,
  { metadata }: MysqlCluster,
): object | undefined {
  if (before === null || isDeepStrictEqual(before.metadata, metadata)) return undefined;
  const [labels, annotations] = (['labels', 'annotations'] as const).map((field) => ({
    ...Object.fromEntries(Object.keys(before.metadata[field] ?? {}).map((key) => [key, null])),
    ...metadata[field],
  }));
  return { metadata: { labels, annotations } };
}

/** The cluster may have been deleted since the file was last applied. */
async function storedCluster(
  { client, signal }: Target,
  { metadata }: MysqlCluster,
): Promise<MysqlCluster | null> {
  const name = { namespace: 'default', ...metadata };
  const stored = await client.get(MYSQL_CLUSTERS, name, { signal }).catch(unless(isNotFound));
  return stored as MysqlCluster | null;
}

/** @param isFirst whether this is the first write, so that an error can say that nothing changed */
async function apply(
  { client, signal }: Target,
  declared: Declared,
  isFirst: boolean,
  patch?: object,
): Promise<void> {
  const { kind, metadata } = declared;
  const object = {
    ...declared,
    metadata: { namespace: 'default', ...metadata },
  } as unknown as ObjectToWrite;
  try {
    const options = { fieldManager: FIELD_MANAGER, timeoutMs: APPLY_WITHIN_MS, signal };
    if (patch)
      await client.patch(
        RESOURCES[kind],
        object.metadata,
        { type: 'merge', value: patch },
        options,
      );
    else await client.apply(RESOURCES[kind], object, { ...options, force: true });
  } catch (error) {
    if (!(error instanceof ApiError) || error.code >= 500) throw error;
    const message = isFirst
      ? `${metadata.name}: ${messageOf(error)}. Nothing was changed.`
      : `Cannot apply ${kind}/${metadata.name}: ${messageOf(error)}`;
    throw new SpecRefusedError(message, { cause: error });
  }
}
