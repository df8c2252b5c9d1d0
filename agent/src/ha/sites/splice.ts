import type { Duplex } from 'node:stream';

/** How long the bytes that one side sent before it closed may take to reach the other. */
const LINGER_MS = 10_000;

/** Copies bytes both ways, with backpressure, until either side closes. */
export function splice(one: Duplex, other: Duplex): void {
  for (const [from, to] of [
    [one, other],
    [other, one],
  ] as const) {
    const finish = (): void => {
      if (to.destroyed) return;
      to.end(() => to.destroy());
      setTimeout(() => to.destroy(), LINGER_MS).unref();
    };
    from.on('error', () => from.destroy());
    from.pipe(to, { end: false });
    if (from.destroyed) finish();
    else from.once('end', finish).once('close', finish);
  }
}
