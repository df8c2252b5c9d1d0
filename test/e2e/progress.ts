/** The progress that a long scenario prints. */
import { type eventually, type WaitOptions, waiting } from '../support/wait.ts';

export function say(text: string): void {
  process.stdout.write(`${(performance.now() / 1_000).toFixed(0)} s  ${text}\n`);
}

/** Like `waiting`, and prints each condition when it holds. */
export function waitingAloud(defaults: WaitOptions): typeof eventually {
  return async (what, look, options) => {
    const result = await waiting(defaults)(what, look, options);
    say(what);
    return result;
  };
}
