/**
 * When a replica may replace its data with a clone of a healthy primary (I13). Pure.
 *
 * A replica whose applier has stopped still receives and acknowledges, so writes continue, but it
 * cannot be promoted. A clone takes it past the failing transaction without skipping anything.
 */
import { containsGtids, equalGtids, type GtidSet } from '@radondb/api';

/** The report of another voter that is not the primary. */
export interface OtherReplica {
  readonly name: string;
  /** Member state and its explanation, for messages. */
  readonly doing: string;
  /** Its receiver runs and its state allows it to keep running. */
  readonly receives: boolean;
  readonly acknowledges: boolean;
  readonly amnesiac: boolean;
  /** Executed or received. Receiving is enough, because its applier may have stopped too. */
  readonly held: GtidSet;
  /** It is taking a clone, or has decided to. */
  readonly rebuilds: boolean;
  /** Its applier has stopped, and its agent is able to rebuild it. */
  readonly awaitsRebuild: boolean;
}

/** Why `other` cannot replace this member as a copy of `held`; null if it can. */
export function whyNoSubstitute(other: OtherReplica, held: GtidSet): string | null {
  const { name } = other;
  if (!other.receives) return `${name} is ${other.doing}`;
  if (other.amnesiac) return `${name} may have lost transactions that it acknowledged`;
  if (!other.acknowledges) return `${name} does not acknowledge commits`;
  return containsGtids(other.held, held)
    ? null
    : `${name} has not yet received all transactions of the primary`;
}

/**
 * The voter that is rebuilt before `self`; null when it is the turn of `self`. Voters go in the
 * order of their names. Each has reported its stopped applier for seconds before it asks, so two
 * of them cannot both conclude that they are first.
 */
export function rebuiltBefore(
  self: { readonly name: string; readonly isVoter: boolean },
  others: readonly OtherReplica[],
): string | null {
  const first = others.find(
    ({ name, rebuilds, awaitsRebuild }) =>
      rebuilds || (self.isVoter && awaitsRebuild && name < self.name),
  );
  return first?.name ?? null;
}

/** A missing, duplicate or referenced row, which `replica_exec_mode=IDEMPOTENT` tolerates. */
const ROW_CONFLICTS: ReadonlySet<number> = new Set([1022, 1032, 1062, 1216, 1217, 1451, 1452]);
/** A schema, table, column or index that is missing, exists already or has another type. */
const SCHEMA_CONFLICTS: ReadonlySet<number> = new Set([
  1007, 1008, 1049, 1050, 1051, 1054, 1060, 1061, 1091, 1146, 1677, 13_146,
]);
/** ER_LOCK_WAIT_TIMEOUT and ER_LOCK_DEADLOCK: the locks of a client that reads here. */
const LOCK_CONFLICTS: ReadonlySet<number> = new Set([1205, 1213]);
/** The transaction was logged as a statement, which `REQUIRE_ROW_FORMAT` refuses. */
const NOT_ROW_FORMAT = 3944;

export type ApplierErrorKind = 'row' | 'schema' | 'lock' | 'other';

/** @param error `NUMBER: MESSAGE` */
export function kindOfApplierError(error: string): ApplierErrorKind {
  const errno = Number.parseInt(error, 10);
  if (ROW_CONFLICTS.has(errno)) return 'row';
  if (SCHEMA_CONFLICTS.has(errno)) return 'schema';
  return LOCK_CONFLICTS.has(errno) ? 'lock' : 'other';
}

/** Whether the same transaction fails again on the same data, however often it is retried. */
export function isPermanent(error: string): boolean {
  const isStatement = Number.parseInt(error, 10) === NOT_ROW_FORMAT;
  return isStatement || ['row', 'schema'].includes(kindOfApplierError(error));
}

/** An applier that has not got past a transaction since it failed there. Times are monotonic. */
export interface StoppedApplier {
  /** `NUMBER: MESSAGE`, without row data. */
  readonly error: string;
  readonly executed: GtidSet;
  readonly sinceMs: number;
  readonly failedAtMs: number;
}

/** A retry that has run for this long may succeed, unless the error is permanent. */
const RETRY_RUNS_MS = 5_000;

/** Each retry clears the server's error for a moment, so one observation is not enough. */
export function trackApplier(
  before: StoppedApplier | null,
  seen: {
    readonly executed: GtidSet;
    readonly retrieved: GtidSet;
    readonly applierError: string | null;
  },
  nowMs: number,
): StoppedApplier | null {
  const { executed, retrieved, applierError: error } = seen;
  const same = before !== null && equalGtids(before.executed, executed) ? before : null;
  if (error !== null)
    return { error, executed, sinceMs: same?.sinceMs ?? nowMs, failedAtMs: nowMs };
  if (same === null || containsGtids(executed, retrieved)) return null;
  return isPermanent(same.error) || nowMs - same.failedAtMs < RETRY_RUNS_MS ? same : null;
}
