/**
 * Whether what never happened can be cut off the end of a former primary's binlog, so that InnoDB rolls it back at the next start
 * (docs/design/rewind.md). Pure: from what was read of its files to cut, refuse or nothing. A refusal costs a clone; a cut that
 * should have been refused makes a member differ for ever, and no GTID shows it. So whatever is not known is refused.
 */
import { equalGtids, type GtidSet, isEmptyGtids, unionGtids } from '@radondb/api';
import type { BinlogTailSummary } from '@radondb/mysql/binlog';

/** Everything that the decision rests on, read while mysqld was down. */
export interface RewindFacts {
  /** Why the binlog cannot be read: damaged before its end, or encrypted. */
  readonly unreadable: string | null;
  /** The last binlog file that says what came before it; null: there is none. */
  readonly tail: BinlogTailSummary | null;
  /** No file follows it in the index. */
  readonly isNewestFile: boolean;
  /** What this server has executed by its data's origin, in no binlog (a clone, a restore). */
  readonly beforeBinlog: GtidSet;
  /** Void content that stands in earlier files or in the data's origin. */
  readonly earlierVoid: GtidSet;
  /** The durable record of starts; null: there is none, or it cannot be read. */
  readonly starts: {
    /** Starts since the last one that came up: each may have died inside recovery. */
    readonly unfinished: number;
    /** mysqld was last started in this boot of the machine. */
    readonly inThisBoot: boolean;
  } | null;
}

/** The rule of docs/design/rewind.md that refuses. */
export type RewindRefusal =
  | 'unreadable'
  /** An earlier cut did not undo what it should have. */
  | 'rewind-failed'
  | 'starts-unknown'
  | 'started-since-crash'
  | 'other-boot'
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
      /** gtid_executed after the next start, exactly. */
      readonly expected: GtidSet;
      /** Transactions that recovery must say it has rolled back, at least. */
      readonly internal: number;
      /** XIDs that must not be prepared afterwards, unless they are among `preparedXids`. */
      readonly voidXids: readonly string[];
      /** XIDs that must be. XA PREPARE is in the binlog before it is in the engine: a kill in between loses it. */
      readonly preparedXids: readonly string[];
    };

type Rule = readonly [RewindRefusal, (facts: RewindFacts) => string | null];

/** Told before anything is read of the file. */
const RULES_OF_STARTS: readonly Rule[] = [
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
  [
    'other-boot',
    ({ starts }) =>
      starts?.inThisBoot === false ? 'the machine was rebooted after the crash' : null,
  ],
];

const RULES_OF_FILE: readonly (readonly [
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
  // Also without a void GTID an anonymous transaction may be void: nothing tells.
  if (tail === null || (tail.cutOffset === null && tail.anonymous === 0))
    return { kind: 'nothing' };
  for (const [rule, broken] of RULES_OF_STARTS) {
    const why = broken(facts);
    if (why !== null) return refuse(rule, why);
  }
  for (const [rule, broken] of RULES_OF_FILE) {
    const why = broken(tail, facts);
    if (why !== null) return refuse(rule, `${tail.file}: ${why}`);
  }
  // Anonymous ones alone are refused above.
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

/** What is read of the server that was started on the cut file. */
export interface RewoundServer {
  readonly executed: GtidSet;
  /** The highest number of transactions that one start since the cut says it has rolled back. */
  readonly rolledBack: number;
  readonly prepared: readonly string[];
}

/** Why the cut did not undo what it should have; null: it did, exactly (docs/design/rewind.md). */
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
