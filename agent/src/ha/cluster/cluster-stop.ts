/** Tells a requested stop of the whole cluster from a failure. It affects only what is reported. */
import { type ClusterState, lastOpened, quorumOf } from '../core/cluster-log.ts';
import type { HealthTable } from './health-table.ts';

/** A member that left longer before the primary was not stopped with it. */
const TOGETHER_MS = 600_000;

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
  const sinceMs = (health.of(primary)?.heardAtMs ?? 0) - TOGETHER_MS;
  const leaving = config.voters.filter((name) => {
    const report = health.of(name);
    return report?.health.leaving && report.heardAtMs > sinceMs;
  });
  if (!leaving.includes(primary) || leaving.length < quorumOf(config.voters.length))
    return undefined;
  return { epoch, atMs: unixMs - Math.round(health.outageMs(primary, epoch)) };
}
