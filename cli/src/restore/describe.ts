/** What a restore prints before it starts, and as the result of `--dry-run`. Pure. */
import { describeRestoreTo, formatBytes } from '@radondb/api';
import type { PlanRestoreAnswer } from '@radondb/api/agent-protocol';
import type { RestoreTo } from '@radondb/api/v1';
import { printable } from '@radondb/mysql/sql';
import { count } from '@radondb/runtime';
import type { Copy } from './copy-spec.ts';

export function describePlan(plan: PlanRestoreAnswer, to: RestoreTo): string[] {
  const { id, consistentAt, mysqlVersion, storedBytes, diskBytes, encrypted } = plan.backup;
  const size = `${formatBytes(storedBytes)}${encrypted ? ', encrypted' : ''}`;
  return [
    `Target:    ${describeRestoreTo(to)}`,
    `Timeline:  ${plan.timeline}, recoverable until ${plan.recoverableUntil}`,
    `Backup:    ${id} of ${consistentAt} (MySQL ${mysqlVersion})`,
    `Download:  ${size}; ${formatBytes(diskBytes)} on disk`,
    `Replay:    at most ${count(plan.segments, 'segment')}, ${formatBytes(plan.segmentBytes)}`,
    ...(plan.warnings ?? []).map(warningLine),
  ].map(printable);
}

export function describeCopy(name: string, { spec, warnings }: Copy): string[] {
  const { mysql, storage, backup } = spec;
  const backups = backup === undefined ? 'no' : backup.encryption ? 'encrypted' : 'unencrypted';
  return [
    `Cluster:   ${name}, MySQL ${mysql?.version}, volumes of ${storage?.size}, ${backups} backups`,
    ...warnings.map(warningLine),
  ].map(printable);
}

function warningLine(text: string): string {
  return `Warning:   ${text}`;
}
