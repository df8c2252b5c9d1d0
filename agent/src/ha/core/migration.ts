/**
 * A migration is a standby whose writer is a server outside the cluster (docs/design/migration.md).
 * Pure.
 */
import {
  containsGtids,
  formatGtidSet,
  type GtidSet,
  isEmptyGtids,
  subtractGtids,
  unionGtids,
} from '@radondb/api';
import type { SiteWriter } from '@radondb/api/agent-protocol';
import { MIGRATION_SOURCE } from '@radondb/api/proxy';
import type { MigrationVerification } from '@radondb/api/v1';
import { ANY_SERVER } from './history.ts';

/** The source can fail over or be a replica itself, so no `server_uuid` delimits its history. */
export const SOURCE_WRITER: SiteWriter = Object.freeze({
  clusterId: '',
  term: 0,
  epoch: 0,
  uuid: ANY_SERVER,
  base: '',
});

/** The `SiteIdentity` that a migrating cluster is bootstrapped with. */
export const MIGRATING = Object.freeze({
  self: '',
  peer: MIGRATION_SOURCE,
  role: 'standby',
  term: 0,
  dataTerm: 0,
  sinceMs: 0,
  migrates: true,
});

export interface Verified {
  readonly result: MigrationVerification;
  /** When the source's server had started, in Unix seconds by its own clock. */
  readonly sourceStartedAt: number;
  /** If schemas are selected: the stamp of the source's definitions before the comparison. */
  readonly definitions?: string | undefined;
}

/** The progress of a row comparison. It stays valid for as long as its result would. */
export interface Compared {
  readonly request: string;
  readonly sourceStartedAt: number;
  /** The number of rows of each table that was found equal, by a digest of its identity. */
  readonly tables: Readonly<Record<string, number>>;
}

/** An entry of the log holds only the tables since the last one. */
export function addCompared(before: Compared | undefined, more: Compared): Compared {
  const isSame =
    before?.request === more.request && before.sourceStartedAt === more.sourceStartedAt;
  return isSame ? { ...more, tables: { ...before.tables, ...more.tables } } : more;
}

/** Part of a `revoke`. */
export interface CutOver {
  readonly kind: 'cut-over';
  /** Everything that the source has executed, except for later heartbeats. */
  readonly gtids: string;
  /** These update the copied accounts before the first primary opens (M3). */
  readonly accountStatements: readonly string[];
  /** It is only reported. */
  readonly accountsWithoutLogin?: readonly string[] | undefined;
}

export interface Migrated {
  readonly gtids: string;
  readonly atMs: number;
  readonly verified?: Verified | undefined;
  readonly accountsWithoutLogin?: readonly string[];
}

export interface BinlogPlace {
  readonly file: string;
  readonly offset: number;
}

/** What the lead has read from the source. */
export interface SourceFacts {
  readonly uuid: string;
  readonly startedAt: number;
  readonly executed: GtidSet;
  readonly purged: GtidSet;
  /** In its binlog and not committed yet. A replica may already have these. */
  readonly owned: GtidSet;
  readonly readOnly: boolean;
  readonly superReadOnly: boolean;
  /** It applies the transactions of another server, or has received some that it could apply. */
  readonly replicates: boolean;
  /** A crash cannot lose a transaction that it has sent. */
  readonly isDurable: boolean;
  /** Its binlog omits changes. */
  readonly filtersBinlog: boolean;
  /** Its global binlog_format is not ROW. */
  readonly logsStatements: boolean;
  /** Read before the GTID sets. */
  readonly binlogEnd: BinlogPlace;
}

/** The start time is derived from two clocks that tick separately. */
const START_TOLERANCE_SECONDS = 2;

export function isSameStart(a: number, b: number): boolean {
  return Math.abs(a - b) <= START_TOLERANCE_SECONDS;
}

/**
 * Whether a verification still counts. A source that is not durable can lose transactions in a
 * crash and use their GTIDs again, which only another comparison of the rows would show.
 */
export function isCurrent(
  verified: Verified | undefined,
  request: string,
  source: Pick<SourceFacts, 'startedAt' | 'isDurable'>,
): verified is Verified {
  if (verified === undefined) return false;
  const { result, sourceStartedAt } = verified;
  return isComparisonValid({ request: result.request, sourceStartedAt }, request, source);
}

/** `isCurrent` for a comparison that has not ended. */
export function isComparisonValid(
  begun: Pick<Compared, 'request' | 'sourceStartedAt'>,
  request: string,
  source: Pick<SourceFacts, 'startedAt' | 'isDurable'>,
): boolean {
  if (request !== '' && request !== begun.request) return false;
  return source.isDurable || isSameStart(begun.sourceStartedAt, source.startedAt);
}

/** M4: why the source's data can still change, or null if it cannot. */
export function whyStillChanging(source: SourceFacts, acceptReadOnly: boolean): string | null {
  if (!source.readOnly)
    return `the source still accepts writes: run SET GLOBAL ${acceptReadOnly ? '' : 'super_'}read_only=ON there`;
  if (!source.superReadOnly && !acceptReadOnly)
    return 'administrators can still write to the source: run SET GLOBAL super_read_only=ON there or, on a managed service, set spec.migration.acceptReadOnly';
  if (source.replicates)
    return 'the source is a replica and can still apply transactions: make its primary read-only, let it catch up, and run STOP REPLICA (5.7: STOP SLAVE) there';
  if (!isEmptyGtids(source.owned)) return 'the source is still committing transactions';
  return null;
}

export interface FinalCheck {
  /** The source, before a majority was asked to execute its GTID set, and again afterwards. */
  readonly before: SourceFacts;
  readonly after: SourceFacts;
  /** What the lead has executed or received, with its receiver stopped. */
  readonly held: GtidSet;
  /** Transactions after `before` that are known to change neither data nor accounts. */
  readonly heartbeats: GtidSet;
  readonly acceptReadOnly: boolean;
}

/** M4: the last check before the cutover is proposed. Returns null if it passes. */
export function whyNotFinal(check: FinalCheck): string | null {
  const { before, after, held, heartbeats, acceptReadOnly } = check;
  const later = { ...after, owned: subtractGtids(after.owned, heartbeats) };
  const changing = [before, later].map((source) => whyStillChanging(source, acceptReadOnly));
  const why = changing.find((it) => it !== null);
  if (why !== undefined) return why;
  if (before.uuid !== after.uuid || !isSameStart(before.startedAt, after.startedAt))
    return 'the source has just restarted or failed over';
  const hasSameData = (set: GtidSet): boolean =>
    containsGtids(set, before.executed) &&
    containsGtids(unionGtids(before.executed, heartbeats), set);
  if (!hasSameData(after.executed))
    return 'the source is read-only, but it still executes transactions';
  if (!hasSameData(held))
    return `this cluster has ${formatGtidSet(held)}, and the source has ${formatGtidSet(after.executed)}`;
  return null;
}
