/** What the status says about the replicas' backlog: throttling, and the time of a failover. */
import { drainTimeMs } from '../agent-protocol/backlog.ts';
import { applyDefaults } from '../defaults/mysql-cluster.ts';
import { parseDurationMs } from '../duration.ts';
import type { MysqlCluster, MysqlClusterStatus } from '../v1/mysql-cluster.ts';
import { DURATION_PATTERN } from '../v1/values.ts';
import { refusesLogins } from './logins.ts';
import type { ClusterView, ConditionDraft } from './view.ts';

/** An allowance for the election and the promotion after a crash of mysqld. */
const ELECTION_MS = 300;
/** What a crash adds to the start of a former primary: recovery, and its replicas reconnecting. */
const RECOVERY_MS = 1_500;

/** The message has no figures, so that the status is not rewritten whenever the delay changes. */
export function throttling(view: ClusterView): readonly ConditionDraft[] {
  const primary = view.members.get(view.log?.primary ?? '');
  if (!view.open || primary?.throttleDelayMs === undefined) return [];
  return [
    {
      type: 'ReplicasKeepingUp',
      status: 'False',
      reason: 'WritesThrottled',
      message:
        'Flow control is delaying commits because the replicas apply writes more slowly than they arrive. This keeps failover fast; see spec.ha.flowControl.',
    },
  ];
}

/** Whether a new estimate is worth a write to the Kubernetes API. */
export function differsMuch(aMs: number, bMs: number): boolean {
  const [lowMs, highMs] = [Math.min(aMs, bMs), Math.max(aMs, bMs)];
  return highMs - lowMs >= 1_000 && highMs > 1.3 * lowMs;
}

/** Undefined when no failover is possible, or when a replica does not report its backlog. */
export function estimatedFailover(
  view: ClusterView,
  cluster: MysqlCluster,
): MysqlClusterStatus['estimatedFailover'] {
  const { log } = view;
  const { enabled, delay } = applyDefaults(cluster).spec.ha.failover;
  if (!view.open || log === null || !enabled) return undefined;
  const replicas = log.voters.flatMap((name) => {
    const report = name === log.primary ? null : view.members.get(name);
    return report?.mysql?.ioRunning === true ? [report] : [];
  });
  const isQuorum = replicas.length > log.voters.length / 2;
  if (!isQuorum || replicas.some(({ backlog }) => backlog === undefined)) return undefined;
  const applying = replicas.filter(
    ({ member, mysql, fencedByHand }) =>
      mysql?.sqlRunning === true && fencedByHand !== true && !refusesLogins(view, member),
  );
  if (applying.length === 0) return undefined;
  const primary = view.members.get(log.primary ?? '');
  const delayMs =
    primary?.crashDelayMs ??
    (new RegExp(DURATION_PATTERN).test(delay) ? parseDurationMs(delay) : 0);
  const outageMs = (ms: number): number => Math.round((delayMs + ELECTION_MS + ms) / 100) * 100;
  const drainsMs = applying.map(({ backlog }) => (backlog ? drainTimeMs(backlog) : 0));
  const startMs = primary?.startMs ?? Number.POSITIVE_INFINITY;
  return {
    fastestMs: outageMs(Math.min(...drainsMs, startMs + RECOVERY_MS)),
    slowestMs: outageMs(Math.max(...drainsMs)),
  };
}
