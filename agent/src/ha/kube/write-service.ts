/**
 * Records whether `NAME-primary` may still lead to this pod. Until it does not, a former primary
 * refuses clients, because a pool that reconnects to it would stay there with error 1290.
 */
import type { Clock } from '@radondb/runtime';
import type { MemberFile } from '../disk/member-file.ts';

/** Kubernetes does not report when every kube-proxy has applied a change. It usually takes 1 to 3 s. */
export const SERVICE_UPDATE_MS = 5_000;

export class WriteService {
  readonly #file: Pick<MemberFile, 'record' | 'update'>;
  readonly #clock: Clock;
  #unlabeledAtMs: number | null = null;

  constructor(file: Pick<MemberFile, 'record' | 'update'>, clock: Clock) {
    this.#file = file;
    this.#clock = clock;
  }

  /** Writes this pod's own role label with `patch`. */
  async label(isPrimary: boolean, patch: () => Promise<unknown>): Promise<void> {
    if (isPrimary) this.#unlabeledAtMs = null;
    await patch();
    // Only after a successful write: an agent that never reaches the API must not wait for it.
    if (!isPrimary) this.#unlabeledAtMs ??= this.#clock.monotonicMs();
    const was = this.#file.record.inWriteService === true;
    const inWriteService = isPrimary || (was && this.remainingMs() !== 0);
    if (inWriteService !== was) await this.#file.update({ inWriteService });
  }

  /** How long until `label` should be called again to end the wait. Null if no wait is running. */
  remainingMs(): number | null {
    if (this.#unlabeledAtMs === null || this.#file.record.inWriteService !== true) return null;
    return Math.max(0, this.#unlabeledAtMs + SERVICE_UPDATE_MS - this.#clock.monotonicMs());
  }
}
