/** Tells a requested stop of the whole cluster from a failure. It affects only what is reported. */
import { type ClusterState, lastOpened, quorumOf } from '../core/cluster-log.ts';
import type { HealthTable } from './health-table.ts';

export interface ClusterStop {
  readonly epoch: number;
  /** When writes stopped, in Unix milliseconds. */
  readonly atMs: number;
}

/** Undefined unless the primary and a majority of the voters are shutting down on request. */
export function clusterStopOf(
  state: ClusterState,
  health: HealthTable,
  unixMs: number,
): ClusterStop | undefined {
  const { epoch, config } = state;
  const primary = lastOpened(state)?.primary ?? '';
  const leaving = config.voters.filter((name) => health.of(name)?.health.leaving);
  if (!leaving.includes(primary) || leaving.length < quorumOf(config.voters.length))
    return undefined;
  return { epoch, atMs: unixMs - Math.round(health.outageMs(primary, epoch)) };
}
