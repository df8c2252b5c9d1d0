/**
 * Turns the observation of a cluster into actions and a status. Pure: the same observation gives
 * the same plan, and a cluster in its desired state gets no actions.
 */

import type { Plan } from './actions.ts';
import { combine } from './feature.ts';
import { planMigration } from './migration/plan.ts';
import type { Observation } from './observation.ts';
import { namesOf } from './persisted-state.ts';
import { planProxy } from './proxy/plan.ts';
import { planReadOnly } from './read-only/plan.ts';
import { planRestore } from './restore/bootstrap.ts';
import { ddlStatus } from './rollout/plan.ts';
import { planCredentials } from './secrets/credentials.ts';
import { siteGaps } from './sites/gaps.ts';
import { finalActions } from './stages/actions.ts';
import { planMembers } from './stages/members.ts';
import { planRequests } from './stages/operations.ts';
import { requeueAfter } from './stages/requeue.ts';
import { resolveSpec } from './stages/spec.ts';
import { computeClusterStatus } from './status/compute.ts';
import { outOfMemory } from './status/out-of-memory.ts';
import { terminatingConditions } from './storage/terminating.ts';
import { tlsStatus } from './tls/condition.ts';
import { planTls } from './tls/plan.ts';
import { updateStatus } from './upgrade/patch.ts';
import { upgradeStatus } from './upgrade/status.ts';
import { verifyStatus } from './verify/status.ts';

export function planMysqlCluster(observed: Observation): Plan {
  // The stages. Each uses the results of those before it.
  const spec = resolveSpec(observed);
  const { observation, cluster, inForce, persisted, copy } = spec;
  const names = namesOf(persisted);
  const tls = planTls(observation, inForce, names.members);
  const members = planMembers(spec, tls);
  const operations = planRequests(spec, members, tls);

  // The features. Their actions, events and conditions keep this order.
  const features = combine([
    planReadOnly(observation, cluster, inForce !== null),
    planMigration(observation, inForce, members.revisions),
    // Before the members, because pods need the TLS Secrets.
    copy.isHeld ? {} : tls,
    members,
    planCredentials(observation, inForce),
    verifyStatus(observation, names.members),
    ddlStatus(members.ddl),
    members.automatic,
    updateStatus(
      observation,
      spec.update,
      inForce ? members.automatic.fields?.maintenance : undefined,
    ),
    members.storage,
    upgradeStatus(observation, spec.upgrade, inForce !== null),
    operations,
    planRestore(observation, cluster, persisted, members.rollout?.kind === 'done'),
    tlsStatus(observation, inForce, tls),
    siteGaps(observation, cluster),
    outOfMemory(observation),
    planProxy(observation, inForce, tls, persisted?.defaultsVersion),
    copy,
    { conditions: terminatingConditions(observation, names.voters) },
  ]);

  const { quorumLoss, changesPrimary } = operations;
  const status = computeClusterStatus({ ...spec, ...members, quorumLoss, features });
  const requeueAfterMs = requeueAfter(observation, features, status);
  return { ...finalActions(spec, members, features, changesPrimary), status, requeueAfterMs };
}
