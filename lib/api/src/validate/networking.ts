/** Services and policies that the API server would refuse, which would hold up the reconciler. */
import type { CompleteMysqlCluster } from '../defaults/mysql-cluster.ts';
import { isIP, isIPv4 } from '../ip.ts';
import type { FieldProblem } from '../schema/field-problem.ts';
import type { NetworkPeer } from '../v1/network-policy.ts';
import { CLIENT_SERVICES, type ClientService, serviceSettings } from '../v1/routing.ts';
import { checkSelectorsIn } from './label-selector.ts';
import { forbidden } from './problems.ts';
import type { ChangeRule, ProblemRule, WarningRule } from './rule.ts';

/** The Services for clients that this cluster has. */
function servicesOf({ spec }: CompleteMysqlCluster): readonly ClientService[] {
  return CLIENT_SERVICES.filter((name) => {
    if (name === 'proxy') return spec.routing.proxy?.enabled === true;
    return name !== 'binlog' || spec.binlog?.endpoint === true;
  });
}

export const checkServices: ProblemRule = (cluster) => {
  const { routing } = cluster.spec;
  const types = servicesOf(cluster).map((name) => serviceSettings(routing, name).type);
  return (['service', ...CLIENT_SERVICES] as const).flatMap((name) => {
    const field = `spec.routing.${name}`;
    const own = routing[name] ?? {};
    // A shared setting applies to those Services whose type has it.
    const affected = name === 'service' ? types : [serviceSettings(routing, name).type];
    const needs = (keys: readonly string[], ...wanted: readonly string[]): FieldProblem[] =>
      keys
        .filter((key) => key in own && !affected.some((type) => wanted.includes(type)))
        .map((key) => forbidden(`${field}.${key}`, `requires type: ${wanted.join(' or ')}`));
    const { nodePort } = name === 'service' ? {} : (routing[name] ?? {});
    const first = CLIENT_SERVICES.find((it) => routing[it]?.nodePort === nodePort);
    return [
      ...needs(['loadBalancerSourceRanges', 'loadBalancerClass'], 'LoadBalancer'),
      ...needs(['externalTrafficPolicy', 'nodePort'], 'NodePort', 'LoadBalancer'),
      ...checkNetworks(own.loadBalancerSourceRanges, `${field}.loadBalancerSourceRanges`),
      ...(nodePort === undefined || first === name
        ? []
        : [forbidden(`${field}.nodePort`, `is already used by spec.routing.${first}`)]),
    ];
  });
};

export const checkLoadBalancerClass: ChangeRule<CompleteMysqlCluster> = (before, after) =>
  servicesOf(before)
    .filter((name) => {
      if (!servicesOf(after).includes(name)) return false;
      const old = serviceSettings(before.spec.routing, name);
      const now = serviceSettings(after.spec.routing, name);
      const staysBalanced = old.type === 'LoadBalancer' && now.type === 'LoadBalancer';
      return staysBalanced && old.loadBalancerClass !== now.loadBalancerClass;
    })
    .map((name) =>
      forbidden(
        `spec.routing.${name}.loadBalancerClass`,
        'cannot be changed while the Service is a LoadBalancer: change its type to ClusterIP first',
      ),
    );

export const checkNetworkPolicy: ProblemRule = ({ spec: { networkPolicy = {} } }) => [
  ...checkSelectorsIn(networkPolicy, 'spec.networkPolicy'),
  ...(['clients', 'metrics', 'sites'] as const).flatMap((list) =>
    (networkPolicy[list] ?? []).flatMap((peer, index) =>
      checkPeer(peer, `spec.networkPolicy.${list}[${index}]`),
    ),
  ),
];

export const warnOfNoClients: WarningRule = ({ spec: { networkPolicy } }) => {
  if (networkPolicy === undefined || networkPolicy.enabled === false) return [];
  if (networkPolicy.clients !== undefined) return [];
  const message = 'is not set, so no application can connect unless another policy allows it';
  return [{ field: 'spec.networkPolicy.clients', message }];
};

function checkPeer(peer: NetworkPeer, field: string): readonly FieldProblem[] {
  const { podSelector, namespaceSelector, ipBlock } = peer;
  if ((ipBlock === undefined) === ((podSelector ?? namespaceSelector) === undefined))
    return [forbidden(field, 'must have either an ipBlock or selectors')];
  if (ipBlock === undefined) return [];
  return [
    ...checkNetwork(ipBlock.cidr, `${field}.ipBlock.cidr`),
    ...checkNetworks(ipBlock.except, `${field}.ipBlock.except`),
  ];
}

function checkNetworks(list: readonly string[] | undefined, field: string): FieldProblem[] {
  return (list ?? []).flatMap((cidr, index) => checkNetwork(cidr, `${field}[${index}]`));
}

function checkNetwork(cidr: string, field: string): FieldProblem[] {
  const [address = '', bits] = cidr.split('/');
  if (isIP(address) && Number(bits) <= (isIPv4(address) ? 32 : 128)) return [];
  const message = `must be a network such as 10.0.0.0/16 or fd00::/64, not ${cidr}`;
  return [{ field, reason: 'FieldValueInvalid', message }];
}
