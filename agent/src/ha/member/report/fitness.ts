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
  const { file, observed, switchoverState } = context;
  const isImpaired =
    observed.space === 'none' || switchoverState.isTerminating || isAmnesiac(file.record);
  return {
    ...primaryFields(context),
    ...diskFields(context),
    ...(isImpaired && { impaired: true }),
    ...(observed.cutOff && { cutOff: observed.cutOff }),
  };
}

function primaryFields(context: MemberContext): Partial<MemberHealth> {
  const { commits, mostlyPausedMs, hung } = context.observed;
  const epoch = servingEpoch(context);
  if (epoch === null) return {};
  const commitWait = commitWaitOf(commits);
  return {
    ...(commitWait && { commitWait }),
    ...(mostlyPausedMs !== null && { mostlyPausedMs }),
    ...(hung && epoch === context.cluster.state.epoch && { keepsSessions: true }),
  };
}

function diskFields(context: MemberContext): Partial<MemberHealth> {
  const { syncLatency, syncingSinceMs } = context.observed;
  const syncMs = Math.max(syncLatency?.medianMs ?? 0, syncLatency?.samples.at(-1)?.tookMs ?? 0);
  const latency = syncLatency && { syncMs: Math.ceil(syncMs / FAST_SYNC_MS) * FAST_SYNC_MS };
  if (hasDiskFault(context)) return { ...latency, disk: 'failed' };
  const waitsMs = syncingSinceMs === null ? 0 : context.clock.monotonicMs() - syncingSinceMs;
  return { ...latency, ...(waitsMs > DISK_WAITS_MS && { disk: 'waiting' }) };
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
