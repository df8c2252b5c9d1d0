import type { MemberClient, MemberTarget } from '@radondb/agent-client';
import type { StageRestoreRequest } from '@radondb/api/agent-protocol';
import type { KubeReader } from '@radondb/kube';
import { type ResolvedSource, withSecrets } from '@radondb/kube/clusters';

/** The agent may first have to stop an earlier attempt. */
const ANSWER_MS = 15_000;

/** The request without the contents of Secrets, so that a plan can be logged. */
export type StageOrder = Omit<StageRestoreRequest, 'source'> & { readonly source: ResolvedSource };

/** @throws SourceError, MemberError */
export async function sendStage(
  deps: { readonly client: Pick<KubeReader, 'get'>; readonly members: MemberClient },
  target: MemberTarget,
  order: StageOrder,
  signal: AbortSignal,
): Promise<void> {
  const source = await withSecrets(order.source, deps.client, {
    namespace: order.namespace,
    signal,
  });
  await deps.members.stageRestore(target, { ...order, source }, { signal, timeoutMs: ANSWER_MS });
}
