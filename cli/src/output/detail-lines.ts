/** The lines that `status` prints below the table of members. Pure. */
import type { MysqlCluster } from '@radondb/api';
import { WARM_PERCENT } from '@radondb/api/agent-protocol';
import { printable } from '@radondb/api/logs';
import { describeProof, describeRecoverable } from '@radondb/api/status';
import { expiryOf } from '@radondb/kube/clusters';
import type { Terminal } from '../terminal.ts';

/** The line of `status` that says when the operator deletes a scratch cluster. */
export function expiryLineOf(cluster: MysqlCluster, terminal: Terminal): readonly string[] {
  const expiry = expiryOf(cluster);
  if (expiry === null) return [];
  const text =
    typeof expiry === 'string'
      ? `does not expire, because ${expiry}`
      : `expires at ${new Date(expiry.atMs).toISOString().replace(/\.\d+/, '')} unless it is used again`;
  return [terminal.paint('yellow', `scratch cluster: ${text}`)];
}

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

/** How long a commit takes on the primary, and a sync on each volume. */
export function latencyLines({ status }: MysqlCluster, terminal: Terminal): readonly string[] {
  const members = status?.members ?? [];
  const commit = members.flatMap(({ commitLatencyMs: ms }) =>
    ms === undefined ? [] : `commit latency: about ${ms} ms; `,
  );
  const syncs = members.flatMap(({ name, syncLatencyMs: ms }) =>
    ms === undefined ? [] : `${name} ${ms} ms`,
  );
  if (syncs.length === 0) return [];
  return [terminal.paint('dim', `${commit[0] ?? ''}disk sync: ${syncs.join(', ')}`)];
}

/** The line of `status` that warns of a killed mysqld, also when the cluster is ready again. */
export function uncleanShutdownOf({ status }: MysqlCluster, terminal: Terminal): readonly string[] {
  const found = status?.conditions?.find(({ type }) => type === 'UncleanShutdown');
  return found?.status === 'True' ? [terminal.paint('yellow', found.message)] : [];
}

/** The line of `status` that says how large and how full the volumes are. */
export function storageLineOf(
  { spec, status }: MysqlCluster,
  terminal: Terminal,
): readonly string[] {
  const { size, usedPercent } = status?.storage ?? {};
  if (size === undefined) return [];
  const maximum = spec.storage?.expand?.maximum;
  const parts = [
    size,
    ...(usedPercent === undefined ? [] : [`${usedPercent}% used`]),
    ...(maximum === undefined ? [] : [`expanding automatically up to ${maximum}`]),
  ];
  return [terminal.paint('dim', `volumes: ${parts.join(', ')}`)];
}

/** The lines of `status` that say which times can be restored, and for which that is proven. */
export function recoverableOf({ status }: MysqlCluster, terminal: Terminal): readonly string[] {
  const text = describeRecoverable(status);
  const lines = text === null ? [] : [`recoverable: ${text}`];
  if (status?.recoveryProof !== undefined) {
    // A condition that is False is already among the warnings.
    const condition = status.conditions?.find(({ type }) => type === 'RecoveryProven');
    const why = condition?.status === 'Unknown' ? `. ${condition.message}` : '';
    lines.push(printable(`proven: ${describeProof(status.recoveryProof) ?? 'nothing yet'}${why}`));
  }
  return lines.map((line) => terminal.paint('dim', line));
}

/** The line of `status` that says what the second store can restore. */
export function secondStoreOf({ status }: MysqlCluster, terminal: Terminal): readonly string[] {
  if (status?.backupCopy === undefined) return [];
  const { recoverable, backup } = status.backupCopy;
  const alone = backup === undefined ? 'nothing yet' : `backup ${backup}`;
  const text = recoverable ? `${recoverable.from} to ${recoverable.to}` : alone;
  return [terminal.paint('dim', `second store: ${text}`)];
}

export function lastComparisonOf({ status }: MysqlCluster, terminal: Terminal): readonly string[] {
  const at = status?.verify?.comparedAt;
  return at === undefined ? [] : [terminal.paint('dim', `last complete row comparison: ${at}`)];
}
