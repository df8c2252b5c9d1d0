import type { MysqlCluster } from '@radondb/api';
import { WARM_PERCENT } from '@radondb/api/agent-protocol';
import type { Terminal } from '../terminal.ts';

/** The line of `status` that says how long a failover would take now, and which replicas are cold. */
export function failoverEstimateOf(
  { status }: MysqlCluster,
  terminal: Terminal,
): readonly string[] {
  const estimate = status?.estimatedFailover;
  const isThrottled = status?.conditions?.some(({ type }) => type === 'ReplicasKeepingUp');
  const parts = [
    ...(estimate === undefined ? [] : [`estimated failover time: ${rangeText(estimate)}`]),
    ...(isThrottled === true ? ['flow control is throttling writes'] : []),
    ...(status?.members ?? []).flatMap(({ name, warmPercent = 100, warming }) => {
      if (warmPercent >= WARM_PERCENT) return [];
      return `buffer pool of ${name}: ${warmPercent}% warm${warming === true ? ', warming' : ''}`;
    }),
  ];
  if (parts.length === 0) return [];
  return [terminal.paint(isThrottled === true ? 'yellow' : 'dim', parts.join('; '))];
}

function rangeText(estimate: { readonly fastestMs: number; readonly slowestMs: number }): string {
  const [from, to] = [estimate.fastestMs, estimate.slowestMs].map((ms) => (ms / 1_000).toFixed(1));
  return from === to ? `${from} s` : `${from} to ${to} s`;
}
