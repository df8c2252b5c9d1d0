/**
 * What a timeline says about itself, so that a recovery needs no Kubernetes object. Each kind of
 * record is replaced as a whole, under a new key. See docs/reference/backup-format.md.
 */
import { createHash } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { isRecord, type MysqlCluster } from '@radondb/api';
import { type KeepRule, type Timeline, timelineFolder } from '@radondb/api/backup';
import { codeOf } from '@radondb/runtime';
import { readObject, type Store, type StoreCall } from '../store/store.ts';
import { decodeObject, encodeObject } from './codec.ts';

const FORMAT = 1;
const NAME = /\/([a-z]+)-(\d{8}T\d{9}Z)-([0-9a-f]{32})\.json(\.zst\.age)?$/;
const LISTINGS = 3;
const MAX_REPLAY_FAILURES = 20;

/** Where the data of a timeline came from. */
export interface Origin {
  readonly parent: Timeline;
  /** The transactions that the timeline took over from its parent. */
  readonly forkGtids: string;
  /** When the timeline began, in Unix milliseconds. */
  readonly atMs: number;
}

/** A transaction of the archive that MySQL could not apply. */
export interface ReplayFailure {
  readonly gtid: string;
  /** Its commit time, in Unix milliseconds. */
  readonly atMs: number;
}

export interface Records {
  readonly origin: Origin;
  /** The cluster runs on an older copy of the volumes of timeline `replaces`, since `atMs`. */
  readonly replacement: { readonly replaces: string; readonly atMs: number };
  readonly retention: {
    /** `seenAtMs` is the last time that the BackupSchedule was known to exist. */
    readonly schedules: readonly (KeepRule & { readonly seenAtMs: number })[];
    /** Segments with only these transactions have been deleted on purpose. */
    readonly pruned: string;
    /** The IDs of the backups that the last run deleted. */
    readonly deleted: readonly string[];
  };
  readonly checks: {
    /** The segments that were stored before this time, by the store's clock, have been read. */
    readonly untilMs: number;
    readonly replayFailures: readonly ReplayFailure[];
  };
  readonly cluster: {
    readonly spec: MysqlCluster['spec'];
    /** The age public keys that the record is encrypted for. */
    readonly recipients: readonly string[];
  };
}

type Kind = keyof Records;
type Call = StoreCall & { readonly identities?: readonly string[] | undefined };

/**
 * The newest intact record of each kind that has one.
 * @throws StoreError, or BackupError KeyInvalid for an encrypted record
 */
export async function readRecords<Wanted extends Kind>(
  store: Store,
  timeline: Timeline,
  kinds: readonly Wanted[],
  call: Call = {},
): Promise<Partial<Pick<Records, Wanted>>> {
  const found: Record<string, unknown> = {};
  // A writer deletes the previous record as soon as it has stored the next one.
  for (let listing = 1; listing <= LISTINGS; listing += 1) {
    let wasReplaced = false;
    for (const entry of (await listRecords(store, timeline, call)).toReversed()) {
      if (entry.kind in found || !kinds.some((kind) => kind === entry.kind)) continue;
      const stored = await readObject(store, entry.key, call);
      wasReplaced ||= stored === null;
      const value = stored === null ? undefined : await decode(entry, stored, call);
      if (value !== undefined) found[entry.kind] = value;
    }
    if (!wasReplaced) break;
  }
  return found as Partial<Pick<Records, Wanted>>;
}

/** Stores nothing if the newest record of this kind has the same content. @throws StoreError */
export async function writeRecord<Written extends Kind>(
  store: Store,
  timeline: Timeline,
  [kind, value]: readonly [Written, Records[Written]],
  call: StoreCall = {},
): Promise<void> {
  const json = Buffer.from(`${JSON.stringify({ format: FORMAT, ...value }, null, 2)}\n`);
  const digest = digestOf(json);
  const earlier = (await listRecords(store, timeline, call)).filter((it) => it.kind === kind);
  if (earlier.at(-1)?.digest === digest) return;
  const recipients = 'recipients' in value ? value.recipients : [];
  // The key must sort last, even if the previous writer's clock was ahead.
  const atMs = Math.max(Date.now(), (earlier.at(-1)?.atMs || 0) + 1);
  const time = new Date(atMs).toISOString().replaceAll(/[-:.]/g, '');
  const key = `${recordsFolder(timeline)}${kind}-${time}-${digest}.json`;
  if (recipients.length === 0) await store.put(key, json, call);
  else await store.put(`${key}.zst.age`, encodeObject([json], { recipients }), call);
  // Readers take the newest record, so a store may refuse these deletions.
  for (const it of earlier) await store.delete(it.key, call).catch(() => {});
}

/** @throws StoreError */
export async function updateChecks(
  store: Store,
  timeline: Timeline,
  change: (checks: Records['checks']) => Partial<Records['checks']>,
  call: StoreCall,
): Promise<void> {
  const stored = await readRecords(store, timeline, ['checks'], call);
  const { checks = { untilMs: 0, replayFailures: [] } } = stored;
  const { untilMs, replayFailures } = { ...checks, ...change(checks) };
  const distinct = new Map(replayFailures.map((it) => [it.gtid, it])).values();
  const next = { untilMs, replayFailures: [...distinct].slice(-MAX_REPLAY_FAILURES) };
  await writeRecord(store, timeline, ['checks', next], call);
}

interface Entry {
  readonly key: string;
  readonly kind: string;
  readonly atMs: number;
  readonly digest: string;
  readonly isEncrypted: boolean;
}

function recordsFolder(timeline: Timeline): string {
  return `${timelineFolder(timeline)}records/`;
}

async function listRecords(store: Store, timeline: Timeline, call: StoreCall): Promise<Entry[]> {
  const entries: Entry[] = [];
  for await (const { key } of store.list(recordsFolder(timeline), call)) {
    const [, kind, time = '', digest = '', suffix] = NAME.exec(key) ?? [];
    const atMs = Date.parse(time.replace(/(....)(..)(..T..)(..)(..)/, '$1-$2-$3:$4:$5.'));
    if (kind !== undefined)
      entries.push({ key, kind, atMs, digest, isEncrypted: suffix !== undefined });
  }
  return entries;
}

/**
 * Returns undefined if the record is damaged or has another format. The digest is unkeyed, so it
 * detects damage but not forgery. The fields are not validated: writers of the store are trusted.
 */
async function decode(entry: Entry, stored: Buffer, { identities }: Call): Promise<unknown> {
  let json = stored;
  if (entry.isEncrypted) {
    const chunks = decodeObject(ReadableStream.from([stored]), { name: entry.key, identities });
    try {
      json = await buffer(chunks);
    } catch (error) {
      if (codeOf(error) !== 'BackupDamaged') throw error;
    }
  }
  const value: unknown = digestOf(json) === entry.digest ? JSON.parse(json.toString()) : null;
  if (!isRecord(value) || value['format'] !== FORMAT) return undefined;
  const { format: _format, ...fields } = value;
  return fields;
}

/** The end of the key of a record, a segment or a marker. */
export function digestOf(content: Buffer | string): string {
  return createHash('sha256').update(content).digest('hex').slice(0, 32);
}
