/**
 * The part of the cluster log that makes a cluster one of two sites (docs/design/sites.md). Pure.
 * A function that returns a string has refused the change, and the string says why.
 */
import {
  EMPTY_GTIDS,
  formatGtidSet,
  type GtidSet,
  isEmptyGtids,
  parseGtidSet,
  subtractGtids,
  unionGtids,
} from '@radondb/api';
import type {
  ArchiveLoss,
  PromotionLoss,
  SiteLoss,
  SiteRole,
  SiteToken,
  SiteWriter,
} from '@radondb/api/agent-protocol';
import { outsideOf } from './history.ts';
import {
  addCompared,
  type Compared,
  type CutOver,
  SOURCE_WRITER,
  type Verified,
} from './migration.ts';

/** The site's role at bootstrap. Each member stores a copy, so that a recovery cannot promote. */
export interface SiteIdentity {
  readonly self: string;
  readonly peer: string;
  readonly role: SiteRole;
  /** Active: its own term. Standby: the highest term that it knows to be the other site's. */
  readonly term: number;
  /** The term in which its newest data were written. */
  readonly dataTerm: number;
  readonly sinceMs: number;
  /** The other side is the source of a migration. The cluster stops being a site when it opens. */
  readonly migrates?: true;
}

export interface SiteState extends SiteIdentity {
  /**
   * The history that content is checked against (D3), from a standby's first lead until the site
   * opens for writes again. If null, the cluster's own lineage is used.
   */
  readonly writer: SiteWriter | null;
  /** A newer writer. The next election accepts it, or records what it lacks in `diverged` (D6). */
  readonly offered: SiteWriter | null;
  readonly diverged: string | null;
  /** The GTID set that a primary must have while `writer` is set (D4). */
  readonly floor: string;
  /** A lead has opened with the history of `writer`. */
  readonly isSeeded: boolean;
  readonly token: SiteToken | null;
  /** On the former active site: its transactions that the promoted site lacks. */
  readonly lost: SiteLoss | null;
  /** After a forced promotion. Until the site opens, `gtids` is all that the other is known to have. */
  readonly loss: PromotionLoss | null;
  /** The epoch that began with the latest discard; 0 if there was none. */
  readonly discardedInEpoch: number;
  /** During a migration: the latest comparison of the current copy with the source (M4). */
  readonly verified?: Verified | undefined;
  readonly compared?: Compared | undefined;
  readonly cutOver?: CutOver;
}

/** Part of a `revoke`: a new role or writer is a new epoch, so that I3 and X13 apply to it. */
export type SiteChange =
  | CutOver
  | { readonly kind: 'follow'; readonly writer: SiteWriter }
  | { readonly kind: 'discard'; readonly term: number }
  | { readonly kind: 'hand-over'; readonly token: SiteToken }
  | { readonly kind: 'fence'; readonly term: number }
  | { readonly kind: 'take-over'; readonly token: SiteToken }
  | {
      readonly kind: 'force';
      readonly term: number;
      readonly heard: { readonly gtids: string; readonly atMs: number } | null;
      /** It is only reported. */
      readonly archive?: ArchiveLoss | undefined;
    };

/** Changes that need no new epoch. */
export type SiteNote =
  /** Makes a running cluster the active site, or renames the other site. */
  | { readonly kind: 'pair'; readonly self: string; readonly peer: string; readonly term: number }
  | { readonly kind: 'raise'; readonly term: number }
  | { readonly kind: 'loss'; readonly loss: SiteLoss }
  /**
   * Valid only in the epoch in which the rows were compared. An omitted field clears the stored
   * value.
   */
  | {
      readonly kind: 'verified';
      readonly epoch: number;
      readonly verified?: Verified | undefined;
      readonly compared?: Compared;
    };

interface WithSite {
  readonly site?: SiteState;
}

export function isStandby({ site }: WithSite): boolean {
  return site?.role === 'standby';
}

/** Whether the cluster follows the source of a migration. */
export function isMigrating({ site }: WithSite): boolean {
  return site?.role === 'standby' && site.migrates === true;
}

/** The name of the other site or the migration source, for messages. */
export function peerOf({ site }: WithSite): string {
  return site?.migrates ? site.peer : `site ${site?.peer}`;
}

/** Null: the cluster is not one of two sites. */
export function activeSiteOf({ site }: WithSite): string | null {
  if (site === undefined) return null;
  return site.role === 'active' ? site.self : site.peer;
}

/** The writer that the lead replicates from; null if there is none that it may follow. */
export function upstreamOf({ site }: WithSite): SiteWriter | null {
  if (site?.role !== 'standby' || site.offered !== null) return null;
  return site.writer === null || isFinal(site.writer) ? null : site.writer;
}

/** A former primary's tail can be rolled back, but discarded transactions were committed. */
export function mayRewind({ site }: WithSite, inService: number | null): boolean {
  return inService !== null && inService >= (site?.discardedInEpoch ?? 0);
}

/** Whether this is the history with which this site stopped writing. */
export function isFinal(writer: SiteWriter): boolean {
  return writer.uuid === '';
}

/** Epochs of different clusters are not comparable: a re-created cluster starts at epoch 1. */
export function isNewerWriter(next: SiteWriter, site: SiteState): boolean {
  const last = site.offered ?? site.writer;
  if (next.term < site.term) return false;
  if (last === null || last.clusterId !== next.clusterId) return true;
  return next.term > last.term || (next.term === last.term && next.epoch > last.epoch);
}

/** The transactions of `content` and of this site's known history that `writer` lacks (D6). */
export function lackedBy(writer: SiteWriter, site: SiteState, content: GtidSet): GtidSet {
  const known = [site.writer?.base ?? '', site.diverged ?? ''].map(parseGtidSet);
  return outsideOf(writer, unionGtids(content, ...known));
}

export function initialSiteState(identity: SiteIdentity): SiteState {
  return {
    ...identity,
    writer: identity.migrates && identity.role === 'standby' ? SOURCE_WRITER : null,
    offered: null,
    diverged: null,
    floor: '',
    isSeeded: false,
    token: null,
    lost: null,
    loss: null,
    discardedInEpoch: 0,
  };
}

export function noteSite(
  site: SiteState | undefined,
  note: SiteNote,
  epoch?: number,
): SiteState | string {
  if (note.kind === 'verified') {
    if (!site?.migrates || site.role !== 'standby') return 'this cluster is not migrating';
    if (note.epoch !== epoch) return 'its epoch has ended';
    const compared = note.compared && addCompared(site.compared, note.compared);
    return { ...site, verified: note.verified, compared };
  }
  if (site?.migrates) return 'a migration has no other site';
  if (note.kind === 'pair') {
    const { self, peer, term } = note;
    if (site !== undefined) return { ...site, peer };
    // It has been active for longer than any cluster that was bootstrapped as a site.
    return initialSiteState({ self, peer, role: 'active', term, dataTerm: term, sinceMs: 0 });
  }
  if (site?.role !== 'active') return 'this site is not active';
  if (note.kind === 'loss') {
    if (site.loss === null || site.writer !== null) return 'no forced promotion is complete';
    return { ...site, loss: { ...site.loss, gtids: note.loss.gtids, exact: true } };
  }
  if (note.term <= site.term) return `term ${note.term} does not follow ${site.term}`;
  return { ...site, term: note.term, dataTerm: site.writer === null ? note.term : site.dataTerm };
}

interface ChangeContext {
  readonly clusterId: string;
  readonly epoch: number;
  readonly atMs: number;
  /** A primary or a lead has opened before. */
  readonly hasOpened: boolean;
  readonly noOps?: GtidSet;
}

export function changeSite(
  site: SiteState,
  change: SiteChange,
  at: ChangeContext,
): SiteState | string {
  const needed = change.kind === 'hand-over' || change.kind === 'fence' ? 'active' : 'standby';
  if (site.role !== needed) return `cannot ${change.kind}: this site is ${site.role}`;
  if (change.kind === 'cut-over') return cutOver(site, change, at);
  if (site.migrates) return `cannot ${change.kind}: this cluster is migrating`;
  switch (change.kind) {
    case 'follow':
      if (site.writer === null && at.hasOpened) return 'its final GTID set is not recorded yet';
      if (!isNewerWriter(change.writer, site))
        return 'that primary is not newer than the recorded one';
      return offer(site, change.writer, at);
    case 'discard':
      return discard(site, change.term, at);
    case 'hand-over': {
      const { token } = change;
      if (token.term <= site.term) return `term ${token.term} does not follow ${site.term}`;
      const standby = { ...site, role: 'standby' as const, term: token.term, token, loss: null };
      return withFinalHistory(standby, token.gtids, at);
    }
    case 'fence':
      if (change.term < site.term) return `term ${change.term} is before ${site.term}`;
      return { ...site, role: 'standby', term: change.term, loss: null };
    case 'take-over': {
      const { term, to, gtids } = change.token;
      if (to !== at.clusterId) return `the token is for cluster ${to}`;
      return activate({ ...site, floor: gtids }, term, at);
    }
    case 'force':
      return activate({ ...site, loss: lossOf(change) }, change.term, at);
  }
}

function lossOf({ term, heard, archive }: Extract<SiteChange, { kind: 'force' }>): PromotionLoss {
  const known = [heard, archive].map((it) => parseGtidSet(it?.gtids ?? ''));
  const gtids = formatGtidSet(unionGtids(...known));
  return { term, gtids, exact: false, heardAtMs: heard?.atMs ?? null, ...(archive && { archive }) };
}

function cutOver(site: SiteState, change: CutOver, at: ChangeContext): SiteState | string {
  if (site.verified?.result.equal !== true) return 'the rows are not verified';
  const final = withFinalHistory({ ...site, cutOver: change }, change.gtids, at);
  return activate(final, site.term + 1, at);
}

/**
 * A `discard` that stays in the spec must not also drop the data when the active site is later
 * re-created in the same term, so it applies only across terms.
 */
export function mayDiscard(site: SiteState, term: number | undefined): boolean {
  return site.diverged !== null && site.offered?.term === term && site.term > site.dataTerm;
}

/** Records divergence that the log alone proves at once, since no member may be able to lead. */
function offer(site: SiteState, writer: SiteWriter, { noOps }: ChangeContext): SiteState {
  const offered = { ...site, offered: writer, term: writer.term, token: null };
  const judged = afterElect(offered, '', noOps);
  return judged.diverged === null ? offered : judged;
}

function discard(site: SiteState, term: number, { epoch }: ChangeContext): SiteState | string {
  if (!mayDiscard(site, term)) return `diverged transactions may not be discarded in term ${term}`;
  return { ...accept(site), floor: '', isSeeded: false, discardedInEpoch: epoch };
}

function accept(site: SiteState): SiteState {
  return { ...site, writer: site.offered, offered: null, diverged: null, dataTerm: site.term };
}

function activate(site: SiteState, term: number, { atMs }: ChangeContext): SiteState | string {
  if (term <= site.term) return `term ${term} does not follow ${site.term}`;
  if (site.writer === null || !site.isSeeded) return 'this site has no copy of the data';
  return {
    ...site,
    role: 'active',
    term,
    sinceMs: atMs,
    offered: null,
    diverged: null,
    token: null,
    lost: null,
  };
}

function withFinalHistory(
  site: SiteState,
  base: string,
  { clusterId, epoch }: Pick<ChangeContext, 'clusterId' | 'epoch'>,
): SiteState {
  const writer = { clusterId, term: site.dataTerm, epoch, uuid: '', base };
  return { ...site, writer, floor: base, isSeeded: true };
}

/** D6: an election shows what a majority has, so an offered writer is checked here. */
export function afterElect(site: SiteState, base: string, noOps: GtidSet = EMPTY_GTIDS): SiteState {
  // A lead without data copies the source again, and that copy has not been compared (M4).
  if (isMigrating({ site }) && base === '')
    return { ...site, isSeeded: false, verified: undefined, compared: undefined };
  if (site.offered === null) return site;
  const lacked = subtractGtids(lackedBy(site.offered, site, parseGtidSet(base)), noOps);
  const gtids = formatGtidSet(lacked);
  const wasActive = site.writer !== null && isFinal(site.writer);
  const judged = { ...site, lost: wasActive ? { term: site.term, gtids } : site.lost };
  return isEmptyGtids(lacked) ? accept(judged) : { ...judged, diverged: gtids };
}

export function afterOpen(
  site: SiteState,
  base: string,
  at: Pick<ChangeContext, 'clusterId' | 'epoch'>,
): SiteState {
  if (site.role === 'standby')
    return site.writer === null ? withFinalHistory(site, base, at) : { ...site, isSeeded: true };
  if (site.writer === null) return site;
  const lacking = (gtids: string): string =>
    formatGtidSet(subtractGtids(parseGtidSet(gtids), parseGtidSet(base)));
  const archive = site.loss?.archive;
  const loss = site.loss && {
    ...site.loss,
    gtids: lacking(site.loss.gtids),
    ...(archive?.gtids && { archive: { ...archive, gtids: lacking(archive.gtids) } }),
  };
  return { ...site, writer: null, floor: '', dataTerm: site.term, loss };
}
