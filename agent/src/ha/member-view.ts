import type { GtidSet, MemberHealth } from '@radondb/api';
import type { Role } from '@radondb/runtime';
import type { ClusterState } from './core/cluster-log.ts';
import type { MysqlObservation } from './ports.ts';
import type { PeerSiteStatus } from './site-ports.ts';

/** A read-only view of the member. Every call returns the current value. */
export interface MemberView {
  /** Null while mysqld is neither an open primary nor a replica, and while the agent stops. */
  role(): Role | null;
  cluster(): ClusterState;
  /** The last health report of a member, this one included; null if none has arrived. */
  health(member: string): { readonly health: MemberHealth; readonly ageMs: number } | null;
  /** The agent's latest periodic reading of its mysqld. */
  observation(): MysqlObservation | null;
  /** The lag beyond an intended delay, on a standby also behind the active site. Null if unknown. */
  lagMs(): number | null;
  /** Null while mysqld does not run. */
  mysqldPid(): number | null;
  /** When mysqld last ended without a complete shutdown, as a Unix time. */
  crashedAtMs(): number | null;
  /** The last status of the other site; null if there is none, or it has not answered yet. */
  peerSite(): PeerSiteStatus | null;
  /** Reads the transactions that no failover can undo; null unless this is the open primary. */
  watermark(): Promise<GtidSet | null>;
}
