/** Finds out, after each observation of a replica, whether its data must be replaced. */

import {
  formatGtidSet,
  intersectGtids,
  isEmptyGtids,
  parseGtidSet,
  unionGtids,
} from '@radondb/api';
import { timeoutSignal } from '@radondb/runtime';
import { isReader, type PrimaryTerm } from '../../core/cluster-log.ts';
import { beyond, unsentGtids } from '../../core/content.ts';
import { isMigrating } from '../../core/site.ts';
import { markUnsound, unsoundKindOf } from '../../disk/unsound.ts';
import type { MysqlObservation } from '../../ports.ts';
import type { MemberContext, Needs } from '../context.ts';
import { liveEpoch } from '../epoch-mark.ts';
import { recordOwnNoOps } from '../replication/no-ops.ts';
import { isLead } from '../roles.ts';
import { tolerate } from './errant.ts';
import { lacksSpace } from './free-disk-space.ts';
import { replaceUnsound } from './rebuild.ts';
import { ApplierWatch } from './stopped-applier.ts';

/** How often a rebuild is retried while commits still depend on this member. */
const REPLACE_EVERY_MS = 10_000;
const REPLACE_WITHIN_MS = 8_000;
/**
 * The delay after a clone that lacked a prepared XA transaction. The next clone would lack it too.
 * When the primary finishes that transaction, the applier fails and requests a clone at once.
 */
const REPLACE_CLONE_MS = 600_000;
/** The delay after a clone ran out of space. Each attempt stops a member that may be needed. */
const REPLACE_WITHOUT_SPACE_MS = 3_600_000;

export class DataChecks {
  readonly #context: MemberContext;
  readonly #onChange: () => void;
  readonly #applier: ApplierWatch;
  #errantCheck: Promise<void> | null = null;
  /** The start of mysqld after which the old data was removed. */
  #cleanedGeneration: number | null = null;
  #replacedAtMs = Number.NEGATIVE_INFINITY;

  constructor(context: MemberContext, onChange: () => void) {
    this.#context = context;
    this.#onChange = onChange;
    this.#applier = new ApplierWatch(context);
  }

  run(current: PrimaryTerm): void {
    this.#errantCheck ??= this.#checkErrant(current)
      .catch((error: unknown) =>
        this.#context.log.warn({ error: String(error) }, 'cannot check errant transactions'),
      )
      .finally(() => (this.#errantCheck = null));
    this.#checkSkipped(current);
    this.#applier.repairWhenDue();
    this.#replaceUnsound();
    this.#removeOldData();
  }

  /** Handles transactions that were written on this replica (I4). */
  async #checkErrant(current: PrimaryTerm): Promise<void> {
    const { cluster, server, repair, replicaState, observed } = this.#context;
    const seen = observed.observation;
    const { generation } = server;
    const follows = (): boolean =>
      liveEpoch(replicaState.following, server) === current.epoch &&
      cluster.state.epoch === current.epoch &&
      server.generation === generation &&
      repair.why === null;
    if (seen === null || !follows()) return;
    if (isMigrating(cluster.state)) await recordOwnNoOps(this.#context, seen);
    if (isEmptyGtids(beyond(seen.executed, current))) return;
    const errant = beyond(seen.executed, await tolerate(this.#context, current, seen));
    if (follows() && !isEmptyGtids(errant)) repair.requestForErrant(errant);
    this.#onChange();
  }

  /**
   * Records transactions that the source has skipped. Only a clone supplies them, and
   * core/choose.ts elects no member that lacks them.
   */
  #checkSkipped(current: PrimaryTerm): void {
    const { file, log, replicaState, observed, otherSite } = this.#context;
    const seen = observed.observation;
    const isOfThisEpoch = liveEpoch(replicaState.following, this.#context.server) === current.epoch;
    if (seen === null || !isOfThisEpoch || typeof file.record.unsound === 'string') return;
    const sourceExecuted = isLead(this.#context)
      ? (otherSite.lastExecuted?.gtids ?? '')
      : (this.#context.health?.of(current.primary)?.health.executed ?? '');
    // A gap that the source has too is a GTID that was assigned and then released.
    const skipped = intersectGtids(
      unsentGtids(unionGtids(seen.executed, seen.retrieved), current),
      parseGtidSet(sourceExecuted),
    );
    if (isEmptyGtids(skipped)) return;
    const unsound = `its source has never sent ${formatGtidSet(skipped)}`;
    log.warn({ unsound }, 'the GTID set has a gap; this member must be rebuilt');
    file.update(markUnsound('skipped', unsound)).catch((error: unknown) => {
      log.warn({ error: String(error) }, 'cannot record the GTID gap in member.json');
    });
  }

  /** Requests a rebuild of unsound data, outside the member's turn so that no promise waits. */
  #replaceUnsound(): void {
    const { file, clock, log, repair } = this.#context;
    const { unsound } = file.record;
    const isWanted = typeof unsound === 'string' && repair.why === null && repair.copy === null;
    const everyMs = lacksSpace(this.#context)
      ? REPLACE_WITHOUT_SPACE_MS
      : unsoundKindOf(file.record) === 'clone'
        ? REPLACE_CLONE_MS
        : REPLACE_EVERY_MS;
    const lastMs = Math.max(this.#replacedAtMs, repair.clonedAtMs);
    if (!isWanted || clock.monotonicMs() < lastMs + everyMs) return;
    this.#replacedAtMs = clock.monotonicMs();
    if (isLead(this.#context)) {
      if (this.#context.otherSite.isLinkUp()) repair.request('InconsistentData', unsound);
      this.#onChange();
      return;
    }
    replaceUnsound(this.#context, timeoutSignal(REPLACE_WITHIN_MS))
      .catch((error: unknown) =>
        log.info({ error: String(error) }, 'cannot rebuild this member yet'),
      )
      .finally(() => this.#onChange());
  }

  /** Removes the old data directory once the clone serves reads and, on a voter, is whole. */
  #removeOldData(): void {
    const { server, file, log, cluster, config, replicaState } = this.#context;
    const isWhole =
      file.record.amnesiaSinceEpoch === null || isReader(cluster.state, config.member);
    const serves = liveEpoch(replicaState.readable, server) !== null && isWhole;
    if (!serves || this.#cleanedGeneration === server.generation) return;
    this.#cleanedGeneration = server.generation;
    server.dropPrevious().catch((error: unknown) => {
      log.warn({ error: String(error) }, 'cannot remove the old data after the clone');
    });
  }
}

/** Requests a clone if replication has stopped at an error that no retry can fix. */
export function requestForReplicationError(
  { repair }: Needs<'repair'>,
  { applierError, receiverError }: MysqlObservation,
): void {
  if (/\bXAER_NOTA\b/u.test(applierError ?? '')) {
    // Crash recovery can lose a prepared transaction without the start noticing it.
    const why = `an XA transaction that is prepared on the primary is missing here (${applierError})`;
    repair.request('XaTransactionMissing', why);
  } else if (applierError?.startsWith('3161:')) {
    // A rolling change of `disabled_storage_engines` reaches the replicas before the primary.
    const why = `the primary has a table that this member may not create (${applierError})`;
    repair.request('StorageEngineDisabled', why);
  } else if (/purged required binary logs/i.test(receiverError ?? '')) {
    // The other kinds of error 1236 can mean that the source has lost transactions. This copy is
    // then the good one, and must not be replaced.
    const why = `the primary no longer has the binlogs that this member needs (${receiverError})`;
    repair.request('BinlogsPurged', why);
  }
}
