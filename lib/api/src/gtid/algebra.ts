import {
  containsIntervals,
  countIntervals,
  type Intervals,
  intersectIntervals,
  subtractIntervals,
  unionIntervals,
} from './intervals.ts';
import { EMPTY_GTIDS, type GtidSet, intervalsOf, makeGtidSet, type Tsid, uuidOf } from './set.ts';

/** The union of no sets is the empty set. */
export function unionGtids(...sets: readonly GtidSet[]): GtidSet {
  const [first = EMPTY_GTIDS, ...others] = sets;
  if (others.length === 0) return first;
  const result = new Map(intervalsOf(first));
  for (const other of others) {
    for (const [tsid, list] of intervalsOf(other)) {
      const known = result.get(tsid);
      result.set(tsid, known === undefined ? list : unionIntervals(known, list));
    }
  }
  return makeGtidSet(result);
}

/** The transactions of `a` that are not in `b`. */
export function subtractGtids(a: GtidSet, b: GtidSet): GtidSet {
  const minus = intervalsOf(b);
  return mapSources(a, (tsid, list) => {
    const other = minus.get(tsid);
    return other === undefined ? list : subtractIntervals(list, other);
  });
}

export function intersectGtids(a: GtidSet, b: GtidSet): GtidSet {
  const both = intervalsOf(b);
  return mapSources(a, (tsid, list) => intersectIntervals(list, both.get(tsid) ?? []));
}

/** Whether a transaction is in both sets. */
export function gtidsOverlap(a: GtidSet, b: GtidSet): boolean {
  return !isEmptyGtids(intersectGtids(a, b));
}

/** Whether `a` ⊇ `b`: every transaction of `b` is in `a`. True when `b` is empty. */
export function containsGtids(a: GtidSet, b: GtidSet): boolean {
  const whole = intervalsOf(a);
  for (const [tsid, list] of intervalsOf(b)) {
    if (!containsIntervals(whole.get(tsid) ?? [], list)) return false;
  }
  return true;
}

export function isEmptyGtids(set: GtidSet): boolean {
  return intervalsOf(set).size === 0;
}

export function equalGtids(a: GtidSet, b: GtidSet): boolean {
  return intervalsOf(a).size === intervalsOf(b).size && containsGtids(a, b) && containsGtids(b, a);
}

export function countGtids(set: GtidSet): number {
  let count = 0;
  for (const list of intervalsOf(set).values()) count += countIntervals(list);
  return count;
}

/** The tagged and untagged transactions of one server UUID, which is case-insensitive. */
export function gtidsOfUuid(set: GtidSet, uuid: string): GtidSet {
  const wanted = uuid.toLowerCase();
  return mapSources(set, (tsid, list) => (uuidOf(tsid) === wanted ? list : []));
}

/**
 * The transactions of `uuid` that are missing from `set`, between the last one in `base` and the
 * last one in `set`. A server numbers its transactions consecutively, so a replica that received
 * them in order has no gaps.
 */
export function gapsOfUuid(set: GtidSet, uuid: string, base: GtidSet): GtidSet {
  const before = intervalsOf(base);
  return mapSources(gtidsOfUuid(set, uuid), (tsid, list) => {
    const first = (before.get(tsid)?.at(-1) ?? 0) + 1;
    const last = list.at(-1) ?? 0;
    return last < first ? [] : subtractIntervals([first, last], list);
  });
}

function mapSources(set: GtidSet, change: (tsid: Tsid, list: Intervals) => Intervals): GtidSet {
  const result = new Map<Tsid, Intervals>();
  for (const [tsid, list] of intervalsOf(set)) {
    const changed = change(tsid, list);
    if (changed.length > 0) result.set(tsid, changed);
  }
  return makeGtidSet(result);
}

/** Returns up to `limit` transactions, each as the text that `gtid_next` takes. */
export function firstGtids(set: GtidSet, limit: number): readonly string[] {
  const found: string[] = [];
  for (const [tsid, list] of intervalsOf(set))
    for (let i = 0; i < list.length; i += 2)
      for (let n = list[i] ?? 0; n <= (list[i + 1] ?? 0) && found.length < limit; n += 1)
        found.push(`${tsid}:${n}`);
  return found;
}
