/** Keeps the accounts of MysqlUsers. */

import type { Reconcile } from '@radondb/kube';
import { MYSQL_USERS } from '@radondb/kube/resources';
import { ACCOUNT_REASONS as R } from '../reasons.ts';
import { type DeclaredDeps, reconcileDeclared } from '../reconcile-declared.ts';
import { type ObserveUserDeps, observeUser } from './observe.ts';
import { accountsOf, planUser } from './plan.ts';
import {
  COMPARE_EVERY_MS,
  differingPassword,
  type StandbyPasswordDeps,
} from './standby-password.ts';
import { retainedCondition, tenantGrants } from './tenancy.ts';

export type MysqlUserDeps = DeclaredDeps &
  StandbyPasswordDeps &
  Pick<ObserveUserDeps, 'usersOf' | 'databasesIn'>;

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
        const verdict = isStandby ? await differingPassword(deps, observation, signal) : null;
        return {
          plan: verdict === null ? plan : { do: 'say', verdict },
          ...(isStandby && { requeueAfterMs: COMPARE_EVERY_MS }),
          ...(tenant && {
            always: { retainedGrants: tenant.retained },
            warnings: retainedCondition(tenant),
          }),
          inForce: `${accounts.join(', ')} can log in.`,
          status: {
            accounts,
            ...(password.kind === 'found' ? { passwordVersion: password.version } : {}),
          },
        };
      },
    },
    deps,
  );
}
