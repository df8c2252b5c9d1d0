/** The proxies of older agents show mysqld their own address, whatever the client's is. */
import type { MemberClient } from '@radondb/agent-client';
import type { Condition, MysqlCluster } from '@radondb/api';
import { membersLacking } from '@radondb/api/agent-protocol';
import { objectKey, targetOf } from '@radondb/kube/clusters';
import { PODS } from '@radondb/kube/resources';
import type { ReadObject } from '../../cluster/observe.ts';
import { objectsOf } from '../call-primary.ts';
import { ACCOUNT_REASONS as R } from '../reasons.ts';
import type { UserObservation } from './observe.ts';

/** No event tells a MysqlUser that a member has restarted. */
export const RECHECK_AGENTS_MS = 60_000;
const REPORT_MS = 2_000;

export interface HostRestrictionDeps {
  readonly read: ReadObject;
  readonly members: Pick<MemberClient, 'status'>;
}

/** A member that does not answer is not counted: the next reconcile asks again. */
export async function unenforcedHosts(
  { read, members }: HostRestrictionDeps,
  { user, cluster }: UserObservation,
  signal: AbortSignal,
): Promise<readonly Pick<Condition, 'type' | 'reason' | 'message'>[]> {
  if (user === null || user.spec.hosts.includes('%')) return [];
  if (cluster?.object == null || !cluster.allows) return [];
  const { name, namespace } = cluster.name;
  const objects = new Map(objectsOf(read, cluster.object));
  const seen = { cluster: cluster.object, objects };
  const all = (cluster.object as Partial<MysqlCluster>).status?.members ?? [];
  const lacking = await Promise.all(
    all.map(async ({ name: member }) => {
      const pod = read(PODS, { namespace, name: member });
      if (pod !== undefined) objects.set(objectKey(PODS.kind, member), pod);
      const target = targetOf(seen, member);
      const report =
        target &&
        (await members.status(target, { signal, timeoutMs: REPORT_MS }).catch(() => null));
      return report === null ? [] : membersLacking('host-restrictions-v1', [member], () => report);
    }),
  );
  signal.throwIfAborted();
  const older = lacking.flat();
  if (older.length === 0) return [];
  const message = `spec.hosts is not enforced for connections through the proxy (Service ${name}-any), because these members run an older agent: ${older.join(', ')}. Restart them with "kubectl radondb restart ${name} -n ${namespace}".`;
  return [{ type: 'HostsNotEnforced', reason: R.agentTooOld, message }];
}
