/** Keeps the accounts of MysqlUsers. */

import type { Reconcile } from '@radondb/kube';
import { MYSQL_USERS } from '@radondb/kube/resources';
import { RETRY_MS } from '../outcome.ts';
import { ACCOUNT_REASONS as R } from '../reasons.ts';
import { type DeclaredDeps, reconcileDeclared } from '../reconcile-declared.ts';
import {
  type HostRestrictionDeps,
  RECHECK_AGENTS_MS,
  unenforcedHosts,
} from './host-restriction.ts';
import { type ObserveUserDeps, observeUser } from './observe.ts';
import { accountsOf, planUser } from './plan.ts';
import { publishConnection } from './publish-connection.ts';
import { COMPARE_EVERY_MS, comparePassword, type StandbyPasswordDeps } from './standby-password.ts';
import { retainedCondition, retainedStatus, tenantGrants } from './tenancy.ts';

export type MysqlUserDeps = DeclaredDeps &
  StandbyPasswordDeps &
  HostRestrictionDeps &
  Pick<ObserveUserDeps, 'usersOf' | 'databasesIn' | 'operator'>;

export function createMysqlUserReconcile(deps: MysqlUserDeps): Reconcile {
  return reconcileDeclared(
    {
      resource: MYSQL_USERS,
      plan: async (object, _deps, signal) => {
        const observation = await observeUser(deps, object, signal);
        const accounts = observation.user === null ? [] : accountsOf(observation.user);
        const { password } = observation;
        const tenant = tenantGrants(observation);
        const plan = planUser(observation, tenant);
        const isStandby = plan.do === 'say' && plan.verdict.reason === R.clusterIsStandby;
        const compared = isStandby ? await comparePassword(deps, observation, signal) : null;
        const isReplicated = compared === 'equal';
        const unenforced = await unenforcedHosts(deps, observation, signal);
        return {
          ...(unenforced.length > 0 && { requeueAfterMs: RECHECK_AGENTS_MS }),
          plan: compared === null || isReplicated ? plan : { do: 'say', verdict: compared },
          publish: (isApplied) =>
            publishConnection(deps, observation, isApplied || isReplicated, signal),
          ...(isStandby && { requeueAfterMs: COMPARE_EVERY_MS }),
          // No event tells that a local cluster has got its ports.
          ...(plan.do === 'say' &&
            plan.verdict.reason === R.primaryNotReachable && {
              requeueAfterMs: RETRY_MS.unreachable,
            }),
          always: retainedStatus(observation, tenant),
          warnings: [...(tenant ? retainedCondition(tenant) : []), ...unenforced],
          inForce: `${accounts.join(', ')} can log in.`,
          status: {
            accounts,
            // Without it, the next generated password would be the first one again.
            passwordVersion:
              password.kind === 'found'
                ? password.version
                : observation.user?.status?.passwordVersion,
          },
        };
      },
    },
    deps,
  );
}
