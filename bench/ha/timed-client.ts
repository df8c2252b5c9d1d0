/** A client that repeats one statement, and records when each succeeded. */
import { connectMysql } from '../../test/support/cluster/profile.ts';
import { type Login, SteadyWriter } from '../../test/support/workloads/steady-writer.ts';

/** A longer pause after the first success shows that the outage has not ended. */
const STALL_MS = 1_000;

export class TimedClient {
  readonly steady: SteadyWriter;
  /** In `performance.now()` time. */
  readonly #successes: { sentMs: number; atMs: number }[] = [];

  constructor(login: Login, statement: (n: number) => string) {
    this.steady = new SteadyWriter({
      connect: () => connectMysql(login),
      write: async (connection, n) => {
        const sentMs = performance.now();
        await connection.query(statement(n));
        this.#successes.push({ sentMs, atMs: performance.now() });
      },
      pauseMs: 20,
      retryMs: 20,
    });
  }

  /** What the client has seen from `faultMs` until now. All results count from `faultMs`. */
  since(faultMs: number) {
    const nowMs = performance.now() - faultMs;
    const times = this.#successes
      .filter(({ sentMs }) => sentMs > faultMs)
      .map(({ atMs }) => atMs - faultMs);
    const pauses = [...times, nowMs].map((toMs, index) => ({
      fromMs: times[index - 1] ?? 0,
      toMs,
    }));
    const stalls = pauses.filter((it, index) => index === 0 || it.toMs - it.fromMs > STALL_MS);
    const outageMs = stalls.at(-1).toMs;
    return {
      firstMs: times[0] ?? null,
      /** Until the end of the last stall, or until now if that has not ended. */
      outageMs,
      stableForMs: nowMs - outageMs,
      successesSince: times.filter((atMs) => atMs >= outageMs).length,
      longestPauseMs: Math.max(...pauses.map(({ fromMs, toMs }) => toMs - fromMs)),
      stalls,
      errors: [...this.steady.errors],
    };
  }
}
