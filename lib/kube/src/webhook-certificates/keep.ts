import { backoffMs, type Logger, pause } from '@radondb/runtime';
import { type RotationOptions, rotateCertificates } from './rotate.ts';

export interface KeepOptions extends Omit<RotationOptions, 'onStep'> {
  readonly log: Logger;
  /** The polling interval, which bounds how long an overwritten bundle stays wrong. */
  readonly checkMs?: number;
}

const CHECK_MS = 60_000;
const BACKOFF = { baseMs: 1_000, maxMs: 60_000 };

/**
 * Issues and rotates the webhook's certificates until the signal aborts. Only the leader needs to
 * run it, but concurrent runs are safe, because each write checks the resourceVersion.
 */
export async function keepCertificates(options: KeepOptions): Promise<void> {
  const { log, now, signal, checkMs = CHECK_MS } = options;
  let failures = 0;
  while (!signal.aborted) {
    let waitMs: number;
    try {
      const untilMs = await rotateCertificates({
        ...options,
        onStep: (step) => {
          log.info({ step: step.do, ...('why' in step && { why: step.why }) }, 'certificate step');
        },
      });
      waitMs = Math.min(Math.max(untilMs - now(), 0), checkMs);
      failures = 0;
    } catch (error) {
      if (signal.aborted) return;
      log.warn({ err: error }, 'cannot issue or renew the webhook certificates; retrying');
      failures += 1;
      waitMs = backoffMs(BACKOFF, failures);
    }
    await pause(waitMs, signal);
  }
}
