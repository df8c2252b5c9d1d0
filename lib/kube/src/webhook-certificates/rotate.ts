import { secretAfter } from './apply-step.ts';
import { type CertificateStep, type CertificateWishes, decideCertificateStep } from './decide.ts';
import { type CertificateStore, StoreConflictError } from './store.ts';

/**
 * A first start takes two steps, and a rotation up to three. Many more indicate a competing writer.
 */
const MAXIMUM_STEPS = 10;
/** One validating and one mutating webhook configuration. */
const CONFIGURATIONS = 2;
/**
 * The configurations are applied after the controller, and block all creations until they trust the
 * CA. Missing ones are therefore polled more often.
 */
const AWAIT_CONFIGURATIONS_MS = 1_000;

export interface RotationOptions {
  readonly store: CertificateStore;
  readonly wishes: CertificateWishes;
  /** Milliseconds since 1970. */
  readonly now: () => number;
  readonly signal: AbortSignal;
  /** Called before each step that changes something. */
  readonly onStep?: (step: CertificateStep) => void;
}

/**
 * The rotation does not converge, because another writer keeps changing the bundles or the Secret.
 */
export class RotationUnsettledError extends Error {
  override readonly name = 'RotationUnsettledError';
  readonly code = 'ROTATION_UNSETTLED';
}

/**
 * Runs all steps that are due, and returns when the next one is due, in milliseconds since 1970.
 * Call it earlier if the Secret or a configuration changes. It is safe to interrupt and to repeat.
 * @throws RotationUnsettledError, or an error of the store
 */
export async function rotateCertificates(options: RotationOptions): Promise<number> {
  const { store, wishes, now, signal, onStep } = options;
  for (let count = 0; count < MAXIMUM_STEPS; count += 1) {
    signal.throwIfAborted();
    const [stored, bundles] = await Promise.all([
      store.readSecret(signal),
      store.readBundles(signal),
    ]);
    const nowMs = now();
    const step = decideCertificateStep(nowMs, { secret: stored?.data ?? null, bundles }, wishes);
    if (step.do === 'wait') {
      const allExist = bundles.length >= CONFIGURATIONS;
      return allExist ? step.untilMs : Math.min(step.untilMs, nowMs + AWAIT_CONFIGURATIONS_MS);
    }
    onStep?.(step);
    try {
      if (step.do === 'trust') {
        for (const name of step.configurations) await store.writeBundle(name, step.bundle, signal);
      } else {
        const data = await secretAfter(step, stored?.data ?? {}, nowMs, wishes);
        await store.writeSecret(data, stored?.resourceVersion ?? null, signal);
      }
    } catch (error) {
      if (!(error instanceof StoreConflictError)) throw error;
    }
  }
  throw new RotationUnsettledError(
    'the webhook certificates keep changing: check whether another program writes their Secret or caBundle',
  );
}
