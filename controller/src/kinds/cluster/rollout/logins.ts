/** Adjusts a rollout when members refuse logins. Pure. */
import { loginRefusalOf } from '@radondb/api/agent-protocol';
import type { ClusterView } from '@radondb/api/status';
import type { PodFacts } from '../facts/pods.ts';

/** Why no further member may get the new settings; null if one may. */
export function whyLoginsHold(pods: readonly PodFacts[], view: ClusterView): string | null {
  for (const { name } of pods.filter((pod) => pod.restart === undefined)) {
    const report = view.members.get(name);
    const refusal = loginRefusalOf(report);
    if (refusal !== null) return `${name} ${refusal}`;
    if (report?.logins?.clients === 'unchecked') return `logins to ${name} are not checked yet`;
  }
  return null;
}

/**
 * A restarted replica cannot rejoin a primary that refuses replication logins, so that primary
 * cannot restart last. Returns it as soon as a replica shows that the new settings fix the logins.
 */
export function lockedOutPrimary(pods: readonly PodFacts[], view: ClusterView): PodFacts | null {
  const replicasOf = ({ name }: PodFacts) => view.members.get(name)?.logins?.replicas;
  const primary = pods.find(({ name }) => name === view.log?.primary);
  if (primary?.restart === undefined || replicasOf(primary) !== 'refused') return null;
  const cured = pods.filter((pod) => pod.restart === undefined && replicasOf(pod) === 'accepted');
  return cured.length > 0 ? primary : null;
}
