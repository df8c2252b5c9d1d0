/**
 * Checks every account of a MysqlUser, present or former, against `spec.accounts` and the objects
 * that exist. Access is withdrawn only where this cluster is known to be responsible for it. Pure.
 */
import { isDeepStrictEqual } from 'node:util';
import { type MysqlCluster, recordOf, userReclaimPolicy } from '@radondb/api';
import type { MarkedAccount, MarkedAccounts, SweepNote } from '@radondb/api/agent-protocol';
import type { Grant } from '@radondb/api/v1';
import { type KubeObject, keyOf } from '@radondb/kube';
import { isNamespaceAllowed } from '../access.ts';
import { formerNamespaces } from '../copies.ts';
import { stalledReason } from '../rivals.ts';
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
  /** The account has binlog access that no MysqlUser declares. */
  readonly withdrawBinlog?: true;
  /** State that is stored with the account in MySQL, for the next check. */
  readonly note: SweepNote;
  /** What the status says about the account once the decision has been carried out. */
  readonly report: 'locked' | 'unclaimed' | 'unenforced' | null;
}

export function planSweep(observation: SweepObservation): readonly Decision[] {
  const uids = new Set(observation.accounts.map(({ owner }) => owner.uid));
  return observation.accounts.map((account) => ({
    ...decide(standingOf(account, observation, uids), observation),
    ...(hasUndeclaredBinlogAccess(account, observation) && { withdrawBinlog: true }),
  }));
}

export function isChange({ account, lock, revoke, withdrawBinlog, note }: Decision): boolean {
  const isRestricted = revoke.length > 0 || withdrawBinlog === true;
  return lock !== null || isRestricted || !isDeepStrictEqual(note, account.note);
}

export function namespaceOf(owner: string): string {
  return owner.split('/', 1)[0] ?? '';
}

/** How an account relates to this cluster and its MysqlUsers. */
interface Standing {
  readonly account: MarkedAccount;
  /** Its MysqlUser. */
  readonly object: KubeObject | undefined;
  /** A MysqlUser is about to take it over, as after `kubectl replace --force`. */
  readonly hasSuccessor: boolean;
  /** Its MysqlUser can be elsewhere: at the other site, or with the cluster that had this data. */
  readonly isInherited: boolean;
  /** It has lost its MysqlUser, as opposed to never having had one here. */
  readonly isOrphaned: boolean;
  readonly isAllowed: boolean;
  /** It was locked because its namespace was not allowed. */
  readonly isSuspended: boolean;
}

/** @param uids of the objects that have an account */
function standingOf(
  account: MarkedAccount,
  { cluster, namespaces }: SweepObservation,
  uids: ReadonlySet<string>,
): Standing {
  const { owner, locked, note } = account;
  const { spec } = cluster as Partial<MysqlCluster>;
  const namespace = namespaceOf(owner.name);
  const { labels, users } = namespaces.get(namespace) ?? {};
  const home = { namespace: cluster.metadata.namespace ?? 'default' };
  // A copy has the UIDs of the original's objects, which must not decide about its accounts.
  const isCopy = formerNamespaces(cluster).length > 0;
  const object = users?.find(
    (it) => it.metadata.uid === owner.uid && (!isCopy || refersTo(it, cluster)),
  );
  const namesakes = object === undefined ? (users ?? []).filter((it) => declares(it, account)) : [];
  const isOurs = note.cluster === cluster.metadata.uid;
  const isRestored = owner.uid === '';
  const mayBeManagedElsewhere = spec?.sites !== undefined || (note.cluster !== null && !isRestored);
  // In a copy, an account whose MysqlUser still exists for the original has not been withdrawn.
  const hasOriginal = namesakes.some((it) => !refersTo(it, cluster));
  return {
    account,
    object,
    hasSuccessor: namesakes.some((it) => refersTo(it, cluster) && !uids.has(it.metadata.uid)),
    isInherited: object === undefined && !isOurs && mayBeManagedElsewhere,
    isOrphaned: isOurs || (isRestored && !mayBeManagedElsewhere && !hasOriginal),
    isAllowed: isNamespaceAllowed(spec?.accounts?.namespaces, home, { namespace, labels }),
    isSuspended: locked && note.suspendedUid === owner.uid,
  };
}

function decide(standing: Standing, observation: SweepObservation): Decision {
  const { account, object, hasSuccessor, isInherited, isAllowed } = standing;
  const { owner, locked, retained, note } = account;
  const unchanged: Decision = { account, lock: null, revoke: [], note, report: null };
  // The reconciler of a MysqlUser enforces the rules itself, unless something stalls it.
  const isManaged = object !== undefined && !retained && stalledReason(object) === undefined;
  if (isManaged && !isAllowed) return unchanged;
  const foreign = isManaged ? [] : foreignSchemas(account, object, observation);
  const hasExcessAccess = (!isAllowed && !locked) || foreign.length > 0;
  const isUnreadable = observation.namespaces.get(namespaceOf(owner.name))?.users == null;
  if (isUnreadable || (isInherited && (hasExcessAccess || !isAllowed)))
    return { ...unchanged, report: hasExcessAccess ? 'unenforced' : null };

  // An account with grants of the first release gets no cluster in its note, and so keeps them.
  const oldGrants = retainedGrantsOf(object);
  const mayBeOld = observation.isOfFirstRelease && note.cluster === null && oldGrants === undefined;
  const isExempt = mayBeOld && foreign.length > 0;
  const isUndecided = isExempt || (oldGrants?.length ?? 0) > 0 || hasSuccessor;
  const cluster = isUndecided ? note.cluster : observation.cluster.metadata.uid;
  const keep = isKept(standing);
  const { lock, suspendedUid, report } = decideLock(standing, keep);
  return {
    account,
    lock,
    revoke: isExempt ? [] : foreign,
    note: { cluster, keep, suspendedUid },
    report: isExempt ? 'unenforced' : report,
  };
}

/** Whether the account is meant to stay open without a MysqlUser. */
function isKept({ account, object, hasSuccessor, isOrphaned }: Standing): boolean {
  if (object !== undefined) return userReclaimPolicy(object['spec']) === 'Retain';
  if (account.note.keep) return true;
  // A definer that could not be dropped is retained too, but locked.
  return account.retained ? !account.locked : !hasSuccessor && !isOrphaned;
}

function decideLock(
  { account, object, hasSuccessor, isAllowed, isSuspended }: Standing,
  keep: boolean,
): Pick<Decision, 'lock' | 'report'> & Pick<SweepNote, 'suspendedUid'> {
  const { owner, locked, retained } = account;
  const namespace = namespaceOf(owner.name);
  const lockBecause = (why: string): Decision['lock'] => (locked ? null : { locked: true, why });
  const isOpenOrSuspended = isSuspended || !locked;
  const hasObject = object !== undefined || hasSuccessor;
  if (!isAllowed) {
    return {
      lock: lockBecause(`spec.accounts does not allow namespace ${namespace}`),
      suspendedUid: isOpenOrSuspended ? owner.uid : null,
      report: isOpenOrSuspended && !hasObject ? 'locked' : null,
    };
  }
  if (!hasObject && !keep) {
    const lock = lockBecause('its MysqlUser does not exist');
    return { lock, suspendedUid: null, report: retained ? null : 'locked' };
  }
  const why = `spec.accounts allows namespace ${namespace} again`;
  return {
    lock: isSuspended ? { locked: false, why } : null,
    suspendedUid: null,
    report: !hasObject && !retained && isOpenOrSuspended ? 'unclaimed' : null,
  };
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
      .filter((it) => refersTo(it, cluster) && stalledReason(it) === undefined)
      .map(({ status }) => recordOf(status)['schema'])
      .filter((schema): schema is string => typeof schema === 'string' && !claimed.has(schema)),
    ...(retainedGrantsOf(object) ?? []).map(({ schema }) => schema),
  ].map((schema) => (isLowerCase ? schema.toLowerCase() : schema));
  return allowed.includes('*') ? [] : schemas.filter((schema) => !allowed.includes(schema));
}

/** Unlike a login, it always needs a MysqlUser: also on an inherited or a retained account. */
function hasUndeclaredBinlogAccess(
  account: MarkedAccount,
  { cluster, namespaces }: SweepObservation,
): boolean {
  if (account.binlog !== true) return false;
  const namespace = namespaceOf(account.owner.name);
  if (account.retained || namespace !== cluster.metadata.namespace) return true;
  const entitles = (it: KubeObject): boolean =>
    recordOf(it['spec'])['binlogAccess'] === true && refersTo(it, cluster) && declares(it, account);
  return namespaces.get(namespace)?.users?.some(entitles) === false;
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
