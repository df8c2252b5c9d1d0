/** Decides what a replica does with its transactions once a primary is elected (I4, I5, X12). */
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
import type { PrimaryTerm } from './cluster-log.ts';
import { type History, outsideOf } from './history.ts';

export interface Held {
  /** Executed or in the binlog. Only a rewind or a clone can remove these. */
  readonly kept: GtidSet;
  /** In the relay log. */
  readonly relayed: GtidSet;
}

export type FollowPlan =
  /** Nothing has diverged: change the replication source and keep the relay log. */
  | { readonly kind: 'point' }
  /** The relay log has void transactions: apply `mustHold`, drop the rest, change the source. */
  | { readonly kind: 'trim'; readonly void_: GtidSet; readonly mustHold: GtidSet }
  /** Void transactions are in the storage engine or the binlog. */
  | { readonly kind: 'reseed'; readonly void_: GtidSet };

/** The transactions of `content` outside the history of `primaryTerm`, except for no-ops. */
export function beyond(content: GtidSet, primaryTerm: PrimaryTerm): GtidSet {
  const outside = outsideOf(primaryTerm.writer ?? primaryTerm, content);
  return subtractGtids(outside, parseGtidSet(primaryTerm.noOps ?? ''));
}

/**
 * The gaps in `content`: transactions that the primary never sent. A source starts at the newest
 * binlog whose Previous_gtids the replica has, and that set can omit the end of an XA transaction
 * (docs/design/mysql-facts.md). Acknowledging a later binlog position acknowledged them too.
 */
export function unsentGtids(content: GtidSet, primaryTerm: PrimaryTerm): GtidSet {
  const history: History = primaryTerm.writer ?? primaryTerm;
  const base = parseGtidSet(history.base);
  const written = subtractGtids(gtidsOfUuid(content, history.uuid), base);
  if (isEmptyGtids(written)) return written;
  // The primary's base precedes its own writes, so it is required too.
  return unionGtids(gapsOfUuid(content, history.uuid, base), subtractGtids(base, content));
}

export function planFollow(held: Held, primaryTerm: PrimaryTerm): FollowPlan {
  const wrong = beyond(held.kept, primaryTerm);
  if (!isEmptyGtids(wrong)) return { kind: 'reseed', void_: wrong };
  const waiting = beyond(subtractGtids(held.relayed, held.kept), primaryTerm);
  if (isEmptyGtids(waiting)) return { kind: 'point' };
  // Includes this epoch's writes, which mysqld may acknowledge before its agent knows it (X13).
  const mustHold = subtractGtids(unionGtids(held.kept, held.relayed), waiting);
  return { kind: 'trim', void_: waiting, mustHold };
}

/** The latest epoch in which a replica may have acknowledged the transactions that it drops. */
export function lostIn(forgotten: GtidSet, primaryTerm: PrimaryTerm): number {
  const isOlder = containsGtids(parseGtidSet(primaryTerm.base), forgotten);
  return isOlder ? primaryTerm.epoch - 1 : primaryTerm.epoch;
}

/** I8: a voter that lost data in epoch x is intact again once it has executed base(e), e > x. */
export function isWholeAgain(
  lostInEpoch: number,
  executed: GtidSet,
  primaryTerm: PrimaryTerm,
): boolean {
  return primaryTerm.epoch > lostInEpoch && containsGtids(executed, parseGtidSet(primaryTerm.base));
}
