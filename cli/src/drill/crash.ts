/** Crashes the primary through its agent, because even a forced deletion of a pod sends SIGTERM first. */
import { agentOf, withAgent } from '../kube/agent.ts';
import { getCluster } from '../kube/clusters.ts';
import type { Call } from '../restore/follow.ts';
import type { Outcome } from './report.ts';
import type { Plan } from './spec.ts';
import { until } from './wait.ts';

export async function crashPrimary(call: Call, { name, id }: Plan): Promise<Outcome> {
  const { access, waitMs } = call;
  const { target, epoch } = await until(call, async () => {
    const cluster = await getCluster(access, name);
    const { primary, epoch } = cluster.status ?? {};
    const target = primary && (await agentOf(access, cluster, primary));
    return target && epoch ? { target, epoch } : 'There is no primary.';
  });
  // The request is not repeated, because that could crash a second primary.
  await withAgent(access, target, (members, address) =>
    members.crash(address, { drillId: id }, { ...access.call, timeoutMs: waitMs }),
  );
  return await until<Outcome>(call, async () => {
    const { status } = await getCluster(access, name);
    if (!status?.primary || (status.epoch ?? 0) <= epoch)
      return `Waiting for a primary after the crash of ${target.member}.`;
    const recovery =
      status.primary === target.member ? 'it recovered as' : `${status.primary} became`;
    const message = `Killed mysqld on ${target.member}, and ${recovery} the primary.`;
    return { result: 'passed', message };
  });
}
