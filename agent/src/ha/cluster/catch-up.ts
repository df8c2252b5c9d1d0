import type { Logger } from '@radondb/runtime';
import type { RaftNode } from '../ports.ts';
import type { Cluster } from './cluster.ts';

/** X7, X8: the agent acts on no entry until it has reached a leader's commit index. */
export async function catchUp(
  parts: { readonly raft: RaftNode; readonly cluster: Cluster; readonly log: Logger },
  isHeld: () => boolean,
  signal: AbortSignal,
): Promise<void> {
  const { raft, cluster, log } = parts;
  while (!signal.aborted && !cluster.caughtUp) {
    try {
      await raft.read({ consistency: 'read-index', timeoutMs: 2_000, signal });
      // A volume from a time when this member was the only voter needs no peer for that read.
      if (isHeld()) throw new Error('the volume has gone back to an earlier state');
      const { epoch, phase } = cluster.state;
      log.info({ epoch, phase }, 'caught up with the cluster log');
      cluster.markCaughtUp();
    } catch (error) {
      log.debug({ error: String(error) }, 'cannot read the cluster log yet');
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
  }
}
