import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Logger } from '@radondb/runtime';
import { watchStandstills } from '../../src/metrics/standstill.ts';

function logInto(lines: object[]): Logger {
  const ignore = (): void => undefined;
  const warn = (fields: object, message: string): void => void lines.push({ ...fields, message });
  return { debug: ignore, info: ignore, warn, error: ignore };
}

test('a standstill is told with what the thread did meanwhile, and a late timer is not', () => {
  const lines: object[] = [];
  let atMs = 1_000;
  let times = { ranMs: 10, waitedMs: 5 };
  const watch = watchStandstills(
    logInto(lines),
    () => atMs,
    () => times,
  );
  atMs += 60;
  watch.look();
  assert.deepEqual(lines, []);
  atMs += 1_050;
  times = { ranMs: 22, waitedMs: 905 };
  watch.look();
  watch.close();
  const told = {
    stoodStillMs: 1_000,
    ranMs: 12,
    waitedMs: 900,
    message: "the agent's event loop stalled",
  };
  assert.deepEqual(lines, [told]);
});

test('an event loop that is kept busy says so itself', () => {
  const lines: { ranMs?: number; waitedMs?: number; stoodStillMs?: number }[] = [];
  const watch = watchStandstills(logInto(lines));
  const untilMs = performance.now() + 400;
  while (performance.now() < untilMs);
  watch.look();
  watch.close();
  const [{ ranMs = 0, waitedMs = 0, stoodStillMs = 0 } = {}] = lines;
  assert.ok(stoodStillMs >= 300);
  assert.ok(Math.abs(ranMs + waitedMs - stoodStillMs) < 0.5 * stoodStillMs, JSON.stringify(lines));
});
