/** Why the rows of a member may not match its GTID set, as recorded in the member file. */

import { type GtidSet, isEmptyGtids, parseGtidSet, unionGtids } from '@radondb/api';

export type UnsoundKind =
  /** Crash recovery has rolled back prepared XA transactions. */
  | 'recovery'
  /** The first start of a clone has rolled back XA transactions prepared on the donor. */
  | 'clone'
  /** The applier has stopped at an error. */
  | 'applier'
  /** The replica has executed writes of its own. */
  | 'errant'
  /** The source has never sent some transactions. */
  | 'skipped';

/** XA transactions that are in the binlog, and whose rows crash recovery may have rolled back. */
export interface LostXa {
  readonly gtids: string;
  /** Where their binlogs are. They are saved when this member is first elected. */
  readonly folder?: string;
}

export interface UnsoundFields {
  /** The explanation for users. Absent or null: the data is sound. */
  readonly unsound?: string | null;
  /** The kind applies only while `text` equals `unsound`. */
  readonly unsoundKind?: {
    readonly kind: UnsoundKind;
    readonly text: string;
    readonly lostXa?: LostXa;
  };
}

/** How the explanations begin that 0.2.0 and earlier stored without a kind. The first match applies. */
const LEGACY_PREFIXES: readonly (readonly [prefix: string, kind: UnsoundKind])[] = [
  ['recovery of its clone', 'clone'],
  ['recovery', 'recovery'],
  ['its applier', 'applier'],
];

/** Returns the change of the member file that marks the data as unsound. */
export function markUnsound(kind: UnsoundKind, text: string, lostXa?: LostXa): UnsoundFields {
  return { unsound: text, unsoundKind: { kind, text, ...(lostXa && { lostXa }) } };
}

/** Like `markUnsound`, after a crash recovery. It keeps what an earlier one has lost. */
export function markRolledBack(before: UnsoundFields, text: string, lost: GtidSet): UnsoundFields {
  const all = unionGtids(parseGtidSet(lostXaOf(before)?.gtids ?? ''), lost);
  return markUnsound('recovery', text, isEmptyGtids(all) ? undefined : { gtids: String(all) });
}

export function lostXaOf({ unsound, unsoundKind }: UnsoundFields): LostXa | undefined {
  return unsoundKind?.text === unsound ? unsoundKind?.lostXa : undefined;
}

/** Returns null if the data is sound. */
export function unsoundKindOf({ unsound, unsoundKind }: UnsoundFields): UnsoundKind | null {
  if (typeof unsound !== 'string') return null;
  if (unsoundKind?.text === unsound) return unsoundKind.kind;
  return LEGACY_PREFIXES.find(([prefix]) => unsound.startsWith(prefix))?.[1] ?? 'skipped';
}
