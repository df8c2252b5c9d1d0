/** The wait function of all tests. It imports nothing of the product, so any package can use it. */
import assert from 'node:assert/strict';
import { setTimeout as sleep, setImmediate as turn } from 'node:timers/promises';

export interface WaitOptions {
  /** The default is 60 s. It is checked after each look, so a look must limit its own time. */
  readonly withinMs?: number;
  /** The default is 20 ms. With 0, it looks at each turn of the event loop and uses no timer. */
  readonly everyMs?: number;
  /** Which errors of a look mean "not yet". By default, an error ends the wait. */
  readonly retry?: true | ((error: Error) => boolean);
  /** The state or the logs to add to the failure message. */
  readonly explain?: () => unknown;
}

type Look<T> = () => T | Promise<T>;

/** Resolves to the first truthy result of `look`. A number as `options` is `withinMs`. */
export async function eventually<T>(
  what: string,
  look: Look<T>,
  options: WaitOptions | number = {},
): Promise<Exclude<NonNullable<T>, false>> {
  const { withinMs = 60_000, everyMs = 20, retry, explain } = expanded(options);
  const endMs = performance.now() + withinMs;
  let lastError = '';
  for (; ; await (everyMs === 0 ? turn() : sleep(everyMs))) {
    try {
      const found = await look();
      if (found) return found as Exclude<NonNullable<T>, false>;
    } catch (error) {
      if (retry !== true && !retry?.(error as Error)) throw error;
      lastError = `Last error: ${(error as Error).message}`;
    }
    if (performance.now() > endMs) break;
  }
  const state = await Promise.try(() => explain?.()).catch(String);
  const details = [lastError, typeof state === 'string' ? state : JSON.stringify(state)];
  const head = `Timed out after ${withinMs} ms waiting for: ${what}`;
  assert.fail([head, ...details.filter(Boolean)].join('\n'));
}

/** `eventually` with other defaults. */
export function waiting(defaults: WaitOptions): typeof eventually {
  return (what, look, options = {}) =>
    eventually(what, look, { ...defaults, ...expanded(options) });
}

const expanded = (options: WaitOptions | number): WaitOptions =>
  typeof options === 'number' ? { withinMs: options } : options;
