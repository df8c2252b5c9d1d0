/**
 * Decides whether void transactions can be truncated from a former primary's binlog, so that InnoDB
 * rolls them back at the next start (docs/design/rewind.md). Any doubt means refusal: that only
 * costs a clone, while a wrong truncation leaves a permanent difference that no GTID shows.
 */
import { equalGtids, type GtidSet, isEmptyGtids, unionGtids } from '@radondb/api';
import type { BinlogTailSummary } from '@radondb/mysql/binlog';

/** The inputs of the decision, read while mysqld was down. */
export interface RewindFacts {
  /** Why the binlog cannot be read: damaged before its end, or encrypted. */
  readonly unreadable: string | null;
  /** The last binlog file that has a Previous_gtids event, or null if there is none. */
  readonly tail: BinlogTailSummary | null;
  /** No file follows it in the index. */
  readonly isNewestFile: boolean;
  /** Executed transactions that came from a clone or a restore, and so are in no binlog. */
  readonly beforeBinlog: GtidSet;
  /** Void transactions in earlier binlog files or in `beforeBinlog`. */
  readonly earlierVoid: GtidSet;
  /** The stored history of mysqld's starts, or null if it is missing or unreadable. */
  readonly starts: {
    /** The attempts since the last successful start. Each may have died during recovery. */
    readonly unfinished: number;
  } | null;
}

/** The rule of docs/design/rewind.md that prevents the rewind. */
export type RewindRefusal =
  | 'unreadable'
  /** An earlier truncation did not roll back the expected transactions. */
  | 'rewind-failed'
  | 'starts-unknown'
  | 'started-since-crash'
  | 'before-last-file'
  | 'file-not-in-use'
  | 'file-ended'
  | 'anonymous'
  | 'survivor-behind-void'
  | 'not-atomic';

export type RewindDecision =
  | { readonly kind: 'nothing' }
  | { readonly kind: 'refuse'; readonly rule: RewindRefusal; readonly why: string }
  | {
      readonly kind: 'cut';
      readonly file: string;
      readonly offset: number;
      readonly void_: GtidSet;
      /** The exact `gtid_executed` after the next start. */
      readonly expected: GtidSet;
      /** The minimum number of transactions that crash recovery must report as rolled back. */
      readonly internal: number;
      /** XIDs that must not be prepared afterwards, unless they are among `preparedXids`. */
      readonly voidXids: readonly string[];
      /** XIDs that must stay prepared. A kill between binlog and engine loses an XA PREPARE. */
      readonly preparedXids: readonly string[];
    };

type Rule = readonly [RewindRefusal, (facts: RewindFacts) => string | null];

/** Checked before the rules for the binlog file. */
const START_RULES: readonly Rule[] = [
  [
    'starts-unknown',
    ({ starts }) => (starts === null ? 'the start history of mysqld is unknown' : null),
  ],
  [
    'started-since-crash',
    ({ starts }) =>
      starts !== null && starts.unfinished > 0
        ? `mysqld was started ${starts.unfinished} time(s) since the crash and did not come up: recovery may have committed the transactions without their GTIDs`
        : null,
  ],
];

const FILE_RULES: readonly (readonly [
  RewindRefusal,
  (tail: BinlogTailSummary, facts: RewindFacts) => string | null,
])[] = [
  [
    'before-last-file',
    (_, { isNewestFile }) => (isNewestFile ? null : 'it is not the last binlog file'),
  ],
  ['file-not-in-use', ({ inUse }) => (inUse ? null : 'mysqld closed it cleanly')],
  ['file-ended', ({ ended }) => (ended ? 'it holds a Rotate or Stop event' : null)],
  [
    'anonymous',
    ({ anonymous }) => (anonymous > 0 ? `it holds ${anonymous} transaction(s) without GTID` : null),
  ],
  [
    'survivor-behind-void',
    ({ survivor }) =>
      survivor === null
        ? null
        : `a valid transaction at offset ${survivor.offset} follows the errant ones`,
  ],
  [
    'not-atomic',
    ({ notAtomic }) =>
      notAtomic === null
        ? null
        : `the transaction at offset ${notAtomic.offset} is not a pure InnoDB transaction and cannot be rolled back`,
  ],
];

export function decideRewind(facts: RewindFacts): RewindDecision {
  const { tail, unreadable } = facts;
  if (unreadable !== null) return refuse('unreadable', unreadable);
  if (!isEmptyGtids(facts.earlierVoid)) {
    return refuse(
      'before-last-file',
      `the errant transactions ${facts.earlierVoid.toString()} are not in the last binlog file`,
    );
  }
  // An anonymous transaction has no GTID to check, so it may be void even if no other is.
  if (tail === null || (tail.cutOffset === null && tail.anonymous === 0))
    return { kind: 'nothing' };
  for (const [rule, broken] of START_RULES) {
    const why = broken(facts);
    if (why !== null) return refuse(rule, why);
  }
  for (const [rule, broken] of FILE_RULES) {
    const why = broken(tail, facts);
    if (why !== null) return refuse(rule, `${tail.file}: ${why}`);
  }
  // A file with anonymous transactions was refused above.
  if (tail.cutOffset === null || tail.previous === null) return { kind: 'nothing' };
  return {
    kind: 'cut',
    file: tail.file,
    offset: tail.cutOffset,
    void_: tail.void_,
    expected: unionGtids(facts.beforeBinlog, tail.previous, tail.kept),
    internal: tail.internal,
    voidXids: tail.voidXids,
    preparedXids: tail.preparedXids,
  };
}

/** The state of mysqld after it has started on the truncated binlog. */
export interface RewoundServer {
  readonly executed: GtidSet;
  /** The most transactions that any start since the truncation reported as rolled back. */
  readonly rolledBack: number;
  readonly prepared: readonly string[];
}

/** How the result differs from the plan, or null if it matches (docs/design/rewind.md). */
export function whyNotRewound(
  expected: Pick<
    Extract<RewindDecision, { kind: 'cut' }>,
    'expected' | 'internal' | 'voidXids' | 'preparedXids'
  >,
  seen: RewoundServer,
): string | null {
  if (!equalGtids(seen.executed, expected.expected)) {
    return `gtid_executed is ${seen.executed.toString()}, and should be ${expected.expected.toString()}`;
  }
  if (seen.rolledBack < expected.internal) {
    return `crash recovery rolled back ${seen.rolledBack} transaction(s) instead of ${expected.internal}`;
  }
  const left = expected.voidXids.filter(
    (xid) => seen.prepared.includes(xid) && !expected.preparedXids.includes(xid),
  );
  if (left.length > 0) return `the XA transaction(s) ${left.join(', ')} are still prepared`;
  const lost = expected.preparedXids.filter((xid) => !seen.prepared.includes(xid));
  if (lost.length > 0) return `the XA transaction(s) ${lost.join(', ')} are no longer prepared`;
  return null;
}

function refuse(rule: RewindRefusal, why: string): RewindDecision {
  return { kind: 'refuse', rule, why };
}
