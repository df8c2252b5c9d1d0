/** Waits until other voters have received this member's transactions, or can acknowledge them. */

import { setTimeout as sleep } from 'node:timers/promises';
import { containsGtids, type GtidSet, parseGtidSet, unionGtids } from '@radondb/api';
import { MAX_TIMER_MS, whileProgressing } from '@radondb/runtime';
import { areAcknowledgementsComing } from '../../core/barrier-wait.ts';
import type { MemberContext, Needs } from '../context.ts';
import { otherVoters, reportsOf } from '../peer-reports.ts';
import { admitMembers, replacedMembers } from '../replication/admit.ts';

const POLL_MS = 100;
/** Short, because a promise may be waiting for the member's turn. */
const STATUS_MS = 300;
/** For requests outside the member's turn. */
const LONG_STATUS_MS = 1_500;

/**
 * For an elected member whose tables lack rows that its binlog has. Waits up to `forMs` until
 * another voter holds all of `base`, and can be elected instead.
 */
export async function awaitOtherCandidate(
  context: Needs<'clock' | 'cluster' | 'config' | 'peers'>,
  { base, forMs }: { readonly base: GtidSet; readonly forMs: number },
  signal: AbortSignal,
): Promise<void> {
  const { clock } = context;
  const untilMs = clock.monotonicMs() + forMs;
  while (clock.monotonicMs() < untilMs) {
    const answers = otherVoters(context).map((name) =>
      holds(context, name, base).catch(() => null),
    );
    const held = await Promise.all(answers);
    // Stop if no voter answers, or if one has the base.
    if (held.every((has) => has === null) || held.includes(true)) return;
    await pause(signal);
  }
}

/**
 * Whether `count` of the named members receive a newly written set in time. Their reported state is
 * no proof, because it may date from before their mysqld hung.
 */
export async function areReceiving(
  context: Needs<'clock' | 'peers'>,
  written: { readonly set: GtidSet; readonly names: readonly string[]; readonly count: number },
  options: { readonly forMs: number; readonly signal: AbortSignal },
): Promise<boolean> {
  const { clock } = context;
  const { set, names, count } = written;
  const untilMs = clock.monotonicMs() + options.forMs;
  for (;;) {
    const ask = async (name: string): Promise<boolean> =>
      await holds(context, name, set, LONG_STATUS_MS).catch(() => false);
    const held = await Promise.all(names.map(ask));
    if (held.filter(Boolean).length >= count) return true;
    if (clock.monotonicMs() > untilMs) return false;
    await pause(options.signal);
  }
}

async function holds(
  { peers }: Needs<'peers'>,
  name: string,
  set: GtidSet,
  timeoutMs = STATUS_MS,
): Promise<boolean> {
  const { mysql } = await peers.status(name, { timeoutMs });
  const held = [mysql?.gtidExecuted, mysql?.gtidRetrieved].map((s) => parseGtidSet(s ?? ''));
  return containsGtids(unionGtids(...held), set);
}

/**
 * Waits until W replicas are connected, and returns false after `stallMs` in which none was on its
 * way. A clone finishes only while its donor has no commit in progress
 * (docs/design/mysql-facts.md), so a barrier that waited for a cloning replica would deadlock.
 */
export async function awaitAcknowledgers(
  context: MemberContext,
  stallMs: number,
  signal: AbortSignal,
): Promise<boolean> {
  const { server, cluster, work } = context;
  const { w, voters } = cluster.state.config;
  const isProgressing = (): Promise<boolean> => areComing(context, null);
  const connected = async (): Promise<number> =>
    (await server.sql.observe().catch(() => null))?.semiSync.sourceClients ?? 0;
  const wait = async (stalled: AbortSignal): Promise<boolean> => {
    while (w > 0 && (await connected()) < w) {
      if (server.state !== 'up') throw new Error('its mysqld exited during the promotion');
      // A replaced disk has a new replication password, without which its clone would fail forever.
      if (replacedMembers(context).length > 0) await admitMembers(context, voters);
      if (stalled.aborted) return false;
      await pause(signal);
    }
    return true;
  };
  return await work.track('waiting for a replica to connect', () =>
    whileProgressing({ stallMs, isProgressing }, wait),
  );
}

/** Commits the barrier (I6). It fails after `stallMs` without progress, and then remains in doubt. */
export async function commitBarrier(
  context: Needs<'cluster' | 'config' | 'peers' | 'server' | 'work'>,
  epoch: number,
  stallMs: number,
  signal: AbortSignal,
): Promise<GtidSet> {
  const { server, work } = context;
  const isProgressing = async (): Promise<boolean> => {
    const seen = await server.sql.observe().catch(() => null);
    if (seen === null || seen.semiSync.waitSessions === 0) return await server.isDiskBusy();
    return await areComing(context, seen.executed);
  };
  return await work.track('waiting for a replica to acknowledge its first transaction', () =>
    whileProgressing({ stallMs, isProgressing, signal }, (limit) =>
      server.sql.barrier(epoch, MAX_TIMER_MS, limit),
    ),
  );
}

async function areComing(
  context: Needs<'cluster' | 'config' | 'peers'>,
  executed: GtidSet | null,
): Promise<boolean> {
  const others = await reportsOf(context, otherVoters(context), LONG_STATUS_MS);
  return areAcknowledgementsComing({ others, w: context.cluster.state.config.w, executed });
}

async function pause(signal: AbortSignal): Promise<void> {
  await sleep(POLL_MS);
  signal.throwIfAborted();
}
