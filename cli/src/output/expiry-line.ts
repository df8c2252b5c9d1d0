import type { MysqlCluster } from '@radondb/api';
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
