/** Collects the input of core/member-step.ts, and the updates that member.json needs first. */

import { isDeepStrictEqual } from 'node:util';
import { lastOpened } from '../core/cluster-log.ts';
import type { MemberView } from '../core/member-step.ts';
import { amnesiaAfterRejoin, boundByLog, type MemberRecord } from '../disk/member-file.ts';
import type { MemberContext, Needs } from './context.ts';
import { liveEpoch } from './epoch-mark.ts';
import { ownMemberSince } from './replication/account.ts';
import { hasStaleSourceAddress, hasWrongReplicaSettings } from './replication/source.ts';
import { isElectedBehind } from './roles.ts';

export function memberView(context: MemberContext): MemberView {
  const { config, cluster, file, server, lease, supervisor, repair, primaryState, replicaState } =
    context;
  const { record } = file;
  const isNoWorseThanPrimary =
    repair.deferredInEpoch === cluster.state.epoch && repair.errant === null;
  return {
    self: config.member,
    state: cluster.state,
    caughtUp: cluster.caughtUp,
    promise: record.promise,
    server: server.state,
    hasData: supervisor.hasData,
    mayInitialise: mayInitialise(context),
    inService: record.inService,
    prepared: liveEpoch(primaryState.prepared, server),
    serving: liveEpoch(primaryState.serving, server),
    mayHaveClients: liveEpoch(primaryState.mayHaveClients, server),
    following: hasStaleSourceAddress(context) ? null : liveEpoch(replicaState.following, server),
    hasWrongReplicaSettings: hasWrongReplicaSettings(context),
    readable: liveEpoch(replicaState.readable, server) === cluster.state.epoch,
    amnesiaSinceEpoch: record.amnesiaSinceEpoch,
    refused: primaryState.refused?.epoch ?? null,
    leaseValid: lease.valid,
    reseed: repair.why ?? (record.outdated === true ? 'the cluster was restored' : null),
    unsound: isNoWorseThanPrimary ? null : (record.unsound ?? null),
    mayRewind: repair.mayRewind,
    isElectedBehind: isElectedBehind(context),
    phaseForMs: cluster.phaseForMs,
  };
}

/** A standby gets its data by a clone, and a site's role is known only after the bootstrap. */
function mayInitialise({ config, cluster, file }: Needs<'cluster' | 'config' | 'file'>): boolean {
  const { state } = cluster;
  if (!config.bootstrap || file.record.hadData || lastOpened(state) !== null) return false;
  if (state.clusterId === null) return config.sites === undefined && config.migrates !== true;
  return state.site?.role !== 'standby';
}

/** What has to be written to the member file before the next step. */
export function pendingRecordChanges(
  context: Needs<'cluster' | 'config' | 'credentials' | 'file'>,
): Partial<MemberRecord> {
  const { cluster, file } = context;
  if (!cluster.caughtUp) return {};
  const bound = boundByLog(file.record, lastOpened(cluster.state)?.epoch ?? 0);
  const record = { ...file.record, ...bound };
  const joined = amnesiaAfterRejoin(record, ownMemberSince(context), cluster.state.epoch);
  return { ...bound, ...joined, ...changedSite(context) };
}

function changedSite({ cluster, file }: Needs<'cluster' | 'file'>): Partial<MemberRecord> {
  if (cluster.state.site === undefined)
    return cluster.state.clusterId !== null && file.record.site?.migrates
      ? { site: undefined }
      : {};
  const { self, peer, role, term, dataTerm, sinceMs, migrates } = cluster.state.site;
  const site = { self, peer, role, term, dataTerm, sinceMs, ...(migrates && { migrates }) };
  return isDeepStrictEqual(site, file.record.site) ? {} : { site };
}
