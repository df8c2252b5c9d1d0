import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { type TestContext, test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { Bell, tick, tickOrThrow } from '../src/index.ts';

function virtualTime(t: TestContext): (ms: number) => Promise<void> {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  t.mock.method(performance, 'now', () => Date.now());
  return async (ms) => {
    for (let passed = 0; passed < ms; passed += 10) {
      t.mock.timers.tick(10);
      await turn();
    }
  };
}

test('loops converge on multiples of their periods, and wait half a period to a whole one', async (t) => {
  const pass = virtualTime(t);
  const end = new AbortController();
  const loop = async (periodMs: number): Promise<number[]> => {
    const times: number[] = [];
    for (; !end.signal.aborted; await tick(periodMs, end.signal)) times.push(Date.now());
    return times;
  };
  await pass(30);
  const fast = loop(250);
  await pass(450);
  const slow = loop(500);
  await pass(600);
  assert.equal(getEventListeners(end.signal, 'abort').length, 1);
  end.abort();
  assert.deepEqual(await fast, [30, 250, 500, 750, 1_000]);
  assert.deepEqual(await slow, [480, 730, 1_000]);
});

test('an abort or a ring ends one wait early, and the others still end on time', async (t) => {
  const pass = virtualTime(t);
  const [ended, other, bell] = [new AbortController(), new AbortController(), new Bell()];
  const waits = [
    assert.rejects(tickOrThrow(100, ended.signal), /stopped/),
    bell.tick(100, other.signal),
    new Bell().tick(100, other.signal),
  ].map((wait) => wait.then(() => Date.now()));
  ended.abort(new Error('stopped'));
  bell.ring();
  await tick(100, ended.signal);
  await turn();
  await pass(100);
  assert.deepEqual(await Promise.all(waits), [0, 0, 100]);
});
