import { checkPolicies } from '../admission/policies.ts';
import { validate } from '../admission/webhooks.ts';
import { isObject, type KubeObject, valueAt } from '../object.ts';
import { badRequest, conflict, forbidden, notFound } from '../status-error.ts';
import { WriteConflict } from '../store/store.ts';
import {
  type Api,
  admissionRequest,
  keyOf,
  served,
  timestamp,
  type WriteRequest,
} from './context.ts';

export interface DeleteOptions {
  readonly dryRun?: readonly ['All'];
  readonly gracePeriodSeconds?: number;
  readonly propagationPolicy?: 'Background' | 'Foreground' | 'Orphan';
  readonly preconditions?: { readonly uid?: string; readonly resourceVersion?: string };
}

export interface Deletion {
  readonly object: KubeObject;
  /** False if the object is only marked for deletion, for example because it has finalizers. */
  readonly gone: boolean;
}

export const FOREGROUND = 'foregroundDeletion';
export const ORPHAN = 'orphan';
const ATTEMPTS = 10;
const DEFAULT_GRACE_SECONDS = 30;
/** The namespaces that kube-apiserver refuses to delete. kube-node-lease is not one of them. */
const PROTECTED_NAMESPACES: ReadonlySet<string> = new Set([
  'default',
  'kube-system',
  'kube-public',
]);

/** Reads DeleteOptions from the body or the query. An unknown policy is ignored. */
export function deleteOptions(body: unknown, query: Record<string, unknown>): DeleteOptions {
  const source = isObject(body) ? body : query;
  const policy = source['propagationPolicy'];
  const grace = source['gracePeriodSeconds'];
  const preconditions = source['preconditions'];
  const orphans = source['orphanDependents'] === true ? 'Orphan' : undefined;
  const dryRun = [source['dryRun'] ?? []].flat();
  if (dryRun.some((it) => it !== 'All'))
    throw badRequest(
      `dryRun: Unsupported value: ${JSON.stringify(dryRun)}: supported values: "All"`,
    );
  return {
    ...(dryRun.length > 0 && { dryRun: ['All'] }),
    ...(grace !== undefined && { gracePeriodSeconds: Number(grace) }),
    ...((policy === 'Background' || policy === 'Foreground' || policy === 'Orphan') && {
      propagationPolicy: policy,
    }),
    ...(orphans && { propagationPolicy: orphans }),
    ...(isObject(preconditions) && { preconditions }),
  };
}

/** Deletes an object, or sets its deletionTimestamp if cleanup must happen first. */
export async function remove(
  api: Api,
  request: WriteRequest,
  options: DeleteOptions,
): Promise<Deletion> {
  const { resource, name } = request;
  const key = keyOf(request);
  const dryRun = request.dryRun || options.dryRun !== undefined;
  for (let attempt = 1; ; attempt += 1) {
    const base = api.store.latest(key);
    if (base === undefined) throw notFound(resource, name);
    const current = served(resource, base);
    requirePreconditions(request, current, options);
    if (resource.storage === '/namespaces' && PROTECTED_NAMESPACES.has(name))
      throw forbidden(resource, name, 'this namespace may not be deleted');
    const review = admissionRequest({ ...request, dryRun }, 'DELETE', null, current, {
      ...options,
    });
    checkPolicies(api.store, review, request.warn);
    await validate(api.store, review, request.warn);
    const marked = markForDeletion(api, request, base, options);
    if (dryRun || marked === base) return { object: current, gone: marked === null };
    try {
      const written = await api.store.write(key, marked, base);
      return written === null
        ? { object: current, gone: true }
        : { object: served(resource, written), gone: false };
    } catch (error) {
      if (!(error instanceof WriteConflict) || attempt === ATTEMPTS) throw error;
    }
  }
}

function requirePreconditions(
  { resource, name }: WriteRequest,
  current: KubeObject,
  { preconditions }: DeleteOptions,
): void {
  const { uid, resourceVersion } = current.metadata;
  // For a deletion, kube-apiserver's message names the kind instead of the resource.
  const subject = { group: resource.group, plural: resource.kind };
  const differs = (what: string, wanted: string, actual: string | undefined, happened: string) =>
    conflict(
      subject,
      name,
      `the ${what} in the precondition (${wanted}) does not match the ${what} in record (${actual ?? ''}). The object might have been ${happened}`,
    );
  if (preconditions?.uid !== undefined && preconditions.uid !== uid) {
    throw differs('UID', preconditions.uid, uid, 'deleted and then recreated');
  }
  const version = preconditions?.resourceVersion;
  if (version !== undefined && version !== resourceVersion) {
    throw differs('ResourceVersion', version, resourceVersion, 'modified');
  }
}

/**
 * @returns null if the object can be removed now, `current` if it is already marked for deletion,
 * and otherwise a marked copy
 */
function markForDeletion(
  api: Api,
  request: WriteRequest,
  current: KubeObject,
  options: DeleteOptions,
): KubeObject | null {
  const finalizers = new Set(current.metadata.finalizers);
  if (options.propagationPolicy === 'Foreground') finalizers.add(FOREGROUND);
  if (options.propagationPolicy === 'Orphan') finalizers.add(ORPHAN);
  const grace = graceSeconds(request, current, options);
  const isNamespace = request.resource.storage === '/namespaces';
  if (finalizers.size === 0 && grace === 0 && !isNamespace) return null;
  const { metadata } = current;
  const isMarked = metadata.deletionTimestamp !== undefined;
  const addsNoFinalizer = finalizers.size === (metadata.finalizers ?? []).length;
  // A repeated deletion can shorten the grace period, but a longer one alone changes nothing.
  const keepsGracePeriod = (metadata.deletionGracePeriodSeconds ?? 0) <= grace;
  if (isMarked && addsNoFinalizer && keepsGracePeriod) return current;
  const deletionTimestamp = timestamp(api.now() + grace * 1_000);
  const next: KubeObject = {
    ...current,
    metadata: {
      ...metadata,
      deletionTimestamp:
        isMarked && grace > 0 ? (metadata.deletionTimestamp ?? '') : deletionTimestamp,
      deletionGracePeriodSeconds: grace,
      ...(finalizers.size > 0 && { finalizers: [...finalizers] }),
      ...(metadata.generation !== undefined && { generation: metadata.generation + 1 }),
    },
  };
  if (isNamespace)
    next['status'] = {
      ...(isObject(current['status']) && current['status']),
      phase: 'Terminating',
    };
  return next;
}

/** Only a pod that is scheduled and has not terminated gets a grace period. */
function graceSeconds(
  { resource }: WriteRequest,
  object: KubeObject,
  options: DeleteOptions,
): number {
  if (resource.storage !== '/pods') return 0;
  const isScheduled = Boolean(valueAt(object, ['spec', 'nodeName']));
  const phase = valueAt(object, ['status', 'phase']);
  if (!isScheduled || phase === 'Succeeded' || phase === 'Failed') return 0;
  const own = valueAt(object, ['spec', 'terminationGracePeriodSeconds']);
  return options.gracePeriodSeconds ?? (typeof own === 'number' ? own : DEFAULT_GRACE_SECONDS);
}
