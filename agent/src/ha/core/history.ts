import {
  EMPTY_GTIDS,
  type GtidSet,
  gtidsOfUuid,
  parseGtidSet,
  subtractGtids,
  unionGtids,
} from '@radondb/api';

/** As the `uuid` of a history: it contains the transactions of every server. */
export const ANY_SERVER = '*';

/** A sequence of transactions: the GTID set `base`, and then whatever the server `uuid` wrote. */
export interface History {
  readonly uuid: string;
  readonly base: string;
}

/** The part of `content` that is not in `history`. */
export function outsideOf(history: History, content: GtidSet): GtidSet {
  if (history.uuid === ANY_SERVER) return EMPTY_GTIDS;
  const valid = unionGtids(parseGtidSet(history.base), gtidsOfUuid(content, history.uuid));
  return subtractGtids(content, valid);
}
