/**
 * Checks every account of a MysqlUser, present or former, against `spec.accounts` and the objects
 * that exist. Access is withdrawn only where this cluster is known to be responsible for it. Pure.
 */
import { isDeepStrictEqual } from 'node:util';
import { type Condition, type MysqlCluster, recordOf } from '@radondb/api';
import type { MarkedAccount, MarkedAccounts, SweepNote } from '@radondb/api/agent-protocol';
import type { Grant } from '@radondb/api/v1';
import { type KubeObject, keyOf } from '@radondb/kube';
import { isNamespaceAllowed } from '../access.ts';
import { accountKey, clusterOf } from '../user/observe.ts';

export interface NamespaceObjects {
  /** Undefined: the namespace does not exist. */
  readonly labels: Readonly<Record<string, string>> | undefined;
  /** Of any cluster. Null: the operator may not read them. */
  readonly users: readonly KubeObject[] | null;
  readonly databases: readonly KubeObject[];
}

export interface SweepObservation extends MarkedAccounts {
  readonly cluster: KubeObject;
  /** The first release created the cluster, and let every namespace grant every schema. */
  readonly isOfFirstRelease: boolean;
  /** The namespace of every account's owner. */
  readonly namespaces: ReadonlyMap<string, NamespaceObjects>;
}

export interface Decision {
  readonly account: MarkedAccount;
  /** Null leaves the lock as it is. */
  readonly lock: { readonly locked: boolean; readonly why: string } | null;
  readonly revoke: readonly string[];
  readonly note: SweepNote;
  /** What the status says about the account once the decision has been carried out. */
  readonly report: 'locked' | 'unclaimed' | 'unenforced' | null;
}

export function planSweep(observation: SweepObservation): readonly Decision[] {
  const uids = new Set(observation.accounts.map(({ owner }) => owner.uid));
  return observation.accounts.map((account) => decide(account, observation, uids));
}

export function isChange({ account, lock, revoke, note }: Decision): boolean {
  return lock !== null || revoke.length > 0 || !isDeepStrictEqual(note, account.note);
}

export function namespaceOf(owner: string): string {
  return owner.split('/', 1)[0] ?? '';
}

/** @param uids of the objects that have an account */
function decide(
  account: MarkedAccount,
  observation: SweepObservation,
  uids: ReadonlySet<string>,
): Decision {
  const { owner, locked, retained, note } = account;
  const { metadata, spec } = observation.cluster as KubeObject & Partial<MysqlCluster>;
  const namespace = namespaceOf(owner.name);
  const { labels, users = null } = observation.namespaces.get(namespace) ?? {};
  const unchanged: Decision = { account, lock: null, revoke: [], note, report: null };
  const object = users?.find((it) => it.metadata.uid === owner.uid);
  const home = { namespace: metadata.namespace ?? 'default' };
  const isAllowed = isNamespaceAllowed(spec?.accounts?.namespaces, home, { namespace, labels });
  const isSuspended = locked && note.suspendedUid === owner.uid;

  // The reconciler of a MysqlUser enforces the rules itself, unless something stalls it.
  const isManaged = object !== undefined && !retained && !isStalled(object);
  if (isManaged && (!isAllowed || object.metadata.deletionTimestamp !== undefined)) return unchanged;
  const foreign = isManaged ? [] : foreignSchemas(account, object, observation);
  const isOurs = note.cluster === metadata.uid;
  // The objects of the other site, or of the MysqlCluster that had this data before, are elsewhere.
  const isInherited =
    object === undefined &&
    !isOurs &&
    (spec?.sites !== undefined || (note.cluster !== null && owner.uid !== ''));
  const hasTooMuch = (!isAllowed && !locked) || foreign.length > 0;
  if (users === null || (isInherited && (!isAllowed || hasTooMuch)))
    return { ...unchanged, report: hasTooMuch ? 'unenforced' : null };

  const oldGrants = retainedGrantsOf(object);
  const mayBeOld = observation.isOfFirstRelease && note.cluster === null && oldGrants === undefined;
  const isExempt = mayBeOld && foreign.length > 0;
  const revoke = isExempt ? [] : foreign;
  const namesakes = users.filter((it) => declares(it, account));
  // An object that is about to take the account over, as after `kubectl replace --force`.
  const hasHeir = namesakes.some(
    (it) => refersTo(it, observation.cluster) && !uids.has(it.metadata.uid),
  );
  // Only this cluster's note, or a restore, shows that a missing object was not left out on purpose.
  const isMissed = isOurs || (owner.uid === '' && !isInherited);
  const isCopyOfLive = !isOurs && namesakes.some((it) => !refersTo(it, observation.cluster));
  const keep =
    object === undefined
      ? note.keep || (retained && !locked) || (!hasHeir && !retained && (!isMissed || isCopyOfLive))
      : recordOf(object['spec'])['reclaimPolicy'] === 'Retain';
  const isWanted = object !== undefined || keep || hasHeir;
  // Without a note, grants of the first release also stay after their object has been deleted.
  const waits = isExempt || (oldGrants?.length ?? 0) > 0 || (object === undefined && hasHeir);
  const cluster = waits ? note.cluster : metadata.uid;
  const decided = { ...unchanged, revoke, note: { cluster, keep, suspendedUid: null } };

  if (!isAllowed) {
    const suspendedUid = isSuspended || !locked ? owner.uid : null;
    const why = `spec.accounts does not allow namespace ${namespace}`;
    const lock = locked ? null : { locked: true, why };
    const report = object === undefined && suspendedUid !== null ? 'locked' : null;
    return { ...decided, lock, note: { ...decided.note, suspendedUid }, report };
  }
  if (!isWanted) {
    const lock = locked ? null : { locked: true, why: 'its MysqlUser does not exist' };
    return { ...decided, lock, report: retained ? null : 'locked' };
  }
  const why = `spec.accounts allows namespace ${namespace} again`;
  const lock = isSuspended ? { locked: false, why } : null;
  if (isExempt) return { ...decided, lock, report: 'unenforced' };
  const isUnclaimed = object === undefined && !hasHeir && !retained && (isSuspended || !locked);
  return { ...decided, lock, report: isUnclaimed ? 'unclaimed' : null };
}

/** The schemas that the account has privileges on, although its namespace may not grant them. */
function foreignSchemas(
  { owner, schemas }: MarkedAccount,
  object: KubeObject | undefined,
  { cluster, claims, namespaces, isLowerCase }: SweepObservation,
): readonly string[] {
  const namespace = namespaceOf(owner.name);
  if (namespace === cluster.metadata.namespace) return [];
  const { sharedSchemas = [] } = (cluster as Partial<MysqlCluster>).spec?.accounts ?? {};
  const claimed = new Set(claims.map(({ schema }) => schema));
  const allowed = [
    ...sharedSchemas.filter((it) => it.namespace === namespace).flatMap((it) => it.schemas),
    ...claims.filter((it) => namespaceOf(it.owner) === namespace).map((it) => it.schema),
    // After a restore, a MysqlDatabase claims its schema again within moments.
    ...(namespaces.get(namespace)?.databases ?? [])
      .filter((it) => refersTo(it, cluster) && !isStalled(it))
      .map(({ status }) => recordOf(status)['schema'])
      .filter((schema): schema is string => typeof schema === 'string' && !claimed.has(schema)),
    ...(retainedGrantsOf(object) ?? []).map(({ schema }) => schema),
  ].map((schema) => (isLowerCase ? schema.toLowerCase() : schema));
  return allowed.includes('*') ? [] : schemas.filter((schema) => !allowed.includes(schema));
}

/** Whether the MysqlUser can take the account over, in the cluster that it refers to. */
function declares(object: KubeObject, { user, owner }: MarkedAccount): boolean {
  const cluster = clusterOf(object);
  if (cluster === null || accountKey(object) !== `${keyOf(cluster)} ${user}`) return false;
  return owner.uid === '' || keyOf(object.metadata) === owner.name;
}

function refersTo(object: KubeObject, { metadata }: KubeObject): boolean {
  const cluster = clusterOf(object);
  return cluster !== null && keyOf(cluster) === keyOf(metadata);
}

function retainedGrantsOf(object: KubeObject | undefined): readonly Grant[] | undefined {
  return recordOf(object?.['status'])['retainedGrants'] as readonly Grant[] | undefined;
}

function isStalled({ status }: KubeObject): boolean {
  const conditions = (recordOf(status)['conditions'] ?? []) as readonly Condition[];
  return conditions.some((it) => it.type === 'Stalled' && it.status === 'True');
}
