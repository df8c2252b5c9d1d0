import { anySignal } from '@radondb/runtime';
import { sleep, systemClock } from '../clock.ts';
import type { Transport } from './transport.ts';

const MIN_ATTEMPT_MS = 1_000;

/**
 * Repeats requests that the API server rejects with 429 and `Retry-After`, until their timeout.
 * The server has not executed such a request: it is overloaded, or its watch cache is still
 * initializing. This is for commands. A controller requeues the object and frees its worker.
 */
export function retryThrottled(transport: Transport): Transport {
  return {
    open: (request) => transport.open(request),
    serverAheadMs: () => transport.serverAheadMs(),
    close: () => transport.close(),
    async send(request) {
      const deadline = performance.now() + request.timeoutMs;
      for (let { timeoutMs } = request; ;) {
        const answer = await transport.send({ ...request, timeoutMs });
        if (answer.status !== 429 || answer.retryAfterSeconds === undefined) return answer;
        const delayMs = Math.max(1, answer.retryAfterSeconds) * 1000;
        timeoutMs = deadline - performance.now() - delayMs;
        // A retry that times out would hide the cause, and leave the outcome of a write unknown.
        if (timeoutMs < MIN_ATTEMPT_MS) return answer;
        await sleep(systemClock, delayMs, anySignal(...request.signals));
      }
    },
  };
}
