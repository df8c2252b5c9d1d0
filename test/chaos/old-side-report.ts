import type { FaultKind } from './fault-plan.ts';
import type { FaultRecord } from './fault-record.ts';
import type { OldSide } from './old-side.ts';

/** The lease is 400 ms, and shutting clients out takes a moment. */
const READS_GOAL_MS = 500;
/**
 * Whose agent is there to shut clients out. Nobody else can: while an agent stands still its mysqld answers whoever is connected to it directly, and
 * proxies and Services lead to the next primary (docs/limitations.md).
 */
const ISOLATED: readonly FaultKind[] = ['isolate-primary', 'mute-primary', 'deaf-primary'];
/** On a machine that is shared an agent can be late itself. */
const READS_LIMIT_MS = 1_500;

type Watched = FaultRecord & { readonly oldSide: OldSide };

function watched(faults: readonly FaultRecord[]): readonly Watched[] {
  return faults.flatMap((fault) =>
    fault.oldSide === null ? [] : [{ ...fault, oldSide: fault.oldSide }],
  );
}

/** One line; none when nobody spoke to a former primary. */
export function describeOldSides(faults: readonly FaultRecord[]): readonly string[] {
  const all = watched(faults);
  if (all.length === 0) return [];
  const sum = (of: (side: OldSide) => number): number =>
    all.reduce((total, { oldSide }) => total + of(oldSide), 0);
  const ages = [...new Set(all.map(({ kind }) => kind))].flatMap((kind) => {
    const own = all
      .filter((it) => it.kind === kind)
      .flatMap((it) => it.oldSide.lastReadAfterMs ?? []);
    return own.length === 0 ? [] : [`${kind} ${Math.round(Math.max(...own))} ms`];
  });
  return [
    `old side: ${sum((it) => it.acknowledgedTwice)} writes acknowledged after another member was open; reads answered until ${ages.join(', ') || '-'} after the fault began (goal ${READS_GOAL_MS} ms), ${sum((it) => it.staleReads)} of them stale`,
  ];
}

/** @param isShort then how long reads were answered is no failure: such a run is about correctness, on any machine */
export function oldSideFailures(
  faults: readonly FaultRecord[],
  isShort: boolean,
): readonly string[] {
  return watched(faults).flatMap(({ index, kind, oldSide }) => {
    const { member, wasHeard, acknowledgedTwice, lastReadAfterMs } = oldSide;
    const say = (what: string): string => `fault ${index + 1} (${kind}): ${member} ${what}`;
    const found: string[] = [];
    if (!wasHeard) found.push(say('could not be spoken to directly before the fault'));
    if (acknowledgedTwice > 0)
      found.push(say(`acknowledged ${acknowledgedTwice} writes after another member was open`));
    const isLate = (lastReadAfterMs ?? 0) > READS_LIMIT_MS;
    if (!isShort && isLate && ISOLATED.includes(kind))
      found.push(
        say(
          `answered reads until ${Math.round(lastReadAfterMs ?? 0)} ms after the fault began (limit ${READS_LIMIT_MS} ms, goal ${READS_GOAL_MS} ms)`,
        ),
      );
    return found;
  });
}
