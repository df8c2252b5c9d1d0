/** The reconciler of MysqlDatabases. */

import type { Reconcile } from '@radondb/kube';
import { MYSQL_DATABASES } from '@radondb/kube/resources';
import { type DeclaredDeps, reconcileDeclared } from '../reconcile-declared.ts';
import { type ObserveDatabaseDeps, observeDatabase } from './observe.ts';
import { planDatabase } from './plan.ts';

export interface MysqlDatabaseDeps extends DeclaredDeps, Pick<ObserveDatabaseDeps, 'databasesOf'> {}

export function createMysqlDatabaseReconcile(deps: MysqlDatabaseDeps): Reconcile {
  return reconcileDeclared(
    {
      resource: MYSQL_DATABASES,
      plan: async (object, signal) => {
        const observation = await observeDatabase(deps, object, signal);
        const schema = observation.database?.spec.name ?? '';
        return {
          plan: planDatabase(observation),
          inForce: `Schema ${schema} exists.`,
          status: { schema },
        };
      },
    },
    deps,
  );
}
