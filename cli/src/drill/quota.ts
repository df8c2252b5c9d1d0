/** A drill must not wait for room in a ResourceQuota, because it would take what a live pod frees. */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  applyDefaults,
  DRILL_LABEL,
  formatBytes,
  type MysqlCluster,
  quantityNanos,
  recordOf,
  textOf,
} from '@radondb/api';
import { ApiError, type KubeObject, type ListQuery, type Resource } from '@radondb/kube';
import { BACKUPS, EVENTS, PODS } from '@radondb/kube/resources';
import { NotDoneError } from '../exit-codes.ts';
import type { KubeAccess } from '../kube/connect.ts';
import type { Plan } from './spec.ts';
import { EXCEEDED_QUOTA, WRITER_RESOURCES } from './writer.ts';

const QUOTAS: Resource = { ...PODS, plural: 'resourcequotas', kind: 'ResourceQuota' };
const LOOK_EVERY_MS = 2_000;

const nanos = (amount: unknown): bigint => quantityNanos(String(amount)) ?? 0n;

export async function requireRoom(access: KubeAccess, plan: Plan): Promise<void> {
  const needs = leastNeeds(plan);
  for (const { metadata, spec, status } of await listIfAllowed(access, QUOTAS)) {
    // A quota with a scope may not count these pods.
    if (recordOf(spec)['scopes'] ?? recordOf(spec)['scopeSelector']) continue;
    for (const [key, hard] of Object.entries(recordOf(recordOf(status)['hard']))) {
      const used = recordOf(recordOf(status)['used'])[key] ?? 0;
      const need = needs[key.replace('count/', '')] ?? needs[`requests.${key}`];
      if (!need || need <= nanos(hard) - nanos(used)) continue;
      const amount = (/(memory|storage)$/.test(key) ? formatBytes : String)(Number(need) / 1e9);
      throw new NotDoneError(
        `The ResourceQuota ${metadata.name} has too little room for ${key}: ${used} of ${hard} is used, and the drill needs at least ${amount}. Raise it, or use another namespace`,
      );
    }
  }
}

/** In billionths. It leaves out the backup Job, the exporter and default resources. */
function leastNeeds({ name, spec }: Plan): Readonly<Record<string, bigint>> {
  const { replicas, storage, mysql } = applyDefaults({
    metadata: { name },
    spec,
  } as MysqlCluster).spec;
  const [backup, proxy] = [spec.backup, spec.routing?.proxy];
  const members =
    replicas + (backup && (!backup.encryption || backup.encryption.identitySecret) ? 1 : 0);
  const needs: Record<string, bigint> = {};
  const add = (key: string, times: number, amount: unknown): void => {
    needs[key] = (needs[key] ?? 0n) + BigInt(times) * nanos(amount);
  };
  for (const prefix of ['', `${storage.storageClassName}.storageclass.storage.k8s.io/`]) {
    add(`${prefix}persistentvolumeclaims`, members, 1);
    add(`${prefix}requests.storage`, members, storage.size);
  }
  for (const [pods, resources] of [
    [members, mysql.resources],
    [proxy?.enabled ? (proxy.replicas ?? 2) : 0, proxy?.resources],
    [1, WRITER_RESOURCES],
  ] as const) {
    add('pods', pods, 1);
    for (const what of ['cpu', 'memory'] as const) {
      add(`requests.${what}`, pods, resources?.requests?.[what] ?? resources?.limits?.[what]);
      add(`limits.${what}`, pods, resources?.limits?.[what]);
    }
  }
  return needs;
}

/** Aborts `stop` with a NotDoneError when a quota refuses an object of the drill during `work`. */
export async function watchingQuota<T>(
  access: KubeAccess,
  plan: Plan,
  stop: AbortController,
  work: () => Promise<T>,
): Promise<T> {
  if (access.isLocal) return await work();
  const earlier = new Set((await refusals(access, plan)).map((it) => it.uid));
  const done = new AbortController();
  const watch = async (): Promise<void> => {
    while (await sleep(LOOK_EVERY_MS, true, { signal: done.signal }).catch(() => false)) {
      const found = (await refusals(access, plan).catch(() => [])).find(
        (it) => !earlier.has(it.uid),
      );
      if (found && !done.signal.aborted) stop.abort(new NotDoneError(found.note));
    }
  };
  const [result] = await Promise.all([work().finally(() => done.abort()), watch()]);
  return result;
}

async function refusals(
  access: KubeAccess,
  plan: Plan,
): Promise<readonly { uid: string; note: string }[]> {
  const events = (await listIfAllowed(access, EVENTS, { fieldSelector: 'type=Warning' })).filter(
    ({ regarding }) =>
      [plan, plan.copy].some(({ name }) => textOf(recordOf(regarding)['name']).includes(name)),
  );
  // A Backup reports its refused claim only in its status.
  const backups = await listIfAllowed(access, BACKUPS, {
    labelSelector: `${DRILL_LABEL}=${plan.id}`,
  });
  return [...events, ...backups]
    .map(({ metadata: { uid }, note, status }) => ({
      uid,
      note: textOf(note ?? recordOf(recordOf(status)['progress'])['message']),
    }))
    .filter(({ note }) => note.includes(EXCEEDED_QUOTA));
}

async function listIfAllowed(
  { client, namespace, call }: KubeAccess,
  resource: Resource,
  query: ListQuery = {},
): Promise<readonly KubeObject[]> {
  try {
    return (await client.list(resource, { namespace, ...query }, call)).items;
  } catch (error) {
    if (error instanceof ApiError && [403, 404].includes(error.code)) return [];
    throw error;
  }
}
