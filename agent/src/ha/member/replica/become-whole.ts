import { setTimeout as sleep } from 'node:timers/promises';
import { containsGtids, parseGtidSet, unionGtids } from '@radondb/api';
import type { PrimaryTerm } from '../../core/cluster-log.ts';
import { isWholeAgain } from '../../core/content.ts';
import { isStandby } from '../../core/site.ts';
import type { Needs } from '../context.ts';

const BASE_SLICE_MS = 10_000;
const STATUS_MS = 1_000;

/**
 * Clears the amnesiac flag (I8) once this member holds base(e) of an epoch after the loss. Within
 * the epoch of the loss, it must receive a transaction that was written after it reconnected,
 * because an acknowledgement from the old connection may still be in flight (X9).
 * @returns whether the member is whole
 */
export async function becomeWhole(
  context: Needs<'clock' | 'cluster' | 'file' | 'log' | 'peers' | 'server'>,
  primaryTerm: PrimaryTerm,
  signal: AbortSignal,
): Promise<boolean> {
  const { server, file, log, cluster } = context;
  const lost = file.record.amnesiaSinceEpoch;
  if (lost === null) return true;
  if (isStandby(cluster.state) && primaryTerm.writer !== undefined) {
    // The floor now protects what this disk once acknowledged (D4), and a lead writes no marker.
  } else if (primaryTerm.epoch > lost) {
    const base = parseGtidSet(primaryTerm.base);
    if (await server.sql.waitExecuted(base, { deadlineMs: BASE_SLICE_MS, signal })) {
      const { executed } = await server.sql.content();
      if (!isWholeAgain(lost, executed, primaryTerm)) return false;
      // A stopped applier never reaches base(e), but receiving a later write proves as much.
    } else if (
      cluster.state.phase !== 'open' ||
      !(await receivesMark(context, primaryTerm, signal))
    )
      return false;
  } else if (!(await receivesMark(context, primaryTerm, signal))) return false;
  signal.throwIfAborted();
  if (file.record.promise !== primaryTerm.epoch) return false;
  await file.update({ amnesiaSinceEpoch: null });
  log.info(
    { epoch: primaryTerm.epoch },
    'this member has every acknowledged transaction again and counts in elections',
  );
  return true;
}

/** The marker only has to be received. A lagging replica might never apply it in time. */
async function receivesMark(
  context: Needs<'clock' | 'peers' | 'server'>,
  primaryTerm: PrimaryTerm,
  signal: AbortSignal,
): Promise<boolean> {
  const { server, peers, clock } = context;
  // Until the primary admits this disk, the replaced one may acknowledge later writes (X14).
  if ((await server.sql.observe(STATUS_MS)).receiver !== 'ON') return false;
  const untilMs = clock.monotonicMs() + BASE_SLICE_MS;
  const { primary, epoch } = primaryTerm;
  const mark = parseGtidSet((await peers.mark(primary, { epoch }, { signal })).gtid);
  while (clock.monotonicMs() < untilMs) {
    const held = await server.sql.content();
    if (containsGtids(unionGtids(held.executed, held.retrieved), mark)) return true;
    await sleep(20);
    signal.throwIfAborted();
  }
  return false;
}
