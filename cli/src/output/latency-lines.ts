import type { MysqlCluster } from '@radondb/api';
import type { Terminal } from '../terminal.ts';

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
