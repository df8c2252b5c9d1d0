/** The fields that tell whether this member commits, and whether it could replace one that does not. */
import type { MemberHealth, MemberReport } from '@radondb/api';
import { commitWaitOf } from '../../core/commit-watch.ts';
import { FAST_SYNC_MS } from '../../core/slow-disk.ts';
import { isAmnesiac } from '../../disk/member-file.ts';
import type { MemberContext } from '../context.ts';
import { commitLatencyMs } from '../primary/commits.ts';
import { hasDiskFault, servingEpoch } from '../roles.ts';

/** Probes are 3 s apart, so a stall of all disks shows before the primary's write times out. */
const DISK_WAITS_MS = 1_500;

export function fitnessFields(context: MemberContext): Partial<MemberHealth> {
  const { clock, file, observed, switchoverState } = context;
  const { syncLatency, syncingSinceMs, cutOff, mostlyPausedMs } = observed;
  const isServing = servingEpoch(context) !== null;
  const commitWait = commitWaitOf(observed.commits);
  const isWaiting = syncingSinceMs !== null && clock.monotonicMs() - syncingSinceMs > DISK_WAITS_MS;
  const syncMs = Math.max(syncLatency?.medianMs ?? 0, syncLatency?.samples.at(-1)?.tookMs ?? 0);
  const isImpaired =
    observed.space === 'none' || switchoverState.isTerminating || isAmnesiac(file.record);
  return {
    ...(isServing && commitWait && { commitWait }),
    ...(isServing && mostlyPausedMs !== null && { mostlyPausedMs }),
    ...(observed.hung &&
      servingEpoch(context) === context.cluster.state.epoch && { keepsSessions: true }),
    ...(syncLatency && { syncMs: Math.ceil(syncMs / FAST_SYNC_MS) * FAST_SYNC_MS }),
    ...(isWaiting && { disk: 'waiting' }),
    ...(hasDiskFault(context) && { disk: 'failed' }),
    ...(isImpaired && { impaired: true }),
    ...(cutOff && { cutOff }),
  };
}

export function commitReport(context: MemberContext): Partial<MemberReport> {
  const { syncLatency, commits } = context.observed;
  const sync = syncLatency && { syncLatencyMs: inTenths(syncLatency.medianMs) };
  if (servingEpoch(context) === null) return { ...sync };
  const commitMs = commitLatencyMs(context);
  const commitWait = commitWaitOf(commits);
  return {
    ...sync,
    ...(commitMs !== null && { commitLatencyMs: inTenths(commitMs) }),
    ...(commitWait && { commitsHang: true }),
    ...(commitWait?.lacksAcknowledgements === false && { commitsWaitInServer: true }),
  };
}

function inTenths(ms: number): number {
  return Math.round(ms * 10) / 10;
}
