import type { CompleteMysqlCluster } from '../defaults/mysql-cluster.ts';
import { parseQuantity } from '../quantity.ts';
import type { FieldProblem } from '../schema/field-problem.ts';
import type { ContainerAmounts } from '../v1/containers.ts';
import { invalid } from './problems.ts';
import type { ProblemRule, WarningRule } from './rule.ts';

const MIN_MEMORY = '512Mi';
const MIN_PROXY_MEMORY = '128Mi';

export const checkResources: ProblemRule = ({ spec }) => [
  ...checkAmounts('spec.mysql.resources', spec.mysql.resources),
  ...(spec.readers.resources === undefined
    ? []
    : checkAmounts('spec.readers.resources', spec.readers.resources)),
  ...checkAmounts(
    'spec.monitoring.exporter.resources',
    { requests: {}, limits: {}, ...spec.monitoring?.exporter?.resources },
    '0',
  ),
  ...checkProxyAmounts(spec.routing.proxy?.resources),
];

/** On a node with many cores, mysqld can use up a small quota before the agent renews its lease. */
export const warnOfCpuLimit: WarningRule = ({ spec }) => {
  if (parseQuantity(spec.mysql.resources.limits.cpu ?? 1) >= parseQuantity(1)) return [];
  const message =
    'is less than one core, so a burst of queries can throttle the agent and pause writes: remove the limit, or use whole cores';
  return [{ field: 'spec.mysql.resources.limits.cpu', message }];
};

function checkProxyAmounts(resources: ContainerAmounts = {}): readonly FieldProblem[] {
  const path = 'spec.routing.proxy.resources';
  const { requests = {}, limits = {} } = resources;
  if (parseQuantity(limits.memory ?? MIN_PROXY_MEMORY) >= parseQuantity(MIN_PROXY_MEMORY))
    return checkAmounts(path, { requests, limits }, '0');
  const message = `must be at least ${MIN_PROXY_MEMORY}: the proxy runs out of memory with less`;
  return [invalid(`${path}.limits.memory`, message)];
}

export function checkAmounts(
  path: string,
  { requests, limits }: CompleteMysqlCluster['spec']['mysql']['resources'],
  leastMemory: string = MIN_MEMORY,
): readonly FieldProblem[] {
  const problems: FieldProblem[] = [];
  const add = (field: string, message: string): void => {
    problems.push(invalid(`${path}.${field}`, message));
  };
  for (const [part, { memory }] of Object.entries({ requests, limits })) {
    if (memory !== undefined && parseQuantity(memory) < parseQuantity(leastMemory)) {
      add(
        `${part}.memory`,
        `must be at least ${leastMemory}: MySQL and its agent do not start with less`,
      );
    }
  }
  for (const what of ['cpu', 'memory'] as const) {
    const [wanted, most] = [requests[what], limits[what]];
    if (wanted === undefined || most === undefined) continue;
    if (parseQuantity(wanted) > parseQuantity(most)) {
      add(`requests.${what}`, `must be at most limits.${what}, which is ${most}`);
    }
  }
  return problems;
}
