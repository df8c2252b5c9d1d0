/** Finds the backups of a cluster, and asks questions about them. */

import type { MemberCallOptions, MemberClient, MemberTarget } from '@radondb/agent-client';
import { hasForeignHistory, LOCAL_STORE, LOCAL_STORE_CLAIM, type MysqlCluster } from '@radondb/api';
import type {
  FindAnswer,
  FindRequest,
  PlanRestoreAnswer,
  RestoreSource,
} from '@radondb/api/agent-protocol';
import { isBackupId } from '@radondb/api/backup';
import type { RestoreFrom, RestoreTo } from '@radondb/api/v1';
import {
  describeOtherStores,
  type ResolvedSource,
  resolveSource,
  SourceError,
  withSecrets,
} from '@radondb/kube/clusters';
import { BACKUPS, MYSQL_CLUSTERS } from '@radondb/kube/resources';
import { NotFoundError } from '@radondb/runtime/command';
import { listBackups, noSuchBackup } from '../backup/objects.ts';
import { ConnectionError, ForbiddenError, NotDoneError } from '../exit-codes.ts';
import { agentOf, getIfExists, withAgent } from '../kube/agent.ts';
import { asCluster } from '../kube/clusters.ts';
import type { KubeAccess } from '../kube/connect.ts';
import { explainKubeError } from '../kube/explain-error.ts';
import { forHere } from './advice.ts';

const ANSWER_MS = 30 * 60_000;

export interface SourceOptions {
  /** The name of a Backup, or the ID of a backup. */
  readonly backup?: string;
  readonly timeline?: string;
  readonly asOf?: string;
  readonly identitySecret?: string;
}

export interface Source {
  readonly access: KubeAccess;
  /** Null if it has been deleted. */
  readonly cluster: MysqlCluster | null;
  /** For a manifest. */
  readonly from: RestoreFrom;
  readonly resolved: ResolvedSource;
  /** The folder of the local store. */
  readonly localFolder: string;
}

export async function findSource(
  access: KubeAccess,
  name: string,
  options: SourceOptions & { readonly localFolder: string },
): Promise<Source> {
  const { backup, timeline, asOf, identitySecret, localFolder } = options;
  const cluster = await getIfExists(access, MYSQL_CLUSTERS, name);
  const isObject = backup !== undefined && !isBackupId(backup);
  const object = isObject ? await getIfExists(access, BACKUPS, backup) : undefined;
  if (isObject && object === undefined) throw noSuchBackup(access, backup);
  const from: RestoreFrom = {
    ...(isObject
      ? { backupRef: { name: backup } }
      : {
          cluster: { name },
          ...(cluster === undefined && { store: await storeOfDeleted(access, name) }),
          ...(timeline && { timeline }),
          ...(backup && { backup }),
        }),
    ...(asOf && { asOf }),
    ...(identitySecret && { identitySecret }),
  };
  const target = { metadata: { name, namespace: access.namespace }, spec: {} };
  const resolved = resolveSource(from, target, (it) => (it === BACKUPS ? object : cluster));
  if (resolved instanceof SourceError)
    throw new NotDoneError(forHere(resolved.message, access, from));
  if (resolved.name !== name) throw new NotDoneError(`Backup ${backup} is of ${resolved.name}`);
  return { access, cluster: cluster ? asCluster(cluster) : null, from, resolved, localFolder };
}

async function storeOfDeleted(access: KubeAccess, name: string): Promise<ResolvedSource['store']> {
  const backups = await listBackups(access, name);
  const store = backups.findLast(({ status }) => status?.id !== undefined)?.status?.store;
  if (store !== undefined || access.isLocal) return store ?? LOCAL_STORE;
  throw new NotFoundError(
    `There is no MysqlCluster ${name} in namespace ${access.namespace}, and no Backup of it. To restore from the store alone, create a cluster with spec.bootstrap.restore`,
  );
}

/** @throws NotDoneError with the cause; ConnectionError if nothing can read the store for us */
export async function planOf(
  source: Source,
  to: RestoreTo,
  newCluster?: string,
): Promise<PlanRestoreAnswer> {
  const { namespace } = source.access;
  const query = { to, ...(newCluster && { into: { namespace, name: newCluster } }) };
  const { cluster, resolved } = source;
  // The plan itself needs no right to list Backups.
  const backups = await listBackups(source.access).catch(() => []);
  const others = describeOtherStores(resolved, to, { cluster, backups }, source.access);
  const here = (text: string): string => forHere(text, source.access, source.from);
  const given = await ask(source, {
    agent: (members, target, it, call) =>
      members.planRestore(target, { source: it, ...query }, call),
    local: ({ inspectPlan }, it, access) => inspectPlan({ source: it, ...query }, access),
  }).catch((error: unknown) => {
    if (error instanceof Error)
      error.message = `${here(error.message)}${others && `. ${others.slice(0, -1)}`}`;
    throw error;
  });
  const answer = { ...given, ...(given.warnings && { warnings: given.warnings.map(here) }) };
  const mayEndEarly = others !== '' && to.end === 'archive';
  const plan = mayEndEarly ? { ...answer, warnings: [others, ...(answer.warnings ?? [])] } : answer;
  if (!hasForeignHistory(source.cluster?.status)) return plan;
  const warning = `The store has a history that ${source.resolved.name} does not continue. This restore reads only the store, so it can lack what the cluster has written since the fork.`;
  return { ...plan, warnings: [warning, ...(plan.warnings ?? [])] };
}

/** A wrong target is refused before anything is created. The restore itself checks it again. */
export async function planIfReachable(
  ...query: Parameters<typeof planOf>
): Promise<PlanRestoreAnswer | null> {
  return await planOf(...query).catch((error: unknown) => {
    const cause = explainKubeError(error);
    if (cause instanceof ConnectionError || cause instanceof ForbiddenError) return null;
    throw error;
  });
}

export async function findIn(
  source: Source,
  query: Omit<FindRequest, 'source'>,
): Promise<FindAnswer> {
  return await ask(source, {
    agent: (members, target, it, call) => members.find(target, { source: it, ...query }, call),
    local: ({ inspectStatements }, it, access) =>
      inspectStatements({ source: it, ...query }, access),
  });
}

type Inspector = typeof import('@radondb/backup/restore');

interface Question<Answer> {
  agent(
    members: MemberClient,
    target: MemberTarget,
    source: RestoreSource,
    call: MemberCallOptions,
  ): Promise<Answer>;
  local(
    inspector: Inspector,
    source: RestoreSource,
    access: Parameters<Inspector['inspectPlan']>[1],
  ): Promise<Answer>;
}

/** A member reads the store, because it can reach it. Locally, this process can too. */
async function ask<Answer>(from: Source, question: Question<Answer>): Promise<Answer> {
  const { access, resolved } = from;
  const { namespace, call } = access;
  const source = await withSecrets(resolved, access.client, { namespace, signal: call.signal });
  const target = await memberOf(from);
  const isLocal = source.store.volume?.claimName === LOCAL_STORE_CLAIM;
  if (target === null && access.isLocal && (isLocal || source.store.volume === undefined)) {
    const local = { volumeDir: isLocal ? from.localFolder : undefined, signal: call.signal };
    return await question.local(await import('@radondb/backup/restore'), source, local);
  }
  if (target === null) return await askStore(source, question, call.signal);
  return await withAgent(access, target, (members, way) =>
    question.agent(members, way, source, { ...call, timeoutMs: ANSWER_MS }),
  );
}

/** Only with the store's own credentials: a workload identity is not available outside a pod. */
async function askStore<Answer>(
  source: RestoreSource,
  question: Question<Answer>,
  signal: AbortSignal,
): Promise<Answer> {
  const problem = `No member of ${source.name} is running that could read the store`;
  if (source.credentials === undefined) throw new ConnectionError(problem);
  const { StoreError } = await import('@radondb/backup/store');
  const inspector = await import('@radondb/backup/restore');
  try {
    return await question.local(inspector, source, { volumeDir: undefined, signal });
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    throw new ConnectionError(`${problem}, and it cannot be read from here: ${error.message}`);
  }
}

/** A replica if there is one, because reading the archive takes processor time. */
async function memberOf({ access, cluster, resolved }: Source): Promise<MemberTarget | null> {
  // Members mount only the volume of their current store.
  const claim = resolved.store.volume?.claimName;
  if (claim !== undefined && claim !== cluster?.spec.backup?.store.volume?.claimName) return null;
  const members = cluster?.status?.members?.filter(({ state }) => state !== 'unreachable') ?? [];
  const member = (members.find(({ role }) => role !== 'primary') ?? members[0])?.name;
  if (cluster === null || member === undefined) return null;
  return await agentOf(access, cluster, member);
}
