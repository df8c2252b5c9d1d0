/** On a standby, a MysqlUser changes nothing. Its password is compared with the replicated one. */

import type { MemberClient } from '@radondb/agent-client';
import type { MysqlCluster } from '@radondb/api';
import type { PasswordCheckAnswer } from '@radondb/api/agent-protocol';
import { targetOf } from '@radondb/kube/clusters';
import type { ReadObject } from '../../cluster/observe.ts';
import { objectsOf, REQUEST_MS } from '../call-primary.ts';
import { ownerOf } from '../plan.ts';
import { ACCOUNT_REASONS as R } from '../reasons.ts';
import type { Verdict } from '../verdict.ts';
import type { UserObservation } from './observe.ts';

/** No event tells this site that the other one has changed a password. */
export const COMPARE_EVERY_MS = 60_000;

export interface StandbyPasswordDeps {
  readonly read: ReadObject;
  readonly members: Pick<MemberClient, 'checkPassword'>;
}

/** Asks the primary, or the lead of a standby. Null if it does not answer. */
export async function checkPassword(
  { read, members }: StandbyPasswordDeps,
  { object, user, cluster }: UserObservation,
  password: string,
  signal: AbortSignal,
): Promise<PasswordCheckAnswer | null> {
  if (user === null || cluster?.object == null) return null;
  const { status } = cluster.object as Partial<MysqlCluster>;
  const seen = { cluster: cluster.object, objects: objectsOf(read, cluster.object) };
  const target = targetOf(seen, status?.sites?.lead ?? status?.primary ?? '');
  if (target === null) return null;
  const request = { owner: ownerOf(object), user: user.spec.user, password };
  const answer = await members
    .checkPassword(target, request, { signal, timeoutMs: REQUEST_MS })
    .catch(() => null);
  signal.throwIfAborted();
  return answer;
}

/** Null if the passwords cannot be compared now. */
export async function comparePassword(
  deps: StandbyPasswordDeps,
  observation: UserObservation,
  signal: AbortSignal,
): Promise<Verdict | 'equal' | null> {
  const { user, cluster, password } = observation;
  if (user === null || cluster === null || password.kind !== 'found') return null;
  const answer = await checkPassword(deps, observation, password.password, signal);
  if (answer === null) return null;
  if (!answer.differs) return 'equal';
  const { passwordSecretRef, connectionSecretName } = user.spec;
  return {
    state: 'stalled',
    reason: R.passwordDiffers,
    message: `The password in Secret ${passwordSecretRef?.name ?? connectionSecretName} differs from the one at the active site, ${cluster.activeSite}. This standby rejects it, and a promotion would change the account's password. Copy the password from ${cluster.activeSite}.`,
  };
}
