/**
 * A member's durable state, such as its promise and any data loss. Updates are atomic. The record
 * is kept small, because a change of primary waits until it is synced.
 */
import { randomUUID } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { type Home, isEarlierIncarnation } from '@radondb/api';
import type { SiteIdentity } from '../core/site.ts';
import type { Silence } from '../core/voter-change.ts';
import { newestOf, readBytes, TwoSlotFile } from './two-slot-file.ts';
import type { UnsoundFields } from './unsound.ts';
import type { MountIdentity } from './volume.ts';

export interface MemberRecord extends UnsoundFields, MountIdentity {
  readonly formatVersion: 1;
  readonly clusterId: string;
  readonly member: string;
  /** Where the disk was last used. */
  readonly home?: Home | undefined;
  /** Identity of this disk. */
  readonly incarnation: string;
  /** Highest epoch promised (I3). */
  readonly promise: number;
  /** The epoch in which mysqld became writable, until it switches over or replicates (I9, X1). */
  readonly inService: number | null;
  /** The last epoch in which this disk was the primary. A clone clears it (I8). */
  readonly lastPrimaryEpoch: number | null;
  /** If acknowledged writes may be lost, the highest epoch that they can belong to (I8). */
  readonly amnesiaSinceEpoch: number | null;
  /** The unapplied part of the relay log may not have reached the disk (I8). */
  readonly sawWriteError?: boolean;
  /** A reboot or a new mount set `amnesiaSinceEpoch`, which may be too low until `boundByLog` corrects it. */
  readonly rebooted: boolean;
  /** The kernel's boot ID at the last write. If it changes, unsynced writes may be lost (I8). */
  readonly bootId: string;
  /** mysqld is stopped and its files are synced, so a reboot loses nothing. A start clears it. */
  readonly stoppedAndSynced: boolean;
  /** Every transaction was synced before it was acknowledged (`durability: strict`). */
  readonly syncsRelayLog?: boolean;
  readonly clonedSince: boolean;
  /** Highest config version acted on (I12). */
  readonly configVersion: number;
  /** A leaving voter must not acknowledge in this epoch until this config version (I12). */
  readonly silence: Silence | null;
  /** The member has had data, so an empty data directory means data loss, not a first start. */
  readonly hadData: boolean;
  /** The last planned stop did not finish cleanly. `count` includes those directly before it. */
  readonly uncleanStop?: { readonly atMs: number; readonly count: number } | undefined;
  /** The last requested stop of the whole cluster that this member took part in. */
  readonly clusterStop?: { readonly epoch: number; readonly atMs: number };
  /** The member is manually fenced. */
  readonly fencedByHand?: boolean;
  /** A recovery from this disk is pending, so this member may bootstrap the cluster log alone. */
  readonly founds?: { readonly epoch: number } | null;
  /** The last `Cluster.memberSince` that `amnesiaAfterRejoin` processed. Defaults to 0. */
  readonly memberSince?: number;
  /** The ID of the last completed rebuild that a user requested. */
  readonly rebuilt?: string;
  /** A restore has replaced the cluster's data, so this member must be cloned. */
  readonly outdated?: boolean;
  /** The site's role as last seen in the cluster log, so that a recovery cannot promote it. */
  readonly site?: SiteIdentity | undefined;
  /** The relay log may hold unfiltered transactions of a migration's source (M3). */
  readonly followsSource?: boolean;
  /** The Service `NAME-primary` may route to this member's pod. */
  readonly inWriteService?: boolean;
  /** The `server_uuid` that the last renewal at startup assigned, and those before it (I11). */
  readonly serverUuids?: readonly string[];
  /** The volume has gone back in time, so the next start discards the raft log (I14). */
  readonly wentBack?: boolean;
}

/** The file is unreadable or belongs to another member, so the agent refuses to start. */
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

  /** @throws MemberFileError if the file is damaged, too new, or of another member or cluster */
  static async open(identity: {
    readonly directory: string;
    readonly clusterId: string;
    readonly member: string;
    readonly bootId: string;
    readonly mount?: MountIdentity;
    /** A separation has assigned the disk to this cluster, so `comeBack` converts it too. */
    readonly isTakenOver?: boolean;
    /** Converts a record that was written before a recovery of the cluster. */
    readonly comeBack?: (record: MemberRecord) => Promise<MemberRecord>;
  }): Promise<MemberFile> {
    const directory = join(identity.directory, 'agent');
    await mkdir(directory, { recursive: true });
    const path = memberFileIn(identity.directory);
    const read = await readRecord(path);
    const isEarlier =
      read !== null &&
      (identity.isTakenOver || isEarlierIncarnation(read.clusterId, identity.clusterId));
    const found = isEarlier && identity.comeBack ? await identity.comeBack(read) : read;
    if (found !== null) assertOwner(found, identity, path);
    const record =
      found === null
        ? { ...firstRecord(identity), ...identity.mount }
        : {
            ...found,
            ...amnesiaAfterBoot(found, identity.bootId, identity.mount),
            ...identity.mount,
          };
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
      // `markWriteError` may have changed the record meanwhile.
      this.#record = { ...this.#record, ...change };
    });
    // Only the next update waits for the copy to the second slot.
    this.#writing = written.then(() => this.#file.copy()).catch(() => undefined);
    return written;
  }

  /** Takes effect at once, because the disk may be unable to store it. */
  markWriteError(): Promise<void> {
    this.#record = { ...this.#record, sawWriteError: true };
    return this.update({ sawWriteError: true });
  }

  /** Records that the disk may lack transactions that it acknowledged up to `epoch` (I8). */
  markAmnesiac(epoch: number): Promise<void> {
    return this.update({ amnesiaSinceEpoch: Math.max(epoch, this.record.amnesiaSinceEpoch ?? 0) });
  }
}

function firstRecord(
  identity: Pick<MemberRecord, 'clusterId' | 'member' | 'bootId'>,
): MemberRecord {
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

/** Whether every write that this member acknowledged would survive a power loss now (I8). */
export function isOnDisk(record: MemberRecord): boolean {
  return record.stoppedAndSynced || !record.hadData || record.syncsRelayLog === true;
}

/** Whether the disk may lack a transaction that this member has acknowledged (I8). */
export function isAmnesiac(record: MemberRecord): boolean {
  return record.amnesiaSinceEpoch !== null || record.sawWriteError === true;
}

/** A reboot or a new mount may have lost unsynced writes of any epoch up to the promised one (I8). */
export function amnesiaAfterBoot(
  record: MemberRecord,
  bootId: string,
  { podUid, mountId }: MountIdentity = record,
): Partial<MemberRecord> {
  // Older agents stored neither. In Kubernetes, a newer agent always runs in a new pod.
  const isSameMount = record.podUid === podUid && (record.mountId ?? mountId) === mountId;
  if (record.bootId === bootId && isSameMount) return {};
  if (isOnDisk(record)) return { bootId };
  const amnesiaSinceEpoch = Math.max(record.promise, record.amnesiaSinceEpoch ?? 0);
  return { bootId, amnesiaSinceEpoch, rebooted: true };
}

/**
 * While an agent hangs, its receiver can reconnect to a re-elected primary and acknowledge writes
 * beyond the promised epoch. Once the log has caught up, the last opened epoch is a safe bound,
 * because later epochs have no client writes.
 */
export function boundByLog(record: MemberRecord, openedEpoch: number): Partial<MemberRecord> {
  if (!record.rebooted) return {};
  const since = record.amnesiaSinceEpoch;
  const amnesiaSinceEpoch = since === null ? null : Math.max(since, openedEpoch);
  return { rebooted: false, amnesiaSinceEpoch };
}

/**
 * If the member has rejoined raft, another disk may have acknowledged writes in its name, up to
 * `epoch` (X14). The primary of any later epoch knows about the replacement from its start.
 */
export function amnesiaAfterRejoin(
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

function assertOwner(
  record: MemberRecord,
  { clusterId, member }: { readonly clusterId: string; readonly member: string },
  path: string,
): void {
  if (record.clusterId === clusterId && record.member === member) return;
  throw new MemberFileError(
    `${path} belongs to ${record.member} of cluster ${record.clusterId}, not to ${member} of ${clusterId}. If that data is not needed, delete the claim data-${member} and the pod`,
  );
}

export function memberFileIn(directory: string): string {
  return join(directory, 'agent', 'member.json');
}

export async function readRecord(path: string): Promise<MemberRecord | null> {
  const bytes = await readBytes(path).catch((cause: unknown) => {
    throw new MemberFileError(`cannot read ${path}`, { cause });
  });
  if (bytes === null) return null;
  let record: MemberRecord;
  try {
    // The older format is plain JSON without slots.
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
  // Older records lack these fields.
  return { ...record, silence: record.silence ?? null, rebooted: record.rebooted ?? false };
}
