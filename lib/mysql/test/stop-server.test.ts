import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { ProcessExit } from '../src/server/mysqld-process.ts';
import { stopServer } from '../src/server/stop-server.ts';

/** A shutdown that takes an hour. */
async function shutDown(t: TestContext, { stallsAt = 60, abortsAt = 61 }): Promise<string[]> {
  t.mock.timers.enable({ apis: ['setInterval'] });
  const { promise: exited, resolve } = Promise.withResolvers<ProcessExit>();
  const events: string[] = [];
  const abort = new AbortController();
  let minute = 0;
  const note = (what: string): void => void events.push(`${what} at ${minute}`);
  const stopped = stopServer(
    { pid: 0, ended: false, exited, signal: note },
    { signal: abort.signal, onKill: note },
    async () => Math.max(0, minute - stallsAt) * 60_000,
  );
  for (; minute <= 60; minute += 1) {
    if (minute === abortsAt) abort.abort();
    t.mock.timers.tick(60_000);
    await new Promise(setImmediate);
  }
  resolve({ code: 0, signal: null });
  await stopped;
  return events;
}

test('a shutdown that makes progress may take an hour', async (t) => {
  assert.deepEqual(await shutDown(t, {}), ['SIGTERM at 0']);
});

test('a shutdown is killed after ten minutes without progress', async (t) => {
  const events = await shutDown(t, { stallsAt: 20 });
  assert.deepEqual(events, ['SIGTERM at 0', 'stalled at 31', 'SIGKILL at 31']);
});

test('a shutdown is killed when its signal aborts', async (t) => {
  const events = await shutDown(t, { abortsAt: 2 });
  assert.deepEqual(events, ['SIGTERM at 0', 'aborted at 2', 'SIGKILL at 2']);
});
