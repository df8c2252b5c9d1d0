/** What the agents need for a migration: the spec, and the contents of its Secret. */

import { type MysqlCluster, recordOf } from '@radondb/api';
import type { MigrationProblem, MigrationSettings } from '@radondb/api/agent-protocol';
import {
  MYSQL_VERSIONS,
  SOURCE_DEFAULTS,
  selectionKey,
  VERIFY_MIGRATION_ANNOTATION,
} from '@radondb/api/v1';
import { isNotFound, type KubeObject, type KubeReader, unless } from '@radondb/kube';
import { decodeSecretValue } from '@radondb/kube/clusters';
import { SECRETS } from '@radondb/kube/resources';
import { contentDigest } from '../../../content-digest.ts';
import type { Observation } from '../observation.ts';

/** MySQL truncates a longer replication password. */
const MAX_PASSWORD_BYTES = 32;

/**
 * The user's Secret is not in the cache, so it is read at each reconcile while the spec names it.
 */
export async function observeMigration(
  client: Pick<KubeReader, 'get'> | undefined,
  object: KubeObject,
  signal: AbortSignal,
): Promise<Pick<Observation, 'migration'>> {
  const cluster = object as unknown as MysqlCluster;
  const { metadata, spec, status } = cluster as Partial<MysqlCluster>;
  const name = spec?.bootstrap?.migrate?.credentialsSecret;
  if (typeof name !== 'string' || client === undefined || status?.migration?.phase === 'Skipped')
    return {};
  const secret = await client
    .get(SECRETS, { namespace: metadata?.namespace ?? 'default', name }, { signal })
    .catch(unless(isNotFound));
  return { migration: migrationSettings(cluster, secret) };
}

/** For as long as the members must not cut over, although the spec asks for it. */
export function withoutCutOver(settings: MigrationSettings): MigrationSettings {
  return { ...settings, cutOver: false, revision: `${settings.revision}-held` };
}

export function migrationSettings(
  { metadata, spec }: MysqlCluster,
  secret: KubeObject | null,
): MigrationSettings | MigrationProblem {
  const migrate = { ...SOURCE_DEFAULTS, host: '', ...spec.bootstrap?.migrate };
  const { host, port, tls: mode, credentialsSecret, schemas } = migrate;
  const invalid = (what: string): MigrationProblem => ({
    reason: 'SourceSecretInvalid',
    message: `Secret ${credentialsSecret} ${what}.`,
  });
  if (secret === null) return invalid('does not exist: create it with a username and a password');
  const verifies = mode === 'VerifyCA' || mode === 'VerifyIdentity';
  const keys = ['username', 'password', ...(verifies ? ['ca.crt'] : [])];
  const data = recordOf(secret['data']);
  // A value that was created from a file usually ends with a line break.
  const values = keys.map((key) =>
    decodeSecretValue(String(data[key] ?? '')).replace(/\r?\n$/u, ''),
  );
  const missing = keys.filter((_, index) => values[index] === '');
  if (missing.length > 0) return invalid(`lacks ${missing.join(' and ')}`);
  const [user = '', password = '', ca] = values;
  if (Buffer.byteLength(password) > MAX_PASSWORD_BYTES)
    return invalid(
      `has a password of more than ${MAX_PASSWORD_BYTES} bytes, which MySQL replication cannot use: give the account a shorter one`,
    );
  if (ca !== undefined && !ca.includes('-----BEGIN CERTIFICATE-----'))
    return invalid('has no PEM certificate in ca.crt');
  const {
    cutOver = false,
    acceptReadOnly = false,
    maxCopyMiBPerSecond,
    verifyLoadPercent,
  } = spec.migration ?? {};
  const wishes = {
    verifyRequest: (metadata.annotations?.[VERIFY_MIGRATION_ANNOTATION] ?? '').slice(0, 100),
    cutOver,
    acceptReadOnly,
    ...(maxCopyMiBPerSecond && { maxBytesPerSecond: maxCopyMiBPerSecond * 1024 ** 2 }),
    ...(verifyLoadPercent && { verifyLoadPercent }),
  };
  const { uid, resourceVersion } = secret.metadata;
  return {
    revision: contentDigest({ migrate, wishes, series: spec.mysql?.version, uid, resourceVersion }),
    source: { host, port, user, password, tls: { mode, ...(ca && { ca: `${ca}\n` }) } },
    namespace: metadata.namespace ?? 'default',
    series: spec.mysql?.version ?? MYSQL_VERSIONS[0],
    ...(schemas && selectionKey(schemas) !== '' && { schemas }),
    ...wishes,
    watch: true,
  };
}
