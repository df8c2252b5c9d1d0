import type { MysqlCluster } from '@radondb/api';
import type { Terminal } from '../terminal.ts';

/** The line of `status` that says what the second store can restore. */
export function secondStoreOf({ status }: MysqlCluster, terminal: Terminal): readonly string[] {
  if (status?.backupCopy === undefined) return [];
  const { recoverable, backup } = status.backupCopy;
  const alone = backup === undefined ? 'nothing yet' : `backup ${backup}`;
  const text = recoverable ? `${recoverable.from} to ${recoverable.to}` : alone;
  return [terminal.paint('dim', `second store: ${text}`)];
}
