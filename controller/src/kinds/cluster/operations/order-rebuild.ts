/** Asks a member for the rebuild that `status.operations` says is running. */
import type { OperationStatus } from '@radondb/api';
import { MemberError, type MemberTarget } from '../../../agent-client/member-client.ts';
import type { KubeObject } from '../../../runtime/kube-object.ts';
import { type OperationDeps, writeOperations } from './carry-out.ts';
import { again } from './rebuild.ts';
import { ended, eventOf, saying } from './record.ts';

/** The agent asks its peers, and gives them time to be in sync. Milliseconds. */
const ANSWER_MS = 12_000;
const IS_NO: readonly string[] = ['REFUSED', 'FORBIDDEN', 'NOT_FOUND', 'PROTOCOL'];

/** Stores when it has taken it up, or why it does not. Harmless when it has been asked before. */
export async function orderRebuild(
  deps: OperationDeps,
  options: {
    readonly cluster: KubeObject;
    readonly target: MemberTarget | null;
    readonly record: OperationStatus;
    /** As stored. */
    readonly records: readonly OperationStatus[];
  },
  signal: AbortSignal,
): Promise<void> {
  const { cluster, target, record, records } = options;
  const result = target === null ? null : await ask(deps, target, record, signal);
  if (result === null || result === record) return;
  const all = records.map((it) => (it === record ? result : it));
  await writeOperations(deps.client, cluster, { records: all }, signal);
  const event = eventOf(result);
  if (event !== null) deps.record(event);
}

/** @returns null: nobody knows yet what came of it; it is asked again */
async function ask(
  { members, now }: OperationDeps,
  target: MemberTarget,
  record: OperationStatus,
  signal: AbortSignal,
): Promise<OperationStatus | null> {
  try {
    await members.rebuild(target, { id: record.id }, { signal, timeoutMs: ANSWER_MS });
    return record.acceptedAt === undefined ? { ...record, acceptedAt: now() } : record;
  } catch (error) {
    signal.throwIfAborted();
    if (!(error instanceof MemberError && IS_NO.includes(error.code))) return null;
    // It was begun once, and a newer epoch has ended it: what stands in its way now may go away.
    if (record.acceptedAt !== undefined) return saying(record, `Waits: ${error.message}.`);
    return ended(record, 'Refused', `${error.message}; ${again}.`, { now: now() });
  }
}
