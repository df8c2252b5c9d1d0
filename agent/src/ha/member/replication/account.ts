/** The account that a member replicates with; `admit.ts` explains the scheme. */

import { createHmac } from 'node:crypto';
import type { ReplicaAccount } from '../../ports.ts';
import type { Needs } from '../context.ts';

type AccountContext = Needs<'cluster' | 'config' | 'credentials' | 'file'>;

/** The maximum that CHANGE REPLICATION SOURCE accepts. */
const PASSWORD_LENGTH = 32;

/** `Cluster.memberSince` of this member, or the last stored value if raft has removed it. */
export function ownMemberSince({ cluster, config, file }: AccountContext): number {
  return cluster.memberSince(config.raftId) ?? file.record.memberSince ?? 0;
}

export function ownAccount(context: AccountContext): ReplicaAccount {
  return replicaAccount(context, context.config.raftId, ownMemberSince(context));
}

export function replicaAccount(
  { credentials, config }: AccountContext,
  raftId: number,
  memberSince: number,
): ReplicaAccount {
  const { user, password } = credentials.replication;
  // The cluster ID is included because raft indexes start over when a cluster is recovered.
  const joined = memberSince === 0 ? '' : `${config.clusterId}/${memberSince}`;
  return {
    user: `${user}_${raftId}`,
    password: joined === '' ? password : passwordOf(`${raftId}/${joined}`, password),
    joined,
  };
}

function passwordOf(member: string, secret: string): string {
  const mac = createHmac('sha256', secret).update(member).digest('base64url');
  return mac.slice(0, PASSWORD_LENGTH);
}
