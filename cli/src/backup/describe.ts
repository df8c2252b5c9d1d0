/** Backups in words and as a table. Pure. */

import { formatBytes, type MysqlCluster } from '@radondb/api';
import { isLostFromStore } from '@radondb/api/status';
import type { Backup } from '@radondb/api/v1';
import { printable } from '@radondb/mysql/sql';
import { conditionOf } from '../kube/await-spec.ts';
import { renderTable } from '../output/table.ts';

/** Such as `Uploading: 120.0 MiB of 480.0 MiB, 36 s left`. */
export function progressOf(backup: Backup): string {
  const { progress, job } = backup.status ?? {};
  if (progress === undefined)
    return conditionOf(backup, 'Ready')?.message ?? 'Waiting for the controller.';
  const { phase, bytesDone, bytesTotal, secondsLeft, message = '' } = progress;
  const total = bytesTotal === undefined ? '' : ` of ${formatBytes(bytesTotal)}`;
  const details = [
    ...(bytesDone === undefined ? [] : [`${formatBytes(bytesDone)}${total}`]),
    ...(secondsLeft === undefined ? [] : [`${timeOf(secondsLeft)} left`]),
  ];
  const step = message.startsWith(phase) ? message : [phase, message].filter(Boolean).join(': ');
  const text = details.length === 0 ? step : `${step}: ${details.join(', ')}`;
  if (job?.task === 'prove') return `Proving recovery. ${text}`;
  return job?.task === 'verify' ? `Verifying with a test restore. ${text}` : text;
}

function timeOf(seconds: number): string {
  return seconds < 120 ? `${seconds} s` : `${Math.round(seconds / 60)} min`;
}

export function backupTable(
  backups: readonly Backup[],
  clusters: readonly MysqlCluster[] = [],
): string {
  const statuses = new Map(clusters.map(({ metadata, status }) => [metadata.name, status]));
  const lost = backups.filter(
    (it) =>
      conditionOf(it, 'Ready')?.status === 'True' &&
      isLostFromStore(it.status, statuses.get(it.spec.clusterRef.name)),
  );
  const header = ['NAME', 'CLUSTER', 'STATUS', 'CONSISTENT AT', 'SIZE', 'VERIFICATION', 'ID'];
  const rows = backups.map((backup) => {
    const { consistentAt, storedBytes, verification, id } = backup.status ?? {};
    return [
      backup.metadata.name,
      backup.spec.clusterRef.name,
      lost.includes(backup)
        ? 'MissingOrDamaged'
        : (conditionOf(backup, 'Ready')?.reason ?? 'Queued'),
      consistentAt ?? '-',
      storedBytes === undefined ? '-' : formatBytes(storedBytes),
      verification?.outcome ?? '-',
      id ?? '-',
    ];
  });
  const notes = backups
    .filter(
      (backup) =>
        conditionOf(backup, 'Ready')?.status !== 'True' || backup.status?.job?.task === 'prove',
    )
    .map((backup) => `${backup.metadata.name}: ${progressOf(backup)}`);
  const lines = [...renderTable(header, rows), ...(notes.length > 0 ? ['', ...notes] : [])];
  return `${lines.map(printable).join('\n')}\n`;
}
