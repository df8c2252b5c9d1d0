/** Tracks an applier that has stopped at an error, and schedules the rebuild that repairs it. */
import { currentPrimaryTerm } from '../../core/cluster-log.ts';
import {
  isPermanent,
  kindOfApplierError,
  rebuiltBefore,
  type StoppedApplier,
  trackApplier,
} from '../../core/repair.ts';
import { markUnsound, unsoundKindOf } from '../../disk/unsound.ts';
import type { MysqlObservation } from '../../ports.ts';
import type { Needs } from '../context.ts';
import { otherVoters, reportsOf } from '../peer-reports.ts';
import { mayForceApply } from './force-apply.ts';
import { otherReplicaOf } from './preconditions.ts';

/** How long the applier is retried before a rebuild: at a conflict, and at any other error. */
const RETRY_MS = { permanent: 10_000, other: 300_000 } as const;
/** Each rebuild within this time of the previous one doubles the wait, up to this time. */
const BACK_OFF_MS = 3_600_000;
const ASK_EVERY_MS = 2_000;

type Context = Needs<'clock' | 'cluster' | 'config' | 'file' | 'log' | 'peers' | 'replicaState'>;

export class ApplierWatch {
  readonly #context: Context;
  #askedAtMs = Number.NEGATIVE_INFINITY;
  #rebuilds = { count: 0, lastAtMs: Number.NEGATIVE_INFINITY };

  constructor(context: Context) {
    this.#context = context;
  }

  /** Called while this member follows a primary. */
  repairWhenDue(): void {
    const { clock, file, log, replicaState } = this.#context;
    const stopped = replicaState.stoppedApplier;
    if (stopped === null || kindOfApplierError(stopped.error) === 'lock') return;
    if (typeof file.record.unsound === 'string') return;
    const nowMs = clock.monotonicMs();
    const count = nowMs - this.#rebuilds.lastAtMs > BACK_OFF_MS ? 0 : this.#rebuilds.count;
    const firstMs = isPermanent(stopped.error) ? RETRY_MS.permanent : RETRY_MS.other;
    if (nowMs - stopped.sinceMs < Math.min(firstMs * 2 ** count, BACK_OFF_MS)) return;
    if (nowMs - this.#askedAtMs < ASK_EVERY_MS) return;
    this.#askedAtMs = nowMs;
    this.#scheduleRebuild(stopped, count).catch((error: unknown) =>
      log.warn({ error: String(error) }, 'the rebuild of this replica could not be scheduled'),
    );
  }

  /** Marks the data unsound. `replaceUnsound` requests the clone once no write depends on it. */
  async #scheduleRebuild(stopped: StoppedApplier, count: number): Promise<void> {
    const { file, log, cluster, config, clock, replicaState } = this.#context;
    const { epoch, phase, config: voting } = cluster.state;
    if (phase !== 'open') return;
    const primary = currentPrimaryTerm(cluster.state)?.primary;
    const names = otherVoters(this.#context).filter((name) => name !== primary);
    const reports = await reportsOf(this.#context, names);
    const others = names.map((name, index) => otherReplicaOf(name, reports[index] ?? null));
    const self = { name: config.member, isVoter: voting.voters.includes(config.member) };
    if (rebuiltBefore(self, others) !== null) return;
    if (cluster.state.epoch !== epoch || replicaState.stoppedApplier?.sinceMs !== stopped.sinceMs)
      return;
    this.#rebuilds = { count: count + 1, lastAtMs: clock.monotonicMs() };
    const unsound = `its applier has stopped with error ${Number.parseInt(stopped.error, 10)}`;
    await file.update(markUnsound('applier', unsound));
    log.warn({ unsound }, 'this replica will be rebuilt');
  }
}

/** Why this member cannot be promoted, or null if its applier runs or a retry may succeed. */
export function whyCannotApply(
  context: Needs<'clock' | 'cluster' | 'repair' | 'replicaState'>,
): string | null {
  const error = context.replicaState.stoppedApplier?.error;
  if (error === undefined || !isPermanent(error) || mayForceApply(context)) return null;
  return `its replication applier has stopped (${error})`;
}

/**
 * Called on the elected member once it has applied its relay log. No replica would accept a clone
 * from a primary that kept the mark.
 */
export async function cancelRepair({ file }: Needs<'file'>): Promise<void> {
  const kind = unsoundKindOf(file.record);
  // A recovery from this member has made its errant transactions part of the history.
  if (kind === 'applier' || kind === 'errant') await file.update({ unsound: null });
}

/** Called with every observation, also while the cluster has no primary. */
export function observeApplier(
  context: Needs<'clock' | 'observed' | 'replicaState'>,
  seen: MysqlObservation,
): void {
  const { clock, replicaState, observed } = context;
  // A full disk stops an applier too, and a clone would not fit: that time does not count.
  const before = observed.space === 'enough' ? replicaState.stoppedApplier : null;
  replicaState.recordApplier(trackApplier(before, seen, clock.monotonicMs()));
}
