import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EventLoopMonitor, SAMPLE_MS } from '../../src/ha/cluster/event-loop.ts';

function aMonitor(monotonicMs: () => number, times?) {
  const lines: Record<string, number>[] = [];
  const log = { debug() {}, info() {}, error() {}, warn: (fields) => void lines.push(fields) };
  const monitor = new EventLoopMonitor({ monotonicMs, unixMs: Date.now }, log, times);
  monitor.sample();
  return { monitor, lines };
}

for (const [cause, spent, lateMs] of [
  ['a lack of CPU time', { ranMs: 12, waitedMs: 900 }, 912],
  ['a suspension', { ranMs: 12, waitedMs: 0 }, 0],
  ['an unknown cause', null, 1_000],
] as const)
  test(`a stall from ${cause} is logged, and counts as a delay of ${lateMs} ms`, () => {
    let atMs = 0;
    const { monitor, lines } = aMonitor(
      () => atMs,
      () => (atMs > 1_000 ? spent : { ranMs: 0, waitedMs: 0 }),
    );
    atMs += 130;
    monitor.sample();
    assert.deepEqual([lines, monitor.lateMs], [[], 0]);
    atMs += 1_000 + SAMPLE_MS;
    monitor.sample();
    assert.deepEqual([lines, monitor.lateMs], [[{ stoodStillMs: 1_000, ...spent }], lateMs]);
  });

test("a busy event loop is logged with the kernel's times, and shows in the percentile", () => {
  const { monitor, lines } = aMonitor(() => performance.now());
  const untilMs = performance.now() + 400;
  while (performance.now() < untilMs);
  monitor.sample();
  const [{ ranMs, waitedMs, stoodStillMs }] = lines;
  assert.ok(stoodStillMs >= 300 && monitor.p99Ms() >= 300);
  assert.ok(Math.abs(ranMs + waitedMs - stoodStillMs) < 0.5 * stoodStillMs, JSON.stringify(lines));
});

test('six stalls in 30 seconds show in the percentile', () => {
  let atMs = 0;
  const { monitor } = aMonitor(() => atMs);
  for (let sample = 1; sample < 1_500; sample += 1) {
    atMs += SAMPLE_MS + (sample % 240 === 0 ? 800 : 0);
    monitor.sample();
  }
  assert.equal(monitor.p99Ms(), 800);
});
