/** Creates the owner of each piece of a member's state. */

import type { ControlledMysqld } from '../ports.ts';
import type { MemberContext } from './context.ts';
import { Findings } from './findings.ts';
import { ObservedState } from './health/state.ts';
import { LongWork } from './long-work.ts';
import { PrimaryState } from './primary/state.ts';
import { RepairRequests } from './repair/requests.ts';
import { ReplicaState } from './replica/state.ts';
import { type SiteContext, SiteState } from './site/state.ts';
import { FlushBeforeStop } from './supervisor/flush.ts';
import { MysqldSupervisor } from './supervisor/supervisor.ts';
import { SwitchoverState } from './switchover/state.ts';

type State =
  | 'supervisor'
  | 'flush'
  | 'repair'
  | 'primaryState'
  | 'replicaState'
  | 'switchoverState'
  | 'observed'
  | 'findings'
  | 'work'
  | 'otherSite';

export function createContext(
  ports: Omit<MemberContext, State> & { readonly server: ControlledMysqld },
): SiteContext {
  const findings = new Findings(ports.log);
  const observed = new ObservedState(ports.disconnections);
  const work = new LongWork(ports);
  return {
    ...ports,
    findings,
    work,
    observed,
    supervisor: new MysqldSupervisor({ ...ports, findings, observed, work }),
    flush: new FlushBeforeStop({ ...ports, observed, work }),
    repair: new RepairRequests(ports.log),
    primaryState: new PrimaryState(),
    replicaState: new ReplicaState(),
    switchoverState: new SwitchoverState(),
    otherSite: new SiteState(ports),
  };
}
