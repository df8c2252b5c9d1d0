/** The ports and the state that the parts of a member share. See README.md in this folder. */
import type { Disconnections } from '@radondb/proxy';
import type { Clock, Logger } from '@radondb/runtime';
import type { AgentConfig, AgentCredentials } from '../../config/agent-config.ts';
import type { AddressBook } from '../cluster/address-book.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { HealthTable } from '../cluster/health-table.ts';
import type { Lease } from '../cluster/lease.ts';
import type { MemberFile } from '../disk/member-file.ts';
import type { LoginCheck } from '../logins/login-check.ts';
import type { InstalledSeries } from '../mysqld/installed-series.ts';
import type { MysqldServer, Peers } from '../ports.ts';
import type { Findings } from './findings.ts';
import type { ObservedState } from './health/state.ts';
import type { LongWork } from './long-work.ts';
import type { OtherSite } from './other-site.ts';
import type { PrimaryState } from './primary/state.ts';
import type { RepairRequests } from './repair/requests.ts';
import type { ReplicaState } from './replica/state.ts';
import type { FlushBeforeStop } from './supervisor/flush.ts';
import type { MysqldSupervisor } from './supervisor/supervisor.ts';
import type { SwitchoverState } from './switchover/state.ts';

/**
 * The state is read-only here, so only the methods of the class that owns a field can change it.
 * It is lost when the agent exits. Whatever must survive is in `file`.
 */
export interface MemberContext {
  readonly config: AgentConfig;
  readonly credentials: AgentCredentials;
  readonly server: MysqldServer;
  readonly file: MemberFile;
  readonly cluster: Cluster;
  readonly lease: Lease;
  readonly peers: Peers;
  readonly clock: Clock;
  readonly log: Logger;
  readonly disconnections: Disconnections;
  /** The last health report of each member. */
  readonly health?: Pick<HealthTable, 'current' | 'of'>;
  /** The IP addresses of members that are configured by DNS name. */
  readonly book?: Pick<AddressBook, 'of'>;
  readonly series?: InstalledSeries;
  readonly logins?: Pick<LoginCheck, 'report' | 'check' | 'asReplica'>;

  readonly supervisor: Readonly<MysqldSupervisor>;
  readonly flush: FlushBeforeStop;
  readonly repair: Readonly<RepairRequests>;
  readonly primaryState: Readonly<PrimaryState>;
  readonly replicaState: Readonly<ReplicaState>;
  readonly switchoverState: Readonly<SwitchoverState>;
  readonly observed: Readonly<ObservedState>;
  readonly findings: Findings;
  readonly work: LongWork;
  readonly otherSite: OtherSite;
}

/** The part of the context that a function uses, including the functions that it calls. */
export type Needs<Key extends keyof MemberContext> = Pick<MemberContext, Key>;
