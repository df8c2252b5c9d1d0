/** Resolves the source that a restore names into the settings that an agent needs to read it. */

import {
  hasForeignHistory,
  type MysqlCluster,
  restoreCommand,
  separateCommand,
} from '@radondb/api';
import type { RestoreSource } from '@radondb/api/agent-protocol';
import { CA_FILE, CREDENTIAL_FILES } from '@radondb/api/backup';
import { type Backup, credentialsSecretOf, type RestoreFrom } from '@radondb/api/v1';
import { decodeText } from '@radondb/runtime/text';
import { isNotFound } from '../client/api-error.ts';
import type { KubeObject, Resource } from '../kube-object.ts';
import type { KubeReader } from '../ports.ts';
import { BACKUPS, MYSQL_CLUSTERS, SECRETS } from '../resources.ts';

/** A source that refers to Secrets by name, without their contents. */
export type ResolvedSource = Omit<RestoreSource, 'past' | 'credentials' | 'ca' | 'identity'> & {
  readonly asOf?: string;
  readonly identitySecret?: string;
};

/** An object that the source depends on is missing or not ready, or the source is ambiguous. */
export class SourceError extends Error {
  override readonly name = 'SourceError';
  readonly code: 'SourceNotFound' | 'HistoryForked';

  constructor(message: string, code: SourceError['code'] = 'SourceNotFound') {
    super(message);
    this.code = code;
  }
}

/** Reads an object in the namespace of the restored cluster. No other namespace is ever read. */
export type ReadLocal = (resource: Resource, name: string) => KubeObject | undefined;

type Target = Pick<MysqlCluster, 'metadata' | 'spec'>;

export function resolveSource(
  from: RestoreFrom,
  target: Target,
  read: ReadLocal,
): ResolvedSource | SourceError {
  const { namespace: own = 'default' } = target.metadata;
  const { backupRef, cluster: named } = from;
  const backup = backupRef && (read(BACKUPS, backupRef.name) as unknown as Backup | undefined);
  if (backupRef !== undefined && backup?.status?.id === undefined) {
    return new SourceError(`Backup ${backupRef.name} ${whyUnusable(backup)}`);
  }
  const name = backup?.spec.clusterRef.name ?? named?.name ?? '';
  const namespace = named?.namespace ?? own;
  const found = namespace === own ? read(MYSQL_CLUSTERS, name) : undefined;
  const cluster = found as unknown as MysqlCluster | undefined;
  const settings = cluster?.spec.backup ?? target.spec.backup;
  const store = backup?.status?.store ?? from.store ?? settings?.store;
  if (store === undefined)
    return new SourceError(
      `The backup store of ${namespace}/${name} is not known: set from.store or spec.backup`,
    );
  const timeline = backup?.status?.timeline ?? from.timeline;
  const id = backup?.status?.id ?? from.backup;
  const identitySecret =
    from.identitySecret ??
    settings?.encryption?.identitySecret ??
    target.spec.backup?.encryption?.identitySecret;
  // An earlier cluster of the same name is restored only by its timeline, backup or store.
  const isLive = from.store === undefined && id === undefined && cluster?.status?.epoch;
  const upToTimeline = isLive ? cluster?.status?.clusterId : undefined;
  return unlessForked(cluster, {
    store,
    namespace,
    name,
    ...(timeline && { timeline }),
    ...(upToTimeline && { upToTimeline }),
    ...(id && { backup: id }),
    ...(from.asOf && { asOf: from.asOf }),
    ...(identitySecret && { identitySecret }),
  });
}

/** B3: the store alone may show one history, but it is not that of the cluster that was named. */
function unlessForked(
  cluster: MysqlCluster | undefined,
  source: ResolvedSource,
): ResolvedSource | SourceError {
  const { namespace, name, upToTimeline: clusterId } = source;
  if (clusterId === undefined || source.timeline || !hasForeignHistory(cluster?.status))
    return source;
  const timeline = { namespace, name, clusterId };
  const asOf = source.asOf ? ` --as-of ${source.asOf}` : '';
  return new SourceError(
    `The history of ${name} has forked: the store has transactions that the cluster never executed, and lacks its latest ones. To restore the stored history, run "${restoreCommand(timeline)}${asOf}". To back up the data that the cluster has now, run "${separateCommand(timeline, 'new-timeline')}"`,
    'HistoryForked',
  );
}

function whyUnusable(backup: Backup | undefined): string {
  if (backup === undefined) return 'does not exist';
  const why = backup.status?.failure?.message.replace(/\.$/, '');
  return why === undefined ? 'is not complete' : `has no data: ${why}`;
}

/** @throws SourceError if a Secret does not exist */
export async function withSecrets(
  { identitySecret, asOf, ...source }: ResolvedSource,
  client: Pick<KubeReader, 'get'>,
  { namespace, signal }: { readonly namespace: string; readonly signal: AbortSignal },
): Promise<RestoreSource> {
  const read = async (name: string | undefined): Promise<Record<string, string> | undefined> => {
    if (name === undefined) return undefined;
    const secret = await client.get(SECRETS, { namespace, name }, { signal }).catch((error) => {
      throw isNotFound(error) ? new SourceError(`Secret ${name} does not exist`) : error;
    });
    const entries = Object.entries((secret['data'] ?? {}) as Record<string, string>);
    return Object.fromEntries(
      entries.map(([key, value]) => [key, decodeSecretValue(String(value))]),
    );
  };
  const all = await read(credentialsSecretOf(source.store));
  const known: readonly string[] = Object.values(CREDENTIAL_FILES);
  const isCredential = ([key]: [string, string]): boolean => known.includes(key);
  const credentials = all && Object.fromEntries(Object.entries(all).filter(isCredential));
  const ca = (await read(source.store.s3?.caSecret))?.[CA_FILE];
  // Several keys keep the backups from before a rotation readable.
  const keys = await read(identitySecret);
  return {
    ...source,
    ...(asOf && { store: {}, past: { store: source.store, asOf } }),
    ...(credentials && { credentials }),
    ...(ca && { ca }),
    ...(keys && { identity: Object.values(keys).join('\n') }),
  };
}

/** PowerShell saves text as UTF-16. */
export function decodeSecretValue(base64: string): string {
  return decodeText(Buffer.from(base64, 'base64'));
}
