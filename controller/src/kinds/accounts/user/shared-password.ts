/**
 * Keeps a generated password the same at two sites. The active site stores it, encrypted, in the
 * account. A standby takes it from there, and so does a promoted site before it changes the
 * account.
 */
import { FORMER_KEYS_FILE, LINK_FILES, type MysqlCluster } from '@radondb/api';
import { isNotFound, type KubeReader, keyOf, unless } from '@radondb/kube';
import { SECRETS } from '@radondb/kube/resources';
import { Seal } from '@radondb/runtime';
import { ACCOUNT_REASONS as R } from '../reasons.ts';
import type { Verdict } from '../verdict.ts';
import { secretText } from './connection-secret.ts';
import type { UserObservation } from './observe.ts';
import { checkPassword, type StandbyPasswordDeps } from './standby-password.ts';

export interface Sharing {
  /** Absent while the link Secret is missing. */
  readonly seal?: Seal | undefined;
  /** The account's password, which the connection Secret must get first. */
  readonly inherited?: string;
  /** Why nothing may be changed now. */
  readonly obstacle?: Verdict;
}

const UNANSWERED: Verdict = {
  state: 'waiting',
  reason: R.primaryNotReachable,
  message: 'Waiting for the primary, which knows whether the other site has changed the password.',
  keepsReady: true,
};

/** Null: the password is not generated, or the cluster is not one of two sites. */
export async function observeSharing(
  deps: StandbyPasswordDeps & { readonly client: KubeReader },
  observation: UserObservation,
  signal: AbortSignal,
): Promise<Sharing | null> {
  const { object, user, cluster, connection } = observation;
  const { spec, status } = (cluster?.object ?? {}) as Partial<MysqlCluster>;
  if (user?.spec.passwordSecretRef !== undefined || connection?.obstacle !== null) return null;
  if (cluster === null || spec?.sites === undefined || status?.sites === undefined) return null;
  const name = { namespace: cluster.name.namespace, name: spec.sites.secretName };
  const link = await deps.client.get(SECRETS, name, { signal }).catch(unless(isNotFound));
  const key = secretText(link, LINK_FILES.sharedKey);
  const seal = key ? new Seal(key, 'account password', keyOf(object.metadata)) : undefined;
  const check = (password: string) => checkPassword(deps, observation, password, signal);
  const isStandby = cluster.activeSite !== undefined;
  const unanswered = isStandby ? {} : { obstacle: UNANSWERED };
  const answer = await check(secretText(connection.secret, 'password') ?? '');
  if (answer === null) return unanswered;
  if (!answer.differs || !(isStandby || answer.isInherited === true)) return { seal };
  const keys = [key ?? '', ...(secretText(link, FORMER_KEYS_FILE) ?? '').split('\n')];
  const open = (it: string) =>
    new Seal(it, 'account password', keyOf(object.metadata)).open(answer.sealedPassword ?? '') ??
    [];
  const [inherited = null] = keys.filter(Boolean).flatMap(open);
  // The account can have got another password since the encrypted one was stored.
  const confirmed = inherited === null ? answer : await check(inherited);
  if (confirmed === null) return unanswered;
  if (inherited !== null && !confirmed.differs) return { seal, inherited };
  return isStandby ? { obstacle: notShared(cluster.activeSite) } : { seal };
}

function notShared(activeSite: string | undefined): Verdict {
  return {
    state: 'stalled',
    reason: R.passwordDiffers,
    message: `The active site, ${activeSite}, has not shared the account's password, so a promotion would change it. If the MysqlUser there has spec.passwordSecretRef, set the same password here. Otherwise, check the condition SiteLinked.`,
  };
}
