/** The tasks that publish the state of the cluster in the labels and conditions of its pods. */

import { drainTimeMs } from '@radondb/api/agent-protocol';
import type { RouteTable } from '@radondb/proxy';
import type { Task } from '@radondb/runtime';
import type { PodIdentity } from '../config/pod-settings.ts';
import type { HealthTable } from './cluster/health-table.ts';
import type { PeerWatch } from './cluster/peer-watch.ts';
import { allReplicasLag } from './cluster/read-fallback.ts';
import { keepBacklogAnnotated } from './kube/pod-backlog.ts';
import { keepPodRoles } from './kube/pod-roles.ts';
import { keepSilentPodsOut } from './kube/silent-pods.ts';
import { WriteService } from './kube/write-service.ts';
import type { MemberContext } from './member/context.ts';
import { liveEpoch } from './member/epoch-mark.ts';
import { backlogField } from './member/replica/backlog-sampler.ts';
import { recentDdl } from './member/running-ddl.ts';

interface PodParts {
  readonly identity: PodIdentity | null | undefined;
  readonly routes: RouteTable;
  readonly health: HealthTable;
  readonly peerWatch: PeerWatch;
}

export function podTasks(
  context: MemberContext,
  { identity, routes, health, peerWatch }: PodParts,
): Readonly<Record<string, Task['run']>> {
  if (!identity) return {};
  const { config, cluster, clock, file, log, lease, primaryState } = context;
  const routing = { cluster, routes, member: config.member, identity, log };
  // Without a lease, it may be this member that is cut off.
  const isServing = (): boolean =>
    liveEpoch(primaryState.serving, context.server) === cluster.state.epoch && lease.valid;
  const silent = (): readonly string[] => {
    const names = isServing() ? peerWatch.silent().map(({ name }) => name) : [];
    return names.filter((name) => cluster.state.config.voters.includes(name));
  };
  const deposed = (): string | null => (isServing() ? peerWatch.deposed() : null);
  const service = !identity.isLocal && {
    writeService: new WriteService(file, clock),
    isInWriteService: (name: string): boolean =>
      (name === config.member ? file.record : health.of(name)?.health)?.inWriteService === true,
  };
  const hasDdl = (): boolean => recentDdl(context) !== null;
  const readsFromPrimary = (): boolean =>
    config.readFallback === 'primary' && allReplicasLag(routes.current());
  const drainMs = (): number => {
    const { backlog } = backlogField(context);
    return backlog === undefined ? 0 : drainTimeMs(backlog);
  };
  return {
    'pod-backlog': (signal) => keepBacklogAnnotated({ ...routing, drainMs, hasDdl, signal }),
    'pod-roles': (signal) =>
      keepPodRoles({
        ...routing,
        ...service,
        holdsLease: () => lease.valid,
        deposed,
        readsFromPrimary,
        signal,
      }),
    'silent-pods': (signal) => keepSilentPodsOut({ silent, identity, log, signal }),
  };
}
