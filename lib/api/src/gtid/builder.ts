import { normalizeIntervals } from './intervals.ts';
import {
  type Gtid,
  type GtidSet,
  GtidSyntaxError,
  isTag,
  isUuid,
  makeGtidSet,
  type Tsid,
} from './set.ts';

/** Consecutive transactions of one source, including `start` and `end`. */
export interface GtidInterval {
  readonly uuid: string;
  readonly tag?: string | undefined;
  readonly start: number;
  readonly end: number;
}

/**
 * Collects transactions one at a time, for example while scanning a binlog. Consecutive numbers of
 * one source only extend the last interval, so they allocate no memory.
 */
export class GtidSetBuilder {
  readonly #pairs = new Map<Tsid, number[]>();
  #uuid = '';
  #tag = '';
  #current: number[] | undefined;

  /** @throws GtidSyntaxError if the UUID, tag or number is invalid */
  add(gtid: Gtid): this {
    return this.#push(this.#source(gtid.uuid, gtid.tag ?? ''), gtid.number, gtid.number);
  }

  /** @throws GtidSyntaxError if the UUID, tag or a number is invalid, or `end` is below `start` */
  addInterval(interval: GtidInterval): this {
    const source = this.#source(interval.uuid, interval.tag ?? '');
    return this.#push(source, interval.start, interval.end);
  }

  /** Returns a snapshot, which later additions do not change. */
  build(): GtidSet {
    const intervals = new Map<Tsid, readonly number[]>();
    for (const [tsid, pairs] of this.#pairs) {
      if (pairs.length > 0) intervals.set(tsid, normalizeIntervals([...pairs]));
    }
    return makeGtidSet(intervals);
  }

  #push(pairs: number[], start: number, end: number): this {
    if (!(Number.isSafeInteger(start) && Number.isSafeInteger(end) && start >= 1 && end >= start)) {
      throw new GtidSyntaxError(`${start}-${end}`, 'is not an interval within 1 and 2^53-1');
    }
    const last = pairs.length - 1;
    if (last > 0 && pairs[last] === start - 1) pairs[last] = end;
    else pairs.push(start, end);
    return this;
  }

  #source(uuidText: string, tagText: string): number[] {
    // Consecutive GTIDs usually have the same source, so the last lookup is cached.
    if (this.#current !== undefined && uuidText === this.#uuid && tagText === this.#tag) {
      return this.#current;
    }
    const uuid = uuidText.toLowerCase();
    const tag = tagText.toLowerCase();
    if (!isUuid(uuid)) throw new GtidSyntaxError(uuidText, 'is not a server uuid');
    if (tag !== '' && !isTag(tag)) throw new GtidSyntaxError(tagText, 'is not a tag');
    const tsid = tag === '' ? uuid : `${uuid}:${tag}`;
    const pairs = this.#pairs.getOrInsert(tsid, []);
    this.#uuid = uuidText;
    this.#tag = tagText;
    this.#current = pairs;
    return pairs;
  }
}

/** The set of these transactions. @throws GtidSyntaxError when one of them is not a GTID. */
export function collectGtids(gtids: Iterable<Gtid>): GtidSet {
  const builder = new GtidSetBuilder();
  for (const gtid of gtids) builder.add(gtid);
  return builder.build();
}

/** The set of this transaction alone. @throws GtidSyntaxError when it is not a GTID. */
export function singleGtid(gtid: Gtid): GtidSet {
  return new GtidSetBuilder().add(gtid).build();
}
