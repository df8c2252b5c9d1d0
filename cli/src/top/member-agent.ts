import type { MemberCallOptions, MemberClient, MemberTarget } from '@radondb/agent-client';
import type { MysqlCluster } from '@radondb/api';
import { NotFoundError } from '@radondb/runtime/command';
import { NotDoneError } from '../exit-codes.ts';
import { agentOf, withAgent } from '../kube/agent.ts';
import type { KubeAccess } from '../kube/connect.ts';

export const AGENT_CALL: MemberCallOptions = {
  timeoutMs: 15_000,
  signal: new AbortController().signal,
};

export function requireMember({ metadata, status }: MysqlCluster, member: string): void {
  const names = (status?.members ?? []).map((it) => it.name);
  if (!names.includes(member))
    throw new NotFoundError(
      `${metadata.name} has no member ${member}: its members are ${names.join(', ') || 'none yet'}`,
    );
}

/** Calls the agent of a member that the user has named, and explains a wrong name. */
export async function withMemberAgent<T>(
  access: KubeAccess,
  cluster: MysqlCluster,
  member: string,
  work: (members: MemberClient, target: MemberTarget) => Promise<T>,
): Promise<T> {
  requireMember(cluster, member);
  const target = await agentOf(access, cluster, member);
  if (target === null) throw new NotDoneError(`The pod ${member} is not running`);
  return await withAgent(access, target, work);
}
