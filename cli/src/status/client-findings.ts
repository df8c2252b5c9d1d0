/** Fetches the findings about clients for `status` and `doctor`, with the user's permissions. */
import { type ClientFindings, readFindings } from '@radondb/agent-client/activity';
import type { MysqlCluster } from '@radondb/api';
import { quote } from '../context.ts';
import type { KubeAccess } from '../kube/connect.ts';
import { explainKubeError } from '../kube/explain-error.ts';
import { withMemberAgent } from '../top/member-agent.ts';

/** Each member of each cluster takes a forwarded port. */
const MAX_CLUSTERS = 10;

/** The access to a cluster that `-A` has listed, which can be in another namespace. */
export function accessTo(access: KubeAccess, { metadata }: MysqlCluster): KubeAccess {
  const { namespace = access.namespace } = metadata;
  if (namespace === access.namespace) return access;
  const moved = (place: string): string => ` -n ${namespace}${place.replace(/^ -n \S+/, '')}`;
  return {
    ...access,
    namespace,
    place: moved(access.place),
    kubectlPlace: moved(access.kubectlPlace),
  };
}

/** Never rejects. @param listed the number of clusters that the command shows */
export async function findingsOf(
  from: KubeAccess,
  cluster: MysqlCluster,
  listed: number,
): Promise<ClientFindings> {
  const access = accessTo(from, cluster);
  // The commands end sessions, so they must mean this cluster in any terminal.
  const context = access.place.includes(' --context ')
    ? ''
    : ` --context ${quote(access.config.getCurrentContext())}`;
  const place = access.isLocal
    ? access.place
    : ` -n ${access.namespace}${context}${access.place.replace(/^ -n \S+/, '')}`;
  const command = (words: string): string => `${access.command} ${words}${place}`;
  if (listed > MAX_CLUSTERS)
    return {
      findings: [],
      unchecked: [
        `The clients were not checked. Run: ${command(`status ${cluster.metadata.name}`)}`,
      ],
    };
  return await readFindings(cluster, {
    command,
    kubectl: access.isLocal ? undefined : (words) => `kubectl ${words}${place}`,
    withAgent: (member, work) =>
      withMemberAgent(access, cluster, member, work).catch((error: unknown) => {
        throw explainKubeError(error);
      }),
  });
}
