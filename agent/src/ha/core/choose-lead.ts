/**
 * Chooses the lead of a standby site. A standby acknowledges nothing, and all valid contents are
 * prefixes of one history, so it needs no data quorum and the longest content wins.
 */
import {
  containsGtids,
  countGtids,
  EMPTY_GTIDS,
  type GtidSet,
  isEmptyGtids,
  parseGtidSet,
  subtractGtids,
} from '@radondb/api';
import { outsideOf } from './history.ts';
import type { Promised } from './promised.ts';
import { lackedBy, type SiteState, upstreamOf } from './site.ts';

export interface Lead {
  readonly promised: Promised;
  /** Empty when it has to clone the active site first. */
  readonly base: GtidSet;
}

/**
 * @param candidates the members that are able to lead, the most preferred first
 * @param failures how often a member was elected without opening
 */
export function chooseLead(
  site: SiteState,
  candidates: readonly Promised[],
  failures: (member: string) => number,
  noOps: GtidSet = EMPTY_GTIDS,
): Lead | null {
  const { writer, offered } = site;
  const hasSource =
    offered === null
      ? upstreamOf({ site }) !== null
      : containsGtids(noOps, lackedBy(offered, site, EMPTY_GTIDS));
  // Without a source, the floor exists only here, and the others may clone the lead.
  const floor = hasSource ? EMPTY_GTIDS : parseGtidSet(site.floor);
  const changes = ({ content }: Promised): GtidSet => subtractGtids(content, noOps);
  const [longest] = candidates
    .filter(({ content }) => !isEmptyGtids(content) && containsGtids(content, floor))
    .filter((it) => writer !== null && isEmptyGtids(outsideOf(writer, changes(it))))
    // An offered writer is judged by the lead's content, which must then be the longest (D6).
    .toSorted(
      (a, b) =>
        (offered === null ? failures(a.member) - failures(b.member) : 0) ||
        countGtids(changes(b)) - countGtids(changes(a)),
    );
  if (longest !== undefined) return { promised: longest, base: longest.content };
  const [first] = candidates;
  return hasSource && first !== undefined ? { promised: first, base: EMPTY_GTIDS } : null;
}
