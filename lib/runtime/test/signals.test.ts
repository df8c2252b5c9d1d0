import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { anySignal, pause, timeoutSignal } from '../src/signals.ts';

setFlagsFromString('--expose-gc');
const gc = runInNewContext('gc');

/** A weak reference is cleared only in a later turn of the event loop. */
async function collectGarbage() {
  for (let round = 0; round < 3; round++) {
    await sleep(10);
    gc();
  }
}

test('a timeout without a listener survives garbage collection', async () => {
  const outer = new AbortController();
  const signals = [
    timeoutSignal(15),
    timeoutSignal(15, outer.signal),
    anySignal(anySignal(timeoutSignal(15, outer.signal)), outer.signal),
  ];
  await collectGarbage();
  for (const signal of signals) assert.equal(signal.reason?.name, 'TimeoutError');
});

test('an abort survives the garbage collection of its source', async () => {
  const signal = (() => {
    const source = new AbortController();
    const combined = anySignal(undefined, source.signal);
    source.abort('stopped');
    return combined;
  })();
  await collectGarbage();
  assert.equal(signal.reason, 'stopped');
});

test('a long-lived source does not keep combined signals in memory', async () => {
  const outer = new AbortController();
  const combined = new WeakRef(timeoutSignal(60_000, outer.signal));
  await collectGarbage();
  assert.equal(combined.deref(), undefined);
  outer.abort();
});

test('the reason is that of the first source to abort', () => {
  const [a, b] = [new AbortController(), new AbortController()];
  const signal = anySignal(a.signal, b.signal);
  b.abort('first');
  a.abort('second');
  assert.equal(signal.reason, 'first');
});

test('a timeout beyond the range of a timer does not expire at once', async () => {
  const signal = timeoutSignal(2 ** 31 + 0.5);
  await sleep(10);
  assert.equal(signal.aborted, false);
});

test('a pause ends without an error when its signal aborts', async () => {
  await assert.doesNotReject(pause(3_600_000, timeoutSignal(1)));
});
