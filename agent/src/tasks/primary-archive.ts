/** What tasks may know about the binlog archive. */
import type { ArchiveReport } from '@radondb/api/agent-protocol';
import type { AgentConfig } from '../config/agent-config.ts';
import { type ClusterState, currentPrimaryTerm } from '../ha/core/cluster-log.ts';
import { isStandby } from '../ha/core/site.ts';
import type { TaskContext } from './task.ts';

const STATUS_MS = 3_000;

/** A standby site leaves the archive to the active site. */
export function isArchiving({ backup }: AgentConfig, state: ClusterState): boolean {
  return backup?.archive.enabled === true && !isStandby(state);
}

/** The current primary's report; null when it gives none. */
export async function primaryArchive(
  { config, view, peers, reported }: TaskContext,
  signal: AbortSignal,
): Promise<ArchiveReport | null> {
  const primary = currentPrimaryTerm(view.cluster())?.primary;
  if (primary === undefined) return null;
  if (primary === config.member) return reported().archive ?? null;
  const report = await peers.status(primary, { timeoutMs: STATUS_MS, signal }).catch(() => null);
  return report?.clusterId === config.clusterId ? (report.archive ?? null) : null;
}
