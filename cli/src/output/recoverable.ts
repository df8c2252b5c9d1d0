import type { MysqlCluster } from '@radondb/api';
import { printable } from '@radondb/api/logs';
import { describeProof, describeRecoverable } from '@radondb/api/status';
import type { Terminal } from '../terminal.ts';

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
