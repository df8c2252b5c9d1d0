/** Deletes the scratch clusters that table restores and drills have left. */
import {
  claimName,
  DRILL_LABEL,
  EXPIRES_AFTER,
  IN_USE,
  type MysqlCluster,
  possibleMembers,
} from '@radondb/api';
import { storePathOf } from '@radondb/api/v1';
import {
  type EventRecorder,
  isConflict,
  isNotFound,
  type KubeObject,
  type KubeWriter,
  keyOf,
} from '@radondb/kube';
import { expiryOf, scratchOf } from '@radondb/kube/clusters';
import { BACKUPS, MYSQL_CLUSTERS, PERSISTENT_VOLUME_CLAIMS } from '@radondb/kube/resources';
import { EVENT_REASONS, type EventReason } from '../actions.ts';
import type { ObserveDeps } from '../observe.ts';

const WATCHED_MS = 15 * 60_000;

/**
 * The times in the object come from other clocks, so this controller must also have seen for itself
 * that nobody renews `IN_USE`. Pure.
 * @param unchangedMs how long it has seen the present value, on a monotonic clock
 */
export function hasExpired(cluster: MysqlCluster, nowMs: number, unchangedMs: number): boolean {
  const expiry = expiryOf(cluster);
  if (expiry === null || typeof expiry === 'string') return false;
  return nowMs > expiry.atMs && unchangedMs >= Math.min(expiry.lifetimeMs, WATCHED_MS);
}

export interface ExpiryDeps extends Pick<ObserveDeps, 'read' | 'now' | 'backupsOf'> {
  readonly client: Pick<KubeWriter, 'delete'>;
  readonly events: EventRecorder<EventReason>;
  /** Default: `performance.now`. */
  readonly monotonicMs?: () => number;
}

export class ScratchExpiry {
  readonly #deps: ExpiryDeps;
  readonly #seen = new Map<string, { readonly use: string; readonly sinceMs: number }>();

  constructor(deps: ExpiryDeps) {
    this.#deps = deps;
  }

  forget(key: string): void {
    this.#seen.delete(key);
  }

  /** @returns whether the cluster had expired, so that nothing else is to be done for it */
  async deleteIfExpired(object: KubeObject, signal: AbortSignal): Promise<boolean> {
    const { client, now, monotonicMs = () => performance.now() } = this.#deps;
    const { metadata } = object;
    const { uid, resourceVersion, annotations = {} } = metadata;
    if (scratchOf(metadata) === null) return false;
    const [key, use] = [keyOf(metadata), `${uid} ${annotations[IN_USE]}`];
    const before = this.#seen.get(key);
    const sinceMs = before?.use === use ? before.sinceMs : monotonicMs();
    this.#seen.set(key, { use, sinceMs });
    const cluster = object as KubeObject & MysqlCluster;
    if (!hasExpired(cluster, now(), monotonicMs() - sinceMs)) return false;
    try {
      // The cache may lack a renewal, the start of a swap, or a request to keep the cluster.
      const preconditions = { uid, resourceVersion };
      await client.delete(MYSQL_CLUSTERS, metadata, { signal, preconditions });
    } catch (error) {
      if (isConflict(error) || isNotFound(error)) return true;
      throw error;
    }
    const left = [...this.#keptClaims(object), ...(await this.#deleteBackups(object, signal))];
    const store = scratchOf(metadata)?.drill === undefined ? undefined : cluster.spec.backup?.store;
    const note = [
      `Deleted the scratch cluster, which was last used at ${annotations[IN_USE]} and expired ${annotations[EXPIRES_AFTER]} later.`,
      ...(store ? [`Delete ${storePathOf(store)}/ from the backup store if it exists.`] : []),
      ...(left.length > 0 ? [`These objects remain: ${left.join(', ')}.`] : []),
    ].join(' ');
    const reason = EVENT_REASONS.scratchExpired;
    this.#deps.events.record({ regarding: object, type: 'Normal', reason, action: 'Delete', note });
    return true;
  }

  /** Kubernetes deletes the claims that the cluster owns. */
  #keptClaims({ metadata: { name, namespace = 'default', uid } }: KubeObject): readonly string[] {
    return possibleMembers(name)
      .flatMap(
        (it) => this.#deps.read(PERSISTENT_VOLUME_CLAIMS, { namespace, name: claimName(it) }) ?? [],
      )
      .filter(({ metadata }) => !metadata.ownerReferences?.some((owner) => owner.uid === uid))
      .map(({ metadata }) => `PersistentVolumeClaim ${metadata.name}`);
  }

  /**
   * A Backup has no owner. Only that of the drill is deleted, and never one that a user has taken.
   * @returns those that remain
   */
  async #deleteBackups(cluster: KubeObject, signal: AbortSignal): Promise<readonly string[]> {
    const { client, backupsOf } = this.#deps;
    const drill = cluster.metadata.labels?.[DRILL_LABEL];
    const left: string[] = [];
    for (const { metadata } of backupsOf?.(cluster) ?? []) {
      const isGone =
        drill !== undefined &&
        metadata.labels?.[DRILL_LABEL] === drill &&
        (await client
          .delete(BACKUPS, metadata, { signal, preconditions: { uid: metadata.uid } })
          .then(() => true, isNotFound));
      if (!isGone) left.push(`Backup ${metadata.name}`);
    }
    return left;
  }
}
