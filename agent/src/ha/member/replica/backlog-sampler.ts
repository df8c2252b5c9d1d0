/** Measures this member's relay log backlog, for flow control and for the choice of a candidate. */

import { countGtids, subtractGtids } from '@radondb/api';
import type { Backlog } from '@radondb/api/agent-protocol';
import { pause } from '@radondb/runtime';
import { backlogOf, withSample } from '../../core/backlog.ts';
import { RelayOutlook } from '../../mysqld/files/relay-outlook.ts';
import { mysqldLayout } from '../../mysqld/layout.ts';
import type { MysqlObservation } from '../../ports.ts';
import type { MemberContext, Needs } from '../context.ts';
import { servingEpoch } from '../roles.ts';

const BEHIND_INTERVAL_MS = 250;
/** Without a backlog, the observer's readings are used, unless none arrives in this time. */
const OBSERVER_LATE_MS = 600;
/** An older measurement is not reported. */
const VALID_MS = 5_000;

/**
 * Also runs between epochs and during a promotion, when the estimate matters most.
 * @param announce tells the raft leader at once that this member could open before the elected one
 */
export async function sampleBacklog(
  context: MemberContext,
  signal: AbortSignal,
  announce?: () => void,
): Promise<void> {
  const { log, replicaState, observed } = context;
  const outlook = new RelayOutlook(mysqldLayout(context.config.directory).data);
  let seen: MysqlObservation | null = null;
  while (!signal.aborted) {
    if (isMeasured(context)) {
      // LivenessProbe decides whether an unanswered query means a hang.
      await sample(context, outlook, seen).catch((error: unknown) =>
        log.debug({ error: String(error) }, 'cannot measure the backlog'),
      );
    } else replicaState.recordBacklog(null);
    const isBehind = (replicaState.backlog?.history.samples.at(-1)?.waiting ?? 0) > 0;
    if (context.cluster.state.phase === 'elected') announce?.();
    const before = observed.observation;
    if (isBehind) await pause(BEHIND_INTERVAL_MS, signal);
    else await observed.sampled.wait(OBSERVER_LATE_MS, signal);
    seen = isBehind || observed.observation === before ? null : observed.observation;
  }
}

/** The `backlog` field of the health report and of the member report. */
export function backlogField(context: MemberContext): { readonly backlog?: Backlog } {
  const { server, clock, replicaState } = context;
  if (!isMeasured(context) || replicaState.backlog?.generation !== server.generation) return {};
  const { history } = replicaState.backlog;
  const ageMs = clock.monotonicMs() - (history.samples.at(-1)?.atMs ?? 0);
  return ageMs > VALID_MS ? {} : { backlog: backlogOf(history) };
}

function isMeasured(
  context: Needs<'cluster' | 'config' | 'observed' | 'primaryState' | 'server' | 'supervisor'>,
): boolean {
  const { server, cluster, config, observed } = context;
  if (server.state !== 'up' || context.supervisor.isSuspended || observed.hung) return false;
  const isVoter = cluster.state.config.voters.includes(config.member);
  return isVoter && servingEpoch(context) === null;
}

async function sample(
  {
    server,
    clock,
    observed,
    replicaState,
  }: Needs<'clock' | 'observed' | 'replicaState' | 'server'>,
  outlook: RelayOutlook,
  seen: MysqlObservation | null,
): Promise<void> {
  const { generation } = server;
  const { executed, retrieved } = seen ?? (await server.sql.content({ waitsForSync: false }));
  const atMs = clock.monotonicMs();
  const waiting = countGtids(subtractGtids(retrieved, executed));
  const position = waiting === 0 ? null : await server.sql.applierPosition();
  if (position === null) outlook.forget();
  // mysqld may purge a relay log while it is read.
  const longMs = position === null ? [] : await outlook.look(position, executed).catch(() => []);
  const isInDdl = observed.observation?.ddl?.isReplay === true;
  const history = withSample(
    replicaState.backlog?.generation === generation ? replicaState.backlog.history : null,
    { atMs, applied: countGtids(executed), waiting, longMs, isInDdl },
  );
  replicaState.recordBacklog({ generation, history });
}
