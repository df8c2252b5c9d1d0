/** Runs the reconcilers over shared caches while this controller is the leader. */

import { createMemberClient } from '@radondb/agent-client';
import {
  BackgroundRecorder,
  type KubeClient,
  type RuntimeMetrics,
  runController,
} from '@radondb/kube';
import { anySignal } from '@radondb/runtime';
import type { Logger } from 'pino';
import type { OperatorSettings } from './kinds/cluster/resources/model-of.ts';
import { KINDS } from './kinds/table.ts';
import type { Sources } from './sources.ts';

/**
 * Concurrent reconciles of each kind. A reconcile mostly waits for members, and for seconds if they
 * are unreachable, as in a zone outage. Half of the workers are therefore reserved for events.
 */
const WORKERS = 24;

export interface ControllersOptions {
  /** Refuses writes once this controller has lost its lease. */
  readonly client: KubeClient;
  readonly sources: Sources;
  /** Absent if the API server shares the controller's clock. */
  readonly apiServerAheadMs?: () => number;
  readonly operator: OperatorSettings;
  /** Name of this process, in events. */
  readonly instance: string;
  readonly logger: Logger;
  readonly metrics: RuntimeMetrics;
  /** Requests a graceful shutdown. */
  readonly stop: AbortSignal;
  /** Aborts all work at once, because the lease is lost. */
  readonly fence: AbortSignal;
}

/** Resolves after `stop` or `fence` has aborted and all reconciles have ended. */
export async function runControllers(options: ControllersOptions): Promise<void> {
  const { client, sources, operator, logger, metrics, stop, fence } = options;
  const members = createMemberClient();
  const events = new BackgroundRecorder({
    client,
    logger,
    reasons: [...new Set(KINDS.flatMap(({ eventReasons }) => eventReasons))],
    reportingController: 'radondb.com/controller',
    reportingInstance: options.instance,
    onDropped: (why) => metrics.onEventDropped(why),
  });
  const finished = new AbortController();
  const recording = events.run(anySignal(finished.signal, fence));
  const context = {
    client,
    members,
    events,
    logger,
    operator,
    read: sources.read,
    now: () => Date.now(),
    ...(options.apiServerAheadMs && { apiServerAheadMs: options.apiServerAheadMs }),
  };
  const common = { workers: WORKERS, stop, fence, logger, observer: metrics.controllers };
  const running = KINDS.map(async (kind) => {
    const name = kind.resource.kind.toLowerCase();
    const reconcile = kind.reconciler(context, sources);
    const controller = runController({
      ...common,
      name,
      sources: kind.triggers(sources),
      reconcile,
    });
    metrics.watchController(name, controller);
    await controller.done;
  });
  await Promise.all(running);
  finished.abort(new Error('the controller has stopped'));
  await recording;
  members.close();
}
