import type { ClientFindings } from '@radondb/agent-client/activity';
import { localName, type MysqlCluster } from '@radondb/api';
import { messageOf } from '@radondb/runtime';
import type { PageSource } from './source.ts';

const PAUSE_MS = 4_000;
/** An older result is not shown. */
const KEPT_MS = 15_000;

export type FindingsOf = (cluster: MysqlCluster) => ClientFindings;

export const unchecked = (why: string): ClientFindings => ({ findings: [], unchecked: [why] });

/** Answers at once with the last result, and starts the next reading when it is due. All tabs share it. */
export function recentFindings(source: PageSource): FindingsOf {
  const checking = unchecked('Checking the clients…');
  const known = new Map<string, { result: ClientFindings; atMs: number; isReading?: true }>();
  return (cluster) => {
    const key = localName(cluster.metadata);
    const last = known.getOrInsert(key, { result: checking, atMs: -KEPT_MS });
    const ageMs = performance.now() - last.atMs;
    if (!last.isReading && ageMs > PAUSE_MS) {
      last.isReading = true;
      void source
        .findings(cluster)
        .catch((error: unknown) => unchecked(`Cannot check the clients: ${messageOf(error)}`))
        .then((result) => known.set(key, { result, atMs: performance.now() }));
    }
    return ageMs < KEPT_MS ? last.result : checking;
  };
}
