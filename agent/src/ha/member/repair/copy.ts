/** The state of a clone, from its start until the swap. It runs outside the member's turn. */
import type { GtidSet } from '@radondb/api';
import type { CopyView } from '../../core/clone.ts';
import type { ClonedData, CloneProgress } from '../../ports.ts';

const MIN_SAMPLE_MS = 3_000;

export interface CopyPlan {
  readonly why: string;
  /** The epoch in which it began. */
  readonly epoch: number;
  readonly donor: string;
  /** What the donor was at that time. */
  readonly from: 'replica' | 'primary' | 'site';
  /** The old data can still replicate and acknowledge, so I13 applies. */
  readonly isVoluntary: boolean;
  readonly hasMemoryForTwoServers: boolean;
  /** The errant transactions that were saved as evidence, or null if the disk had no space. */
  readonly saved: GtidSet | null;
}

export class Copy implements CopyView {
  readonly plan: CopyPlan;
  stage: CopyView['stage'] = 'transferring';
  approvedIn: number | null = null;
  usesOldData = false;
  /** A copy of another site that does not pass through the tunnel to its primary. */
  survivesEpochs = false;
  /** The replica of the other site that is being cloned. */
  siteDonor: string | null = null;
  data: ClonedData | null = null;
  error: unknown = null;
  /** For the status. */
  progress: string | null = null;
  bytesDone = 0;
  progressedAtMs: number;
  /** Since when too few other voters can acknowledge commits. */
  neededSinceMs: number | null = null;
  /** The first bytes of the current transfer, for the time that is left. */
  #first = { bytes: 0, atMs: 0 };
  readonly #abort = new AbortController();
  readonly #swap = new AbortController();
  #done: Promise<unknown> = Promise.resolve();

  constructor(plan: CopyPlan, nowMs: number) {
    this.plan = plan;
    this.progressedAtMs = nowMs;
  }

  get why(): string {
    return this.plan.why;
  }

  /** Aborts when the copy is to be deleted. */
  get signal(): AbortSignal {
    return this.#abort.signal;
  }

  /** Aborts when the copy is to replace the data. */
  get swapping(): AbortSignal {
    return this.#swap.signal;
  }

  /** @param cloning resolves after the swap */
  follow(cloning: Promise<unknown>, onFailure: () => void): void {
    this.#done = cloning;
    cloning.catch((error: unknown) => {
      this.stage = 'failed';
      this.error = this.signal.aborted ? this.signal.reason : error;
      onFailure();
    });
  }

  recordProgress(progress: CloneProgress, nowMs: number): void {
    const { bytesDone, bytesTotal, isDonorBusy, finishing } = progress;
    if (isDonorBusy) this.progress = `waiting for another clone of ${this.plan.donor} to finish`;
    if (this.bytesDone === 0 || bytesDone < this.bytesDone)
      this.#first = { bytes: bytesDone, atMs: nowMs };
    if (bytesTotal > 0) this.progress = this.#describe(progress, nowMs);
    if (finishing !== undefined) this.progress = finishing;
    this.stage = finishing === undefined ? 'transferring' : 'finishing';
    if (isDonorBusy || bytesDone !== this.bytesDone) this.progressedAtMs = nowMs;
    this.bytesDone = bytesDone;
  }

  #describe({ bytesDone, bytesTotal, source }: CloneProgress, nowMs: number): string {
    const done = `${mib(bytesDone)} of ${mib(bytesTotal)} MiB${source ? ` of ${source}` : ''}`;
    const [moved, tookMs] = [bytesDone - this.#first.bytes, nowMs - this.#first.atMs];
    if (moved <= 0 || tookMs < MIN_SAMPLE_MS) return done;
    const minutes = (Math.max(0, bytesTotal - bytesDone) * tookMs) / moved / 60_000;
    const left = minutes > 120 ? `${Math.round(minutes / 60)} h` : `${Math.ceil(minutes)} min`;
    return `${done}, about ${left} left`;
  }

  abort(why: string): void {
    this.approvedIn = null;
    this.#abort.abort(new Error(why));
  }

  async swap(): Promise<void> {
    this.#swap.abort();
    await this.#done;
  }
}

function mib(bytes: number): string {
  return (bytes / 1_048_576).toFixed(0);
}
