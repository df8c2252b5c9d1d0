/**
 * Controls which replicas can connect to the primary. Each member has its own account, so that an
 * unreachable one can be locked out (docs/design/failover.md, "Membership"). Its password changes
 * whenever it rejoins raft, so a pod that keeps running after it and its volume were replaced
 * cannot connect, even if its agent is frozen (X14).
 */

import type { Needs } from '../context.ts';
import { isLead } from '../roles.ts';
import { replicaAccount } from './account.ts';

/**
 * Locks out every member that is not both in `names` and in raft. Names that are not configured are
 * ignored: they remain when a smaller cluster is created on the volumes of a larger one.
 */
export async function admitMembers(
  context: Needs<
    'cluster' | 'config' | 'credentials' | 'file' | 'primaryState' | 'replicaState' | 'server'
  >,
  names: Iterable<string>,
): Promise<void> {
  const { config, cluster, server, primaryState, replicaState } = context;
  const wanted = new Set(names);
  const admitted = config.peers
    .filter(({ name }) => wanted.has(name))
    .map(({ name, raftId }) => ({ name, raftId, since: cluster.memberSince(raftId) }));
  const accounts = admitted.flatMap(({ raftId, since }) =>
    since === null ? [] : [replicaAccount(context, raftId, since)],
  );
  const isReadOnly = isLead(context);
  try {
    await server.sql.admitReplicas(accounts, { isReadOnly });
  } catch (error) {
    // super_read_only may have stayed off, and following sets it again.
    if (isReadOnly) replicaState.invalidateChannel();
    throw error;
  }
  primaryState.recordAdmitted(new Map(admitted.map(({ name, since }) => [name, since])));
}

/** The members that have left or rejoined raft since they were admitted. */
export function replacedMembers({
  config,
  cluster,
  primaryState,
}: Needs<'cluster' | 'config' | 'primaryState'>): readonly string[] {
  return config.peers
    .filter(({ name, raftId }) => {
      const admittedSince = primaryState.admitted.get(name);
      return admittedSince !== undefined && admittedSince !== cluster.memberSince(raftId);
    })
    .map(({ name }) => name);
}
