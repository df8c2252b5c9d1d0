/** Lists a part of an archive, without holding its keys in memory. */
import type { Store, StoreCall } from '../store/store.ts';
import {
  damageKey,
  keyBefore,
  parseSegmentKey,
  type SegmentRef,
  segmentsPrefix,
} from './format.ts';

/** The segments that end with more than `after` and at most `upTo` GTIDs. */
export interface CountRange {
  /** @default the start of the archive */
  readonly after?: number;
  /** @default its end */
  readonly upTo?: number;
}

/** In the order of their keys. @throws StoreError */
export async function* segmentsIn(
  store: Store,
  timeline: string,
  { after = 0, upTo = Infinity }: CountRange,
  { signal }: StoreCall = {},
): AsyncGenerator<SegmentRef> {
  let last: SegmentRef | null = null;
  const startAfter = keyBefore(timeline, after + 1);
  for await (const object of store.list(segmentsPrefix(timeline), { signal, startAfter })) {
    const segment = parseSegmentKey(object);
    if (segment === null) {
      if (last !== null && object.key === damageKey(last)) last = asDamaged(last);
      continue;
    }
    if (segment.to > upTo) break;
    if (last !== null) yield last;
    last = segment;
  }
  if (last !== null) yield last;
}

/** Cuts a listing after every `size` segments, but never between two with the same count. */
export async function* inBatches(
  segments: AsyncIterable<SegmentRef>,
  size: number,
): AsyncGenerator<readonly SegmentRef[]> {
  let batch: SegmentRef[] = [];
  for await (const segment of segments) {
    if (batch.length >= size && segment.to !== batch.at(-1)?.to) {
      yield batch;
      batch = [];
    }
    batch.push(segment);
  }
  if (batch.length > 0) yield batch;
}

function asDamaged(segment: SegmentRef): SegmentRef {
  return { ...segment, isDamaged: true };
}
