/** Collects the inputs for the plan of a MysqlUser. */

import {
  applyUserDefaults,
  type CompleteMysqlUser,
  defaultConnectionSecretName,
  type FieldProblem,
  type MysqlUser,
  recordOf,
  validateMysqlUser,
} from '@radondb/api';
import { isNotFound, type KubeObject, type KubeReader, keyOf, unless } from '@radondb/kube';
import { SECRETS } from '@radondb/kube/resources';
import { type ObservedCluster, observeCluster, rivalsAmong } from '../observe-cluster.ts';
import { type ObservedConnection, secretText } from './connection-secret.ts';
import {
  generatedPasswords,
  type ObserveConnectionDeps,
  observeConnection,
} from './observe-connection.ts';
import { wasReviewed } from './personal.ts';

export type ObservedPassword =
  | { readonly kind: 'found'; readonly password: string; readonly version: string }
  /** Generated, and not in the connection Secret yet. */
  | { readonly kind: 'new'; readonly password: string }
  | { readonly kind: 'no-secret' }
  /** The Secret is managed by the operator, and must not be used as a password. */
  | { readonly kind: 'operator-managed' }
  | { readonly kind: 'no-key'; readonly keys: readonly string[] }
  /** The value is not valid UTF-8. */
  | { readonly kind: 'not-text' };

import { tenantHostProblems } from './tenant-hosts.ts';

export interface UserObservation {
  readonly nowMs: number;
  /** The stored object. It can be invalid if the webhook was unavailable. */
  readonly object: KubeObject;
  /** Null if the stored spec is invalid. */
  readonly user: CompleteMysqlUser | null;
  readonly problems: readonly FieldProblem[];
  /** Null if the spec names no cluster. */
  readonly cluster: ObservedCluster | null;
  readonly password: ObservedPassword;
  /** Null: the user has no connection Secret. */
  readonly connection: ObservedConnection | null;
  /** Only for a personal account: whether the webhook has verified its author. */
  readonly isReviewed?: boolean;
  /** Other MysqlUsers of that cluster and user name. */
  readonly rivals: readonly KubeObject[];
  /** The MysqlDatabases of that cluster. */
  readonly databases: readonly KubeObject[];
}

export interface ObserveUserDeps extends ObserveConnectionDeps {
  /** All cached MysqlUsers with this `accountKey`. */
  readonly usersOf: (account: string) => readonly KubeObject[];
  /** All MysqlDatabases of a cluster (`namespace/name`), from the cache. */
  readonly databasesIn: (cluster: string) => readonly KubeObject[];
}

/** @throws what the client throws, or the signal's reason */
export async function observeUser(
  deps: ObserveUserDeps,
  object: KubeObject,
  signal: AbortSignal,
): Promise<UserObservation> {
  const { value, problems: invalid } = validateMysqlUser(object, object as MysqlUser);
  const problems = value === null ? invalid : tenantHostProblems(value);
  const user = value === null || problems.length > 0 ? null : applyUserDefaults(value);
  const { namespace = 'default', deletionTimestamp } = object.metadata;
  const clusterName = clusterOf(object);
  const account = accountKey(object);
  const isPersonal = user?.spec.personal !== undefined;
  const connection = isPersonal ? null : user && (await observeConnection(deps, user, signal));
  const cluster =
    clusterName === null
      ? null
      : await observeCluster(deps, clusterName, namespace, {
          signal,
          mustBeSure: deletionTimestamp !== undefined,
        });
  return {
    nowMs: deps.now(),
    object,
    user,
    problems,
    connection,
    cluster,
    ...(isPersonal && { isReviewed: await wasReviewed(deps, object, signal) }),
    password:
      user === null || deletionTimestamp !== undefined
        ? { kind: 'no-secret' }
        : await observePassword(deps, user, connection, signal),
    databases: clusterName === null ? [] : deps.databasesIn(keyOf(clusterName)),
    rivals: rivalsAmong(deps.read, cluster, object, account === null ? [] : deps.usersOf(account)),
  };
}

/** Also works on an invalid spec, because a deletion must still find the cluster. */
export function clusterOf(object: KubeObject): { namespace: string; name: string } | null {
  const { name, namespace } = recordOf(recordOf(object['spec'])['clusterRef']);
  if (typeof name !== 'string' || name === '') return null;
  const own = object.metadata.namespace ?? 'default';
  return { name, namespace: typeof namespace === 'string' && namespace !== '' ? namespace : own };
}

/** The index key of a MysqlUser: its cluster and user name. Null if it can have no rival. */
export function accountKey(object: KubeObject): string | null {
  const cluster = clusterOf(object);
  const { user, personal } = recordOf(object['spec']) as Partial<MysqlUser['spec']>;
  if (cluster === null || personal !== undefined) return null;
  return `${cluster.namespace}/${cluster.name} ${user ?? object.metadata.name}`;
}

/** For an index over MysqlUsers: `namespace/name` of its password and connection Secrets. */
export function secretKeys({ metadata, spec }: KubeObject): readonly string[] {
  const { passwordSecretRef, connectionSecretName } = recordOf(spec);
  return [
    recordOf(passwordSecretRef)['name'],
    connectionSecretName ?? defaultConnectionSecretName(metadata.name),
  ].flatMap((name) =>
    typeof name === 'string' ? [`${metadata.namespace ?? 'default'}/${name}`] : [],
  );
}

async function observePassword(
  { client, read }: ObserveUserDeps,
  user: CompleteMysqlUser,
  connection: ObservedConnection | null,
  signal: AbortSignal,
): Promise<ObservedPassword> {
  const { passwordSecretRef, personal } = user.spec;
  if (personal !== undefined)
    return { kind: 'found', password: personal.passwordHash, version: '' };
  if (passwordSecretRef !== undefined)
    return await readPassword(
      client,
      user.metadata.namespace ?? 'default',
      passwordSecretRef,
      signal,
    );
  if (connection === null || connection.obstacle !== null) return { kind: 'no-secret' };
  const { current, next } = generatedPasswords(read, user, connection);
  if (next !== null) return { kind: 'new', password: next };
  if (current === null || connection.secret === null) return { kind: 'no-secret' };
  return { kind: 'found', password: current, version: connection.secret.metadata.resourceVersion };
}

/** Reads from the API server, because users' passwords are not cached. */
async function readPassword(
  client: KubeReader,
  namespace: string,
  { name, key }: { readonly name: string; readonly key: string },
  signal: AbortSignal,
): Promise<ObservedPassword> {
  const secret = await client
    .get(SECRETS, { namespace, name }, { signal })
    .catch(unless(isNotFound));
  if (secret === null) return { kind: 'no-secret' };
  // Otherwise, a user who may create a MysqlUser but not read Secrets could have the operator's
  // passwords sent to a server that they control.
  if (secret.metadata.labels?.['app.kubernetes.io/managed-by'] === 'radondb-mysql')
    return { kind: 'operator-managed' };
  const data = recordOf(secret['data']);
  if (!Object.hasOwn(data, key)) return { kind: 'no-key', keys: Object.keys(data).sort() };
  const password = secretText(secret, key);
  if (password === null) return { kind: 'not-text' };
  return { kind: 'found', password, version: secret.metadata.resourceVersion };
}
