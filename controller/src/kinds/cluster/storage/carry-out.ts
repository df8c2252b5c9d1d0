/** Writes and deletes claims. */
import { recordOf } from '@radondb/api';
import {
  ApiError,
  isAlreadyExists,
  isConflict,
  isNotFound,
  type KubeReader,
  type KubeWriter,
  type ObjectToWrite,
} from '@radondb/kube';
import { PERSISTENT_VOLUME_CLAIMS as CLAIMS } from '@radondb/kube/resources';
import { type Action, EVENT_REASONS, type PlannedEvent } from '../actions.ts';
import { sizedFor } from './exact-size.ts';
import { readSnapshot } from './observe-snapshots.ts';
import { RESIZE_REFUSED } from './volume.ts';

const REFUSAL_LENGTH = 500;

export interface ClaimContext {
  readonly client: Pick<KubeWriter, 'apply' | 'delete'>;
  readonly record: (event: PlannedEvent) => void;
  readonly namespace: string;
  readonly fieldManager: string;
  readonly signal: AbortSignal;
}

/** A refusal holds up nothing else. It is noted on the claim, where the next plan finds it. */
export async function applyClaim(
  context: ClaimContext,
  { claim, resize }: Extract<Action, { do: 'apply-claim' }>,
): Promise<void> {
  const outcome = await write(context, claim);
  if (outcome === 'stale') return;
  if (outcome === 'written') return resize && context.record(resize.event);
  const refusal = outcome.message.slice(0, REFUSAL_LENGTH).replace(/[.\s]+$/, '');
  if (refusal === resize?.refusal) return;
  context.record(failure(claim.metadata.name, outcome));
  if (resize === undefined) return;
  const { metadata } = resize.unchanged;
  const annotations = { ...metadata.annotations, [RESIZE_REFUSED]: refusal };
  await write(context, { ...resize.unchanged, metadata: { ...metadata, annotations } });
}

async function write(
  { client, fieldManager, signal }: ClaimContext,
  claim: ObjectToWrite,
): Promise<'written' | 'stale' | ApiError> {
  try {
    await client.apply(CLAIMS, claim, { signal, fieldManager, force: true });
    return 'written';
  } catch (error) {
    if (isConflict(error) || isNotFound(error)) return 'stale';
    if (error instanceof ApiError && error.code < 500 && error.code !== 429) return error;
    throw error;
  }
}

/** A refusal holds up nothing: the StatefulSet creates an empty claim, and the member clones. */
export async function createClaim(
  context: ClaimContext & { readonly client: Pick<KubeWriter, 'create'> & Pick<KubeReader, 'get'> },
  { claim, snapshot: name, event }: Extract<Action, { do: 'create-claim' }>,
): Promise<void> {
  const { client, record, namespace, fieldManager, signal } = context;
  // Its Backup may not have noticed a deletion yet, and the claim would never be bound.
  const snapshot = await readSnapshot(client, { namespace, name }, signal);
  if (snapshot === null || recordOf(snapshot['status'])['readyToUse'] !== true) return;
  try {
    await client.create(CLAIMS, sizedFor(snapshot, claim), { signal, fieldManager });
    record(event);
  } catch (error) {
    if (!(error instanceof ApiError) || error.code >= 500 || error.code === 429) throw error;
    if (!isAlreadyExists(error)) record(failure(claim.metadata.name, error));
  }
}

/** @throws ApiError unless the claim is gone, so that the pod is not deleted in vain */
export async function deleteClaim(
  { client, record, namespace, signal }: Omit<ClaimContext, 'fieldManager'>,
  { name, preconditions, event }: Extract<Action, { do: 'delete-claim' }>,
): Promise<void> {
  try {
    await client.delete(CLAIMS, { namespace, name }, { signal, preconditions });
    record(event);
  } catch (error) {
    if (isNotFound(error)) return;
    if (error instanceof ApiError && error.code === 403) record(failure(name, error));
    throw error;
  }
}

function failure(name: string, { message }: ApiError): PlannedEvent {
  const note = `${CLAIMS.kind} ${name}: ${message}`;
  return { type: 'Warning', reason: EVENT_REASONS.applyFailed, action: 'Apply', note };
}
