/** A promise that settles with its result, its timeout or its abort signal, whichever is first. */
import type { Clock } from '../ports.ts';

/** The timeout and cancellation of a call. */
export interface CallOptions {
  /** Aborting rejects the call. A proposal that was already sent may still commit. */
  readonly signal?: AbortSignal | undefined;
  /** @default `RaftConfig.defaultTimeoutMs` */
  readonly timeoutMs?: number | undefined;
}

export interface CallErrors {
  readonly timedOut: () => Error;
  readonly aborted: (reason: unknown) => Error;
}

/** About 25 days. Node runs a timer with a longer delay at once. */
const LONGEST_TIMER_MS = 2 ** 31 - 1;

export class Call<T> {
  readonly promise: Promise<T>;
  #resolve: (value: T) => void = () => undefined;
  #reject: (error: Error) => void = () => undefined;
  #settled = false;
  readonly #cleanUp: (() => void)[] = [];

  constructor(
    clock: Clock,
    options: { readonly timeoutMs: number; readonly signal?: AbortSignal | undefined },
    errors: CallErrors,
  ) {
    this.promise = new Promise<T>((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
    const timeoutMs = Math.min(options.timeoutMs, LONGEST_TIMER_MS);
    this.#cleanUp.push(clock.after(timeoutMs, () => this.reject(errors.timedOut())));
    const { signal } = options;
    if (signal === undefined) return;
    const abort = (): void => this.reject(errors.aborted(signal.reason));
    signal.addEventListener('abort', abort, { once: true });
    this.#cleanUp.push(() => signal.removeEventListener('abort', abort));
    if (signal.aborted) abort();
  }

  /** Registers a callback that runs when the call resolves or rejects. */
  finally(run: () => void): void {
    if (this.#settled) run();
    else this.#cleanUp.push(run);
  }

  get settled(): boolean {
    return this.#settled;
  }

  #finish(): boolean {
    if (this.#settled) return false;
    this.#settled = true;
    for (const run of this.#cleanUp) run();
    return true;
  }

  resolve(value: T): void {
    if (this.#finish()) this.#resolve(value);
  }

  reject(error: Error): void {
    if (this.#finish()) this.#reject(error);
  }
}
