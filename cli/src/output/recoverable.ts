import type { MysqlCluster } from '@radondb/api';
import { describeRecoverable } from '@radondb/api/status';
import type { Terminal } from '../terminal.ts';

/** The line of `status` that says which times can be restored. */
export function recoverableOf({ status }: MysqlCluster, terminal: Terminal): readonly string[] {
  const text = describeRecoverable(status);
  return text === null ? [] : [terminal.paint('dim', `recoverable: ${text}`)];
}
