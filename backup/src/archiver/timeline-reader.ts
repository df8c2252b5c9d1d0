/** Reads timelines from a store, each of them once, and joins them to their parents. */
import { type Timeline, timelineFolder } from '@radondb/api/backup';
import { EMPTY_GTIDS, isEmptyGtids, parseGtidSet } from '@radondb/api/gtid';
import { codeOf } from '@radondb/runtime';
import { listBackups, listTimelines } from '../backups/catalog.ts';
import { type Origin, readRecords } from '../backups/records.ts';
import type { Store, StoreCall } from '../store/store.ts';
import { readArchive } from './catalog.ts';
import type { Archive } from './chain.ts';
import { findFork, inherit, type TimelineContent } from './lineage.ts';

/** Every method throws a StoreError. */
export class TimelineReader {
  readonly #store: Store;
  readonly #call: StoreCall;
  readonly #read = new Map<string, TimelineContent>();

  constructor(store: Store, call: StoreCall = {}) {
    this.#store = store;
    this.#call = call;
  }

  /** What the folder of the timeline contains. @param archive if the caller has just read it */
  async own(timeline: Timeline, archive?: Archive): Promise<TimelineContent> {
    const [store, call, folder] = [this.#store, this.#call, timelineFolder(timeline)];
    const known = this.#read.get(folder);
    if (known !== undefined) return known;
    // In this order, segments that retention deletes meanwhile are not taken for lost.
    const read = archive ?? (await readArchive(store, folder, call));
    const { backups, unusable } = await listBackups(store, timeline, call);
    const kinds = ['origin', 'retention', 'checks'] as const;
    const records = await readRecords(store, timeline, kinds, call).catch(unlessDenied);
    const content = {
      clusterId: timeline.clusterId,
      backups: backups.filter((it) => it.failure === null).map(({ manifest }) => manifest),
      failed: backups.flatMap(({ manifest, failure: problem }) =>
        problem === null ? [] : [{ manifest, problem }],
      ),
      damaged: unusable.map(({ problem }) => problem),
      archive: { ...read, replayFailures: records?.checks?.replayFailures ?? [] },
      origin: records?.origin,
      pruned: parseGtidSet(records?.retention?.pruned ?? ''),
    };
    this.#read.set(folder, content);
    return content;
  }

  /** The timeline with what it inherits, for as long as its archive reaches back to the fork. */
  async joined(timeline: Timeline, children: readonly string[] = []): Promise<TimelineContent> {
    const own = await this.own(timeline);
    const folder = timelineFolder(timeline);
    if (!isEmptyGtids(own.pruned ?? EMPTY_GTIDS) || children.includes(folder)) return own;
    const origin = own.origin ?? (await this.#findOrigin(timeline, own));
    if (origin === undefined) return own;
    const parent = await this.joined(origin.parent, [...children, folder]).catch(unlessDenied);
    return parent === undefined ? { ...own, origin } : inherit({ ...own, origin }, parent);
  }

  async #findOrigin(timeline: Timeline, own: TimelineContent): Promise<Origin | undefined> {
    if (own.backups.length > 0) return undefined;
    const others: TimelineContent[] = [];
    for (const other of await listTimelines(this.#store, timeline, this.#call))
      if (other.clusterId !== timeline.clusterId) others.push(await this.own(other));
    const found = findFork(own, others);
    if (found === undefined) return undefined;
    const { clusterId, ...fork } = found;
    return { parent: { namespace: timeline.namespace, name: timeline.name, clusterId }, ...fork };
  }
}

/** A record in a cold storage class, or a parent under another policy, must not stop a restore. */
function unlessDenied(error: unknown): undefined {
  if (codeOf(error) !== 'STORE_DENIED') throw error;
}
