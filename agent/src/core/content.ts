/** What a follower does with what it holds, once the primary of an epoch is known (I4, I5, X12). Pure. */
import {
  containsGtids,
  type GtidSet,
  gapsOfUuid,
  gtidsOfUuid,
  isEmptyGtids,
  parseGtidSet,
  subtractGtids,
  unionGtids,
} from '@radondb/api';
import type { Primaryship } from './cluster-log.ts';
import { type History, outsideOf } from './history.ts';

export interface Held {
  /** Executed, or in the binlog: cannot be undone without a clone. */
  readonly kept: GtidSet;
  /** In the relay log. */
  readonly relayed: GtidSet;
}

export type FollowPlan =
  /** Nothing here that the primary lacks: re-point, keeping the relay log. */
  | { readonly kind: 'point' }
  /** The relay log ends with content that never happened: apply what comes before it, drop the rest, then point. */
  | { readonly kind: 'trim'; readonly void_: GtidSet; readonly mustHold: GtidSet }
  /** Content that never happened is in the engine or the binlog. */
  | { readonly kind: 'reseed'; readonly void_: GtidSet };

/** What of `content` the history of `primaryship` does not have, apart from no-ops. */
export function beyond(content: GtidSet, primaryship: Primaryship): GtidSet {
  const outside = outsideOf(primaryship.writer ?? primaryship, content);
  return subtractGtids(outside, parseGtidSet(primaryship.noOps ?? ''));
}

/**
 * What the primary wrote before something that is held here, and that was never sent: a source begins with the newest file whose Previous_gtids a replica has, and that can lack the
 * end of an XA transaction (docs/design/mysql-facts.md). It was acknowledged all the same, by the place of a later write.
 */
export function skippedIn(content: GtidSet, primaryship: Primaryship): GtidSet {
  const history: History = primaryship.writer ?? primaryship;
  const base = parseGtidSet(history.base);
  const written = subtractGtids(gtidsOfUuid(content, history.uuid), base);
  if (isEmptyGtids(written)) return written;
  // What the primary began with comes before what it wrote.
  return unionGtids(gapsOfUuid(content, history.uuid, base), subtractGtids(base, content));
}

export function planFollow(held: Held, primaryship: Primaryship): FollowPlan {
  const wrong = beyond(held.kept, primaryship);
  if (!isEmptyGtids(wrong)) return { kind: 'reseed', void_: wrong };
  const waiting = beyond(subtractGtids(held.relayed, held.kept), primaryship);
  if (isEmptyGtids(waiting)) return { kind: 'point' };
  // Also what the primary wrote in its epoch: it may have come, and been acknowledged, before this member's agent knew of the epoch (X13).
  const mustHold = subtractGtids(unionGtids(held.kept, held.relayed), waiting);
  return { kind: 'trim', void_: waiting, mustHold };
}

/** The last epoch in which a follower can have acknowledged what it gives up now: the present one, if it is the primary's own. */
export function lostIn(forgotten: GtidSet, primaryship: Primaryship): number {
  const isOlder = containsGtids(parseGtidSet(primaryship.base), forgotten);
  return isOlder ? primaryship.epoch - 1 : primaryship.epoch;
}

/** I8, first rule: a voter that lost data in epoch x is whole again when it holds base(e) of an elect{e} with e > x. */
export function isWholeAgain(
  lostInEpoch: number,
  executed: GtidSet,
  primaryship: Primaryship,
): boolean {
  return primaryship.epoch > lostInEpoch && containsGtids(executed, parseGtidSet(primaryship.base));
}
