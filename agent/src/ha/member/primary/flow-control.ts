/** Runs flow control on the primary. The decisions are in core/flow-control.ts. */

import { containsGtids, EMPTY_GTIDS, type GtidSet, parseGtidSet, unionGtids } from '@radondb/api';
import type { Backlog } from '@radondb/api/agent-protocol';
import { tickOrThrow } from '@radondb/runtime';
import { NOT_THROTTLING, nextFlowState } from '../../core/flow-control.ts';
import type { MemberContext, Needs } from '../context.ts';
import { servingEpoch } from '../roles.ts';

const INTERVAL_MS = 250;
/** A voter whose last report is older than this is not a candidate. */
const REPORT_VALID_MS = 3_000;
/** A candidate must have received what the primary had committed this many steps ago. */
const RECEIVE_STEPS = 20;

export async function controlFlow(context: MemberContext, signal: AbortSignal): Promise<void> {
  const { config, clock, log, primaryState, observed } = context;
  let committed: readonly GtidSet[] = [];
  let steppedAtMs = clock.monotonicMs();
  try {
    while (!signal.aborted) {
      const nowMs = clock.monotonicMs();
      const wasActive = primaryState.flow.isActive;
      const targetMs = mayThrottle(context) ? config.flowControl?.maxCatchUpMs : undefined;
      const executed = observed.observation?.executed ?? EMPTY_GTIDS;
      committed = targetMs === undefined ? [] : [...committed, executed].slice(-RECEIVE_STEPS);
      primaryState.recordFlow(
        targetMs === undefined
          ? NOT_THROTTLING
          : nextFlowState(primaryState.flow, {
              candidates: candidatesOf(context, committed[0] ?? EMPTY_GTIDS),
              targetMs,
              elapsedMs: nowMs - steppedAtMs,
            }),
      );
      steppedAtMs = nowMs;
      if (primaryState.flow.isActive !== wasActive)
        log.info({}, `flow control ${wasActive ? 'stopped' : 'started'} delaying commits`);
      await applyDelay(context);
      await tickOrThrow(INTERVAL_MS, signal);
    }
  } finally {
    await stopThrottling(context);
  }
}

/** Restores the configured delay now. A failure only costs time, and the next step tries again. */
export async function stopThrottling(
  context: Needs<'log' | 'observed' | 'primaryState' | 'server' | 'supervisor'>,
): Promise<void> {
  context.primaryState.recordFlow(NOT_THROTTLING);
  await applyDelay(context);
}

async function applyDelay(
  context: Needs<'log' | 'observed' | 'primaryState' | 'server' | 'supervisor'>,
): Promise<void> {
  const { server, log, primaryState, observed } = context;
  if (context.supervisor.isSuspended) return;
  await primaryState.commitDelay
    .set(server, primaryState.flow.delayMs, observed.observation?.groupCommit)
    .catch((error: unknown) => log.warn({ error: String(error) }, 'cannot set the commit delay'));
}

function mayThrottle(context: Needs<'primaryState' | 'server' | 'switchoverState'>): boolean {
  return servingEpoch(context) !== null && context.switchoverState.announced === null;
}

/**
 * Excludes replicas that receive nothing: they have no backlog, and would appear to be the best.
 */
function candidatesOf(
  context: Needs<'clock' | 'cluster' | 'config' | 'health'>,
  committed: GtidSet,
): readonly (Backlog | null)[] {
  const { cluster, config, clock } = context;
  const {
    epoch,
    config: { voters },
  } = cluster.state;
  return voters.flatMap((name) => {
    const last = name === config.member ? null : (context.health?.of(name) ?? null);
    if (last === null || clock.monotonicMs() - last.heardAtMs > REPORT_VALID_MS) return [];
    const { health } = last;
    if (health.epoch !== epoch || health.mysqld !== 'up' || !health.candidate) return [];
    const received = unionGtids(parseGtidSet(health.executed), parseGtidSet(health.retrieved));
    return containsGtids(received, committed) ? [health.backlog ?? null] : [];
  });
}
