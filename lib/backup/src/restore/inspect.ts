/** Answers questions about a store without changing anything. */

import { type RestorePoint, restorePointOf } from '@radondb/api';
import type {
  FindAnswer,
  FindRequest,
  PlanRestoreAnswer,
  PlanRestoreRequest,
  RestoreSource,
} from '@radondb/api/agent-protocol';
import { isEmptyGtids } from '@radondb/api/gtid';
import { codeOf, messageOf } from '@radondb/runtime';
import { forkedGtids } from '../archiver/forks.ts';
import { parseIdentities } from '../backups/encryption.ts';
import { openStore } from '../store/open-store.ts';
import type { Store } from '../store/store.ts';
import { chooseBranch } from './branches.ts';
import { findStatements } from './find.ts';
import { readPlan, readSpec, readTimeline, readTimelines, summarizePlan } from './source.ts';
import { newestTimeline } from './timelines.ts';

export interface SourceAccess {
  /** Where the volume of a volume store is mounted. */
  readonly volumeDir: string | undefined;
  readonly signal: AbortSignal;
  /** See `StoreOptions`. */
  readonly patienceMs?: number;
}

export async function withSource<T>(
  { store: settings, past, credentials, ca, identity }: RestoreSource,
  { volumeDir, patienceMs = 0 }: SourceAccess,
  work: (store: Store, identities: readonly string[]) => Promise<T>,
): Promise<T> {
  const identities = identity === undefined ? [] : await parseIdentities(identity);
  const options = { patienceMs, asOf: past?.asOf };
  const store = await openStore(past?.store ?? settings, { credentials, ca, volumeDir }, options);
  try {
    return await work(store, identities);
  } finally {
    store.close();
  }
}

export async function inspectPlan(
  { source, to, into }: PlanRestoreRequest,
  access: SourceAccess,
): Promise<PlanRestoreAnswer> {
  const { signal } = access;
  return await withSource(source, access, async (store, identities) => {
    const plan = await readPlan(store, source, restorePointOf(to), { signal });
    const answer = summarizePlan(plan);
    const timelines = [{ ...source, clusterId: plan.timeline }, plan.backup.timeline];
    const spec = await readSpec(store, timelines, { identities, signal }).catch(
      (error: unknown) => {
        if (!['KeyInvalid', 'STORE_DENIED'].includes(codeOf(error))) throw error;
        answer.warnings?.push(`Cannot read the recorded spec of the cluster: ${messageOf(error)}.`);
      },
    );
    const newest = into && newestTimeline(await readTimelines(store, into, { signal }));
    return { ...answer, ...(spec && { spec }), ...(newest && { supersedes: newest.clusterId }) };
  });
}

export async function inspectStatements(
  { source, ...query }: FindRequest,
  access: SourceAccess,
): Promise<FindAnswer> {
  const { signal } = access;
  const point: RestorePoint =
    query.untilUs === undefined ? { kind: 'archive-end' } : { kind: 'time', unixUs: query.untilUs };
  return await withSource(source, access, async (store, identities) => {
    const timeline = await readTimeline(store, source, point, { signal });
    // A search reads no backup, so it needs a choice only if the archive itself has forked.
    const isForked = !isEmptyGtids(forkedGtids(timeline.archive));
    const content = isForked ? chooseBranch(timeline, point).content : timeline;
    return await findStatements(store, content, query, { identities, signal });
  });
}
