import { Command } from 'commander';
import type { Context } from '../context.ts';
import { getCluster } from '../kube/clusters.ts';
import { type KubeOptions, withKubeOptions } from '../kube/kube-options.ts';
import { withAccess } from '../kube/with-access.ts';
import { wholeNumber } from '../option-values.ts';
import { AGENT_CALL, withMemberAgent } from '../top/member-agent.ts';

export function killSessionCommand(context: Context): Command {
  return withKubeOptions(
    new Command('kill-session')
      .description('Close a client session, even when the server is at max_connections')
      .argument('<name>', 'name of the cluster')
      .argument('<member>', 'name of the member')
      .argument('<id>', 'session ID that top shows for this member', wholeNumber(1, 2 ** 32 - 1)),
  ).action(async (name: string, member: string, id: number, options: KubeOptions) => {
    await withAccess(context, options, async (access) => {
      const cluster = await getCluster(access, name);
      const { user } = await withMemberAgent(access, cluster, member, (members, target) =>
        members.killSession(target, { id }, AGENT_CALL),
      );
      context.terminal.out(`${name}: closed session ${id} of ${user} on ${member}\n`);
    });
  });
}
