/** What the conditions say about members that refuse logins. */
import { loginRefusalOf } from '../agent-protocol/logins.ts';
import { CONDITION_REASONS } from '../conditions.ts';
import type { ClusterView, ConditionDraft } from './view.ts';

export function refusesLogins(view: ClusterView, name: string): boolean {
  return loginRefusalOf(view.members.get(name)) !== null;
}

/** The reason and the message of a condition; null if none of the named members refuses logins. */
export function loginsRefused(
  view: ClusterView,
  names: readonly string[],
): Pick<ConditionDraft, 'reason' | 'message'> | null {
  const refusals = names
    .filter((name) => refusesLogins(view, name))
    .map((name) => `${name} ${loginRefusalOf(view.members.get(name))}`);
  if (refusals.length === 0) return null;
  const message = `${refusals.join('; ')}. Correct spec.mysql.config or the certificate.`;
  return { reason: CONDITION_REASONS.loginsRefused, message };
}
