/** The controller's work while it leads: reconcilers over shared caches. */
import type { Logger } from 'pino';
import { createMemberClient } from './agent-client/member-client.ts';
import { createMysqlDatabaseReconcile } from './kinds/accounts/database/reconcile.ts';
import { ACCOUNT_EVENT_REASONS } from './kinds/accounts/reasons.ts';
import {
  databasesOf,
  mysqlDatabaseSources,
  mysqlUserSources,
  usersOf,
} from './kinds/accounts/sources.ts';
import { createMysqlUserReconcile } from './kinds/accounts/user/reconcile.ts';
import { EVENT_REASONS } from './kinds/cluster/actions.ts';
import { createMysqlClusterReconcile } from './kinds/cluster/reconcile.ts';
import type { OperatorSettings } from './kinds/cluster/resources/model-of.ts';
import { createEventRecorder } from './runtime/events/event-recorder.ts';
import type { RuntimeMetrics } from './runtime/metrics.ts';
import type { KubeClient } from './runtime/ports.ts';
import { runController } from './runtime/run-controller.ts';
import type { Sources } from './sources.ts';

/**
 * Reconciles of different clusters at the same time: each waits for its members most of its time. Half of them are kept for what happens:
 * members that do not answer (a zone is away) hold up a look for seconds.
 */
const WORKERS = 24;

export interface ControllersOptions {
  /** Fenced by the term: whoever is no longer leader writes nothing. */
  readonly client: KubeClient;
  readonly sources: Sources;
  readonly operator: OperatorSettings;
  /** Name of this process, in events. */
  readonly instance: string;
  readonly logger: Logger;
  readonly metrics: RuntimeMetrics;
  /** Graceful end. */
  readonly stop: AbortSignal;
  /** End at once: the lease is lost. */
  readonly fence: AbortSignal;
}

/** Resolves when it was stopped or fenced and nothing is under way any more. */
export async function runControllers(options: ControllersOptions): Promise<void> {
  const { client, sources, operator, logger, metrics, stop, fence } = options;
  const members = createMemberClient();
  const events = createEventRecorder({
    ...{
      client,
      logger,
      reasons: [...Object.values(EVENT_REASONS), ...Object.values(ACCOUNT_EVENT_REASONS)],
    },
    reportingController: 'radondb.com/controller',
    reportingInstance: options.instance,
    onDropped: (why) => metrics.onEventDropped(why),
  });
  const over = new AbortController();
  const telling = events.run(AbortSignal.any([over.signal, fence]));
  const shared = { client, members, events, read: sources.read, now: () => Date.now() };
  const { clusters, users, databases, namespaces, secrets } = sources.declared;
  const common = { workers: WORKERS, stop, fence, logger, observer: metrics.controllers };
  const controllers = {
    mysqlcluster: runController({
      ...{ ...common, name: 'mysqlcluster', sources: sources.keys },
      reconcile: createMysqlClusterReconcile({
        ...{ ...shared, operator },
        clusters: () => clusters.store.size,
      }),
    }),
    mysqluser: runController({
      ...{ ...common, name: 'mysqluser' },
      sources: mysqlUserSources({ objects: users, clusters, namespaces, secrets }),
      reconcile: createMysqlUserReconcile({ ...shared, usersOf: usersOf(users.store) }),
    }),
    mysqldatabase: runController({
      ...{ ...common, name: 'mysqldatabase' },
      sources: mysqlDatabaseSources({ objects: databases, clusters, namespaces }),
      reconcile: createMysqlDatabaseReconcile({
        ...{ ...shared, databasesOf: databasesOf(databases.store) },
      }),
    }),
  };
  for (const [name, controller] of Object.entries(controllers))
    metrics.watchController(name, controller);
  await Promise.all(Object.values(controllers).map(({ done }) => done));
  over.abort(new Error('the controller has stopped'));
  await telling;
  members.close();
}
