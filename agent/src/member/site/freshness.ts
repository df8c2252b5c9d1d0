/** Whether a member of a standby is close enough to the active site to serve reads. */
import { type GtidSet, parseGtidSet } from '@radondb/api';
import type { MemberContext } from '../context.ts';

/** The sites compare their GTID sets twice a second. A lower limit would only measure that. */
const LEAST_LIMIT_MS = 3_000;

/** After each look at mysqld. */
export function noteSiteLag({ cluster, memory, clock }: MemberContext, executed: GtidSet): void {
  const { heard, lag } = memory.site;
  if (heard === null) return;
  const { status, monotonicMs: atMs } = heard;
  if (status.role === 'active' && status.executed !== null)
    lag.measure({ executed: parseGtidSet(status.executed), atMs }, executed, clock.monotonicMs());
  // The former active site keeps serving reads through a planned switch.
  if (status.role === 'standby' && cluster.state.site?.role === 'active')
    memory.site.activeAtMs = atMs;
}

/** Without news from the active site, the data counts as old: that site may still be writing. */
export function isStaleStandby({ config, cluster, memory, clock }: MemberContext): boolean {
  const { site } = cluster.state;
  if (site?.role !== 'standby' || config.sites?.refusesStaleReads !== true) return false;
  if (site.diverged !== null) return true;
  const { lag, activeAtMs } = memory.site;
  const currentAtMs = Math.max(lag.currentAtMs ?? -Infinity, activeAtMs ?? -Infinity);
  return clock.monotonicMs() - currentAtMs > Math.max(config.maxLagMs ?? Infinity, LEAST_LIMIT_MS);
}
