/**
 * What a member must not forget: its promise, whether its mysqld was in service, whether it lost data. One small record, on the disk before
 * `update` resolves: a change of primary waits for it. A crash leaves the old or the new one.
 */
import { randomUUID } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { isEarlierIncarnation } from '@radondb/api';
import type { SiteIdentity } from '../core/site.ts';
import type { Silence } from '../core/voter-change.ts';
import { newestOf, readBytes, TwoSlotFile } from './two-slot-file.ts';
import type { UnsoundFields } from './unsound.ts';

export interface MemberRecord extends UnsoundFields {
  readonly formatVersion: 1;
  readonly clusterId: string;
  readonly member: string;
  /** Identity of this disk. */
  readonly incarnation: string;
  /** Highest epoch promised (I3). */
  readonly promise: number;
  /** Epoch for which mysqld was made writable here, until it was handed over or follows again (I9, X1). */
  readonly inService: number | null;
  /** The epoch that this disk was primary of, not cloned since (I8). */
  readonly lastPrimaryEpoch: number | null;
  /** Set when this disk may have lost what it acknowledged, with the highest epoch it can have been connected in (I8). */
  readonly amnesiaSinceEpoch: number | null;
  /** Amnesiac by a boot, and the log was not looked at since: the epoch above may be too low (`boundByLog`). */
  readonly rebooted: boolean;
  /** The boot in which the files were last written; another one now means that unsynced writes may be gone (I8). */
  readonly bootId: string;
  /** mysqld was stopped and its files synced: another boot then is no amnesia. Cleared before every start. */
  readonly stoppedAndSynced: boolean;
  /** Everything received since its files were whole was on the disk before it was acknowledged (`durability: strict`); absent: no. */
  readonly syncsRelayLog?: boolean;
  readonly clonedSince: boolean;
  /** Highest config version acted on (I12). */
  readonly configVersion: number;
  /** It is to leave: it acknowledges nothing in that epoch before the voters have that version (I12). */
  readonly silence: Silence | null;
  /** A server was initialised or cloned here once: an empty folder then is a loss, not a first start. */
  readonly hadData: boolean;
  /** A person keeps clients out; absent: no. */
  readonly fencedByHand?: boolean;
  /** The cluster begins anew with this disk, and has not yet: its log may be begun by this member alone. Absent or null: it has, or never did. */
  readonly founds?: { readonly epoch: number } | null;
  /** `Cluster.memberSince` of this member when its disk was last judged by it; absent: 0. */
  readonly memberSince?: number;
  /** ID of the latest rebuild that a person asked for and that was done; absent: none. */
  readonly rebuilt?: string;
  /** A restore has replaced the cluster's data, so this copy must be cloned. Absent: no. */
  readonly outdated?: boolean;
  /** The site's role as last seen in the cluster log, so that a recovery cannot promote it. */
  readonly site?: SiteIdentity | undefined;
  /** The relay log may hold unfiltered transactions of a migration's source (M3). Absent: no. */
  readonly followsSource?: boolean;
  /** `NAME-primary` may lead to this member's pod. Absent: no. */
  readonly inWriteService?: boolean;
}

/** The file is not this member's, or cannot be read. The agent does not start on it. */
export class MemberFileError extends Error {
  override readonly name = 'MemberFileError';
  readonly code = 'MEMBER_FILE';
}

export class MemberFile {
  readonly #file: TwoSlotFile;
  #record: MemberRecord;
  #writing: Promise<void> = Promise.resolve();

  private constructor(file: TwoSlotFile, record: MemberRecord) {
    this.#file = file;
    this.#record = record;
  }

  /** @throws MemberFileError when the file is of another cluster or member, of a newer format, or damaged. */
  static async open(identity: {
    readonly directory: string;
    readonly clusterId: string;
    readonly member: string;
    readonly bootId: string;
    /** What becomes of a record from before a recovery of the cluster. */
    readonly comeBack?: (record: MemberRecord) => Promise<MemberRecord>;
  }): Promise<MemberFile> {
    const directory = join(identity.directory, 'agent');
    await mkdir(directory, { recursive: true });
    const path = join(directory, 'member.json');
    const read = await readRecord(path);
    const isEarlier = read !== null && isEarlierIncarnation(read.clusterId, identity.clusterId);
    const found = isEarlier && identity.comeBack ? await identity.comeBack(read) : read;
    if (found !== null) mustBeOf(found, identity, path);
    const record =
      found === null
        ? firstRecord(identity)
        : { ...found, ...amnesiaAfterBoot(found, identity.bootId) };
    return new MemberFile(await TwoSlotFile.create(path, JSON.stringify(record)), record);
  }

  get record(): MemberRecord {
    return this.#record;
  }

  /** Resolves when the change is on disk. Changes are written in the order of the calls. */
  update(change: Partial<MemberRecord>): Promise<void> {
    const written = this.#writing.then(async () => {
      const merged = { ...this.#record, ...change };
      if (merged.promise < this.#record.promise)
        throw new MemberFileError('the promised epoch must not decrease');
      await this.#file.write(JSON.stringify(merged));
      this.#record = merged;
    });
    // Nobody waits for the copy but the next change.
    this.#writing = written.then(() => this.#file.copy()).catch(() => undefined);
    return written;
  }
}

function firstRecord(identity: {
  clusterId: string;
  member: string;
  bootId: string;
}): MemberRecord {
  return {
    formatVersion: 1,
    clusterId: identity.clusterId,
    member: identity.member,
    incarnation: randomUUID(),
    promise: 0,
    inService: null,
    lastPrimaryEpoch: null,
    amnesiaSinceEpoch: null,
    rebooted: false,
    bootId: identity.bootId,
    stoppedAndSynced: false,
    clonedSince: false,
    configVersion: 0,
    silence: null,
    hadData: false,
  };
}

/** Whether a power loss now would cost nothing that this disk ever acknowledged (I8). */
export function isOnDisk(record: MemberRecord): boolean {
  return record.stoppedAndSynced || !record.hadData || record.syncsRelayLog === true;
}

/** I8: after another boot, what was not synced may be gone; a promise bounds the epochs it can have been connected in. */
export function amnesiaAfterBoot(record: MemberRecord, bootId: string): Partial<MemberRecord> {
  if (record.bootId === bootId) return {};
  if (isOnDisk(record)) return { bootId };
  const amnesiaSinceEpoch = Math.max(record.promise, record.amnesiaSinceEpoch ?? 0);
  return { bootId, amnesiaSinceEpoch, rebooted: true };
}

/**
 * Its promise does not bound the epochs in which its mysqld acknowledged while its agent hung: the receiver goes on dialling a server that
 * can have become primary again. The last epoch that opened does, once the log has caught up; later ones have no client's writes.
 */
export function boundByLog(record: MemberRecord, openedEpoch: number): Partial<MemberRecord> {
  if (!record.rebooted) return {};
  const since = record.amnesiaSinceEpoch;
  const amnesiaSinceEpoch = since === null ? null : Math.max(since, openedEpoch);
  return { rebooted: false, amnesiaSinceEpoch };
}

/**
 * X14: raft has taken this member in anew, and another disk may have stood for it in between, and acknowledged what this one lacks: until the primary of `epoch`
 * hears of it. One of a later epoch knows it from the beginning.
 */
export function sinceJoined(
  record: MemberRecord,
  memberSince: number,
  epoch: number,
): Partial<MemberRecord> {
  if (memberSince === (record.memberSince ?? 0)) return {};
  if (!record.hadData) return { memberSince };
  return {
    memberSince,
    amnesiaSinceEpoch: Math.max(epoch, record.amnesiaSinceEpoch ?? 0),
  };
}

function mustBeOf(
  record: MemberRecord,
  { clusterId, member }: { readonly clusterId: string; readonly member: string },
  path: string,
): void {
  if (record.clusterId === clusterId && record.member === member) return;
  throw new MemberFileError(
    `${path} belongs to ${record.member} of cluster ${record.clusterId}, not to ${member} of ${clusterId}. If that data is not needed, delete the claim data-${member} and the pod`,
  );
}

export async function readRecord(path: string): Promise<MemberRecord | null> {
  const bytes = await readBytes(path).catch((cause: unknown) => {
    throw new MemberFileError(`cannot read ${path}`, { cause });
  });
  if (bytes === null) return null;
  let record: MemberRecord;
  try {
    // One JSON text alone: written before there were two slots.
    record = JSON.parse(newestOf(bytes) ?? bytes.toString()) as MemberRecord;
  } catch (cause) {
    throw new MemberFileError(
      `${path} is damaged. It holds this member's election state; without it the member must rejoin with an empty volume`,
      { cause },
    );
  }
  if (record.formatVersion !== 1) {
    throw new MemberFileError(
      `${path} has format ${String(record.formatVersion)}; this version reads 1: use the version that wrote it, or a newer one`,
    );
  }
  // Written before voters could leave.
  return { ...record, silence: record.silence ?? null, rebooted: record.rebooted ?? false };
}
