/**
 * Chooses the member for an automatic recovery after the majority is lost. It chooses one only if
 * no other survivor can have more acknowledged writes.
 */
import type { MemberReport } from '../agent-protocol.ts';
import { containsGtids, type GtidSet, parseGtidSet, unionGtids } from '../gtid.ts';

export type Survivor = { readonly member: string } | { readonly obstacle: string };

/**
 * @param reports the reports of the voters that answer
 * @param epoch the highest epoch that the cluster is known to have reached
 */
export function chooseSurvivor(reports: readonly MemberReport[], epoch: number): Survivor {
  const holders = reports.filter(({ disk }) => disk?.hasData !== false);
  if (holders.length === 0) return { obstacle: 'no voter that answers has data' };
  const primary = lastPrimary(holders);
  const best = primary === undefined ? holders.filter((it) => holdsAll(it, holders)) : [primary];
  const fit = best.find((it) => whyUnfit(it, epoch) === null);
  if (fit !== undefined) return { member: fit.member };
  return {
    obstacle:
      best.map((it) => whyUnfit(it, epoch)).join('; ') ||
      `none of ${holders.map(({ member }) => member).join(', ')} is known to have all that the others have`,
  };
}

/**
 * The member that was the primary in the last open epoch or later. Its disk has every acknowledged
 * write (I8), although its mysqld may be down and report no GTIDs (I9).
 */
export function lastPrimary(holders: readonly MemberReport[]): MemberReport | undefined {
  const opened = holders
    .flatMap(({ failovers }) => failovers)
    .flatMap(({ epoch, openedAtMs }) => (openedAtMs === null ? [] : [epoch]));
  if (opened.length === 0) return undefined;
  const servedIn = ({ disk }: MemberReport): number => disk?.lastPrimaryEpoch ?? 0;
  const latest = Math.max(...opened, ...holders.map(servedIn));
  return holders.find((it) => servedIn(it) === latest);
}

function holdsAll(report: MemberReport, holders: readonly MemberReport[]): boolean {
  const own = contentOf(report);
  return holders
    .map(contentOf)
    .every((other) => own !== null && other !== null && containsGtids(own, other));
}

function whyUnfit(report: MemberReport, epoch: number): string | null {
  const { member, log, errant, findings, fencedByHand, state, why } = report;
  if (log.epoch < epoch) return `${member} has reached only epoch ${log.epoch} of ${epoch}`;
  if (errant !== null) return `${member} has errant transactions`;
  if (findings.some(({ type }) => type === 'DataSound')) return `${member} may lack rows`;
  if (fencedByHand === true) return `${member} is fenced`;
  return state === 'failed' ? `${member} has failed: ${why}` : null;
}

/** The GTIDs that a member has executed or received, or null if its mysqld does not answer. */
export function contentOf(report: MemberReport | null | undefined): GtidSet | null {
  if (report?.mysql == null) return null;
  const { gtidExecuted, gtidRetrieved } = report.mysql;
  return unionGtids(parseGtidSet(gtidExecuted), parseGtidSet(gtidRetrieved));
}
