import { waiting } from '../../../../test/support/wait.ts';

/**
 * Asks at every turn of the event loop until the answer is true.
 * @throws at the deadline, with what was waited for
 */
export const eventually = waiting({ withinMs: 20_000, everyMs: 0 });
