/** A planned site switchover, on the primary of the active site (docs/design/sites.md). */
import { formatGtidSet } from '@radondb/api';
import { isSameWriter, writerOf } from '../../core/site-status.ts';
import { servingEpoch } from '../roles.ts';
import type { Stopwatch } from '../stopwatch.ts';
import {
  longStatements,
  revert,
  SwitchoverRefusedError,
  stopWrites,
} from '../switchover/switchover.ts';
import { proposeChange } from './change.ts';
import { askPeer } from './peer.ts';
import type { SiteContext } from './state.ts';

/** The standby has caught up if it executes the primary's current set within this time. */
const CAUGHT_UP_MS = 500;
/** The limit once writes are stopped. After it, the primary accepts clients again. */
const FINAL_MS = 2_000;

export interface SiteHandOver {
  readonly term: number;
  /** The cluster id of the standby. */
  readonly to: string;
}

/** Runs while clients still write. Returns what prevents the switchover, or null. */
export async function whyNotNow(
  context: Pick<
    SiteContext,
    'clock' | 'cluster' | 'config' | 'health' | 'observed' | 'otherSite' | 'server'
  >,
  { to }: SiteHandOver,
  signal: AbortSignal,
): Promise<string | null> {
  const { sql } = context.server;
  const [long] = await longStatements(context);
  if (long !== undefined) return long;
  // Reads the binlog up to its end, so that little is left to read while writes are blocked.
  await sql.isQuiet();
  const isCaughtUp =
    (await executedByStandby(context, { to, timeoutMs: CAUGHT_UP_MS }, signal)) !== null;
  return isCaughtUp ? null : 'a majority of the standby has not caught up';
}

/** Runs in the member's turn. @throws SwitchoverRefusedError, and the primary then serves again */
export async function handSiteOver(
  context: SiteContext,
  { term, to, took }: SiteHandOver & { readonly took: Stopwatch },
  signal: AbortSignal,
): Promise<void> {
  const { server, cluster, log, primaryState, switchoverState } = context;
  const { epoch } = cluster.state;
  if (servingEpoch(context) !== epoch)
    throw new SwitchoverRefusedError('this member is no longer the primary');
  let gtids: string | null;
  try {
    await stopWrites(context, took);
    gtids = await executedByStandby(context, { to, timeoutMs: FINAL_MS }, signal);
    if (gtids === null)
      throw new SwitchoverRefusedError('the standby did not apply the last transactions in time');
  } catch (error) {
    await revert(context, epoch);
    throw error;
  }
  took.done('standbyHasAll');
  log.info({ term, epoch, tookMs: took.tookMs }, 'writes stopped; switching to the other site');
  // D5: the entry declares `gtids` final, and it may be committed long after a timeout. So this
  // epoch never opens again, whatever becomes of the proposal.
  primaryState.discardPreparation();
  switchoverState.markQuiesced({ epoch, generation: server.generation });
  const change = { kind: 'hand-over', token: { term, to, gtids } } as const;
  const cause = `switch to site ${cluster.state.site?.peer} in term ${term}`;
  await proposeChange(context, { epoch, change, cause }, took.beganAtMs);
}

/** The primary's executed set, if a majority of the standby executes it in time. */
async function executedByStandby(
  context: Pick<SiteContext, 'clock' | 'cluster' | 'config' | 'health' | 'otherSite' | 'server'>,
  { to, timeoutMs }: { readonly to: string; readonly timeoutMs: number },
  signal: AbortSignal,
): Promise<string | null> {
  const gtids = formatGtidSet((await context.server.sql.content()).executed);
  const { holds, status } = await askPeer(context, signal, { gtids, timeoutMs });
  const follows = isSameWriter(status.writer, writerOf(context.cluster.state));
  return holds && follows && status.clusterId === to ? gtids : null;
}
