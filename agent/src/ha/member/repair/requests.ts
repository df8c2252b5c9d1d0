/**
 * The one place that accepts requests to replace this member's data. A request changes nothing on
 * disk. `core/member-step.ts` decides when to act on it, and `rewind.ts` or `clone.ts` does so.
 * The lead of a migration copies its source instead. A restore and its undo replace the data before
 * the member starts (mysqld/files/pre-recovery-disk.ts).
 */

import type { GtidSet } from '@radondb/api';
import type { ForceApplyReport } from '@radondb/api/agent-protocol';
import type { Logger } from '@radondb/runtime';
import { countsAsCloning } from '../../core/clone.ts';
import type { Copy } from './copy.ts';

export const REPAIR_REASONS = [
  // The disk is empty, or the lead of a standby has no transactions. It needs no precondition.
  'NoData',
  // An in-place restore has started a new timeline on another member.
  'ClusterRestored',
  // The user asked, and W other voters have everything that this member has (I13).
  'UserRequest',
  // The rows may not match the GTID set (disk/unsound.ts). I13 applies, except on a standby.
  'InconsistentData',
  // The member has executed void transactions (I4). A former primary tries a rewind first.
  'ErrantTransactions',
  // The rewind was refused, failed, or rolled back other transactions than intended.
  'RewindFailed',
  // mysqld reports corruption, or its binlogs or relay logs cannot be read.
  'DataDamaged',
  // The installed MySQL series cannot open the data directory.
  'IncompatibleSeries',
  // mysqld has not started for ten minutes. The request is withdrawn if the clone fails.
  'StartKeepsFailing',
  // The source has purged binlogs that this member needs. A lead tries the archive first.
  'BinlogsPurged',
  // The applier cannot finish an XA transaction that crash recovery has lost here.
  'XaTransactionMissing',
  // The applier cannot create a table because of `disabled_storage_engines`.
  'StorageEngineDisabled',
] as const;

export type RepairReason = (typeof REPAIR_REASONS)[number];

const ROUTINE: readonly RepairReason[] = ['NoData', 'ClusterRestored', 'UserRequest'];

export class RepairRequests {
  /** Why a clone or a rewind is needed, as the status shows it; null if neither is. */
  why: string | null = null;
  /** The ID of a rebuild that the user has requested, until it is done. */
  requestId: string | null = null;
  errant: string | null = null;
  /** The errant transactions are in the binlog of a former primary that has not started since. */
  mayRewind = false;
  /** The clone is an attempt to get mysqld started, and replaces data that may be good. */
  isTrial = false;
  /** In this epoch the primary is unsound too, so the data stays until the user decides. */
  deferredInEpoch: number | null = null;
  /** The data can still replicate and acknowledge, so I13 applies. */
  isVoluntary = false;
  /** Unlike a request, it outlasts its epoch. */
  copy: Copy | null = null;
  readonly #failedDonors = new Set<string>();
  /** The replicas that are not cloned again until the primary has been tried. */
  readonly failedDonors: ReadonlySet<string> = this.#failedDonors;
  /** Clones of replicas that have failed in a row. */
  donorFailures = 0;
  #isRebuildingLead = false;
  progress: string | null = null;
  clonedAtMs = Number.NEGATIVE_INFINITY;
  /** The user's permission to ignore row conflicts: until a later epoch opens, or `untilMs`. */
  forceApply: {
    readonly report: ForceApplyReport;
    readonly afterEpoch: number;
    readonly untilMs: number;
  } | null = null;
  readonly #counts = new Map(REPAIR_REASONS.map((reason) => [reason, 0]));
  readonly counts: ReadonlyMap<RepairReason, number> = this.#counts;
  readonly #log: Logger;
  #counted: RepairReason | null = null;
  #mayUseArchive = false;

  constructor(log: Logger) {
    this.#log = log;
  }

  get isCloning(): boolean {
    return this.#isRebuildingLead || (this.copy !== null && countsAsCloning(this.copy, this.why));
  }

  request(reason: RepairReason, why: string, fields: object = {}): void {
    const isVoluntary = reason === 'UserRequest' || reason === 'InconsistentData';
    // The copy that is under way fulfills it.
    if (isVoluntary && this.copy !== null) return;
    this.why = why;
    this.isVoluntary = isVoluntary;
    if (reason === 'StartKeepsFailing') this.isTrial = true;
    if (reason === 'BinlogsPurged') this.#mayUseArchive = true;
    this.record(reason, why, fields);
  }

  requestByUser(id: string): void {
    this.requestId = id;
    this.request('UserRequest', 'a rebuild was requested', { id });
  }

  requestForErrant(gtids: GtidSet, { mayRewind = false } = {}): void {
    this.errant = String(gtids);
    this.mayRewind ||= mayRewind;
    this.request('ErrantTransactions', `has errant transactions ${gtids}`, { void: this.errant });
  }

  /** Logs and counts a reason once. Empty or outdated data is replaced without a `request`. */
  record(reason: RepairReason, why: string, fields: object = {}): void {
    if (this.#counted === reason) return;
    this.#counted = reason;
    this.#counts.set(reason, (this.#counts.get(reason) ?? 0) + 1);
    const level = ROUTINE.includes(reason) ? 'info' : 'warn';
    this.#log[level]({ reason, why, ...fields }, 'this member needs a rewind or rebuild');
  }

  /** Reports errant transactions without requesting a repair. Null clears them. */
  recordErrant(gtids: string | null): void {
    this.errant = gtids;
  }

  defer(epoch: number): void {
    this.deferredInEpoch = epoch;
  }

  /** A rewind is tried once: a refusal would be repeated, and a clone always works. */
  takeRewindAttempt(): void {
    this.mayRewind = false;
  }

  /** Returns true once after the source was found to have purged binlogs. */
  takeArchiveAttempt(): boolean {
    const mayUse = this.#mayUseArchive;
    this.#mayUseArchive = false;
    return mayUse;
  }

  markCloning(isCloning: boolean): void {
    this.#isRebuildingLead = isCloning;
    if (!isCloning) this.progress = null;
  }

  beginCopy(copy: Copy): void {
    this.copy = copy;
  }

  /** Lets the member replicate with its old data during the copy, unless that is known to fail. */
  useOldData(): void {
    const { copy } = this;
    if (copy === null || copy.usesOldData || (this.why !== null && !this.isVoluntary)) return;
    copy.usesOldData = true;
    this.withdraw();
    this.#log.info({}, 'commits may need this member; using its old data until the clone ends');
  }

  endCopy(failedDonor: string | null): void {
    this.copy = null;
    // The controller repeats a request that has ended during the copy, which checks I13 again.
    if (this.why === null) this.requestId = null;
    this.donorFailures = failedDonor === null ? 0 : this.donorFailures + 1;
    if (failedDonor === null) this.#failedDonors.clear();
    else this.#failedDonors.add(failedDonor);
  }

  /** Deletes the copy in the background, and withdraws the request. */
  cancelCopy(why: string): void {
    if (this.copy === null) return;
    this.#log.warn({ why }, 'canceling the clone');
    this.copy.abort(why);
    this.endCopy(null);
    this.withdraw();
  }

  recordProgress(progress: string): void {
    this.progress = progress;
  }

  recordClone(nowMs: number): void {
    this.clonedAtMs = nowMs;
  }

  recordForceApply(permission: RepairRequests['forceApply']): void {
    this.forceApply = permission;
  }

  /** Withdraws the request. The member continues with the data that it has now. */
  withdraw(): void {
    this.why = null;
    if (this.copy === null) this.requestId = null;
    this.isVoluntary = false;
    this.isTrial = false;
    this.#counted = null;
  }

  /** The data or the epoch has changed, so what was found before no longer applies. */
  reset(): void {
    this.withdraw();
    this.errant = null;
    this.mayRewind = false;
    this.#mayUseArchive = false;
  }
}
