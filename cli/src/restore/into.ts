/** `restore --into`: creates a cluster with `spec.bootstrap.restore`. */

import {
  API_VERSION,
  claimName,
  FIXED_SETTINGS,
  MYSQL_CLUSTER_KIND,
  type MysqlCluster,
  parseQuantity,
} from '@radondb/api';
import type { PlanRestoreAnswer } from '@radondb/api/agent-protocol';
import { volumeSizeOf } from '@radondb/api/status';
import type { Bootstrap } from '@radondb/api/v1';
import { MYSQL_CLUSTERS, PERSISTENT_VOLUME_CLAIMS } from '@radondb/kube/resources';
import { NotDoneError } from '../exit-codes.ts';
import { getIfExists } from '../kube/agent.ts';
import { conditionOf } from '../kube/await-spec.ts';
import { FIELD_MANAGER } from '../kube/field-manager.ts';
import { type Call, follow } from './follow.ts';
import type { Source } from './source.ts';

const NOT_COPIED = [
  'sites',
  'routing',
  'readers',
  'primary',
  'paused',
  'deletionProtection',
  'replicas',
];

export interface NewCluster {
  readonly name: string;
  readonly replicas: number | undefined;
  readonly restore: NonNullable<Bootstrap['restore']>;
  /** Null if the store could not be read from here. */
  readonly plan: PlanRestoreAnswer | null;
}

export async function restoreInto(call: Call, source: Source, wanted: NewCluster): Promise<string> {
  const { access } = call;
  const { name } = wanted;
  if ((await getIfExists(access, MYSQL_CLUSTERS, name)) !== undefined)
    throw new NotDoneError(`MysqlCluster ${name} already exists: choose another name`);
  const claim = claimName(`${name}-0`);
  if ((await getIfExists(access, PERSISTENT_VOLUME_CLAIMS, claim)) !== undefined)
    throw new NotDoneError(
      `The volume claim ${claim} is left from an earlier cluster, and its data is never replaced: choose another name, or delete the claims of ${name}`,
    );
  const metadata = { name, namespace: access.namespace };
  const object = { apiVersion: API_VERSION, kind: MYSQL_CLUSTER_KIND, metadata };
  const options = { ...access.call, fieldManager: FIELD_MANAGER };
  await access.client.create(MYSQL_CLUSTERS, { ...object, spec: specOf(source, wanted) }, options);
  const isTrue = (cluster: MysqlCluster, type: string) =>
    conditionOf(cluster, type)?.status === 'True';
  const cluster = await follow<MysqlCluster>(
    call,
    { resource: MYSQL_CLUSTERS, name },
    (it) => isTrue(it, 'Stalled') || (isTrue(it, 'Ready') && it.status?.restore !== undefined),
  );
  const { restore } = cluster.status ?? {};
  if (restore?.phase !== 'Restored' || isTrue(cluster, 'Stalled')) {
    const why = (isTrue(cluster, 'Stalled') ? conditionOf(cluster, 'Stalled') : restore)?.message;
    throw new NotDoneError(
      `${name}: ${why}\nCorrect spec.bootstrap.restore, or delete the cluster: kubectl edit myc ${name}${access.kubectlPlace}`,
    );
  }
  return `${name}: ${restore.message}\nConnect with: ${access.command} mysql ${name}${access.place}`;
}

/** The original's settings, without what would make the copy reachable, a site, or protected. */
export function specOf(
  { cluster, resolved }: Pick<Source, 'cluster' | 'resolved'>,
  { replicas, restore, plan }: NewCluster,
): MysqlCluster['spec'] {
  const original = cluster?.spec ?? {
    backup: { store: resolved.store },
    ...(plan && mysqlOf(plan)),
  };
  const kept = Object.entries(original).filter(([field]) => !NOT_COPIED.includes(field));
  const count = replicas ?? cluster?.spec.replicas;
  return {
    ...Object.fromEntries(kept),
    ...(cluster && grownStorage(cluster)),
    ...(count && { replicas: count }),
    bootstrap: { restore },
  };
}

/** The data needs the size that the original's volumes have grown to. */
function grownStorage(cluster: MysqlCluster): MysqlCluster['spec'] {
  if (cluster.status?.storage?.size === undefined) return {};
  const size = volumeSizeOf(cluster);
  const { expand, ...storage } = cluster.spec.storage ?? {};
  const mayGrow = expand !== undefined && parseQuantity(expand.maximum) >= parseQuantity(size);
  return { storage: { ...storage, size, ...(mayGrow && { expand }) } };
}

function mysqlOf({ backup }: PlanRestoreAnswer): MysqlCluster['spec'] {
  const config = Object.entries(FIXED_SETTINGS).flatMap(([name, fallback]) => {
    const value = backup.settings[name] ?? fallback;
    return value === fallback ? [] : [[name, value] as const];
  });
  const version = backup.mysqlVersion.startsWith('8.4.') ? '8.4' : '9.7';
  return { mysql: { version, config: Object.fromEntries(config) } };
}
