import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fasterVoter, withSync } from '../../src/ha/core/slow-disk.ts';
import { aHealth, anOpenCluster, elect, open, revoke } from './builders.ts';

const ON = { enabled: true, delayMs: 0, onSlowDisk: true };
const backlog = { transactions: 0, catchUpMs: 0, stalledMs: 0 };
const MOVED = anOpenCluster(
  revoke(2, { reason: 'SlowDisk', atMs: 0 }),
  elect(2, 'B'),
  open(2),
  revoke(3),
  elect(3, 'A'),
  open(3),
);

/** The disk of A becomes slow at second 0. */
function move({
  tookMs = () => 600,
  bytesPerSecond = 1e5,
  openForMs = 60_000,
  B,
  C,
  ...view
} = {}) {
  const others = Object.entries({ B, C }).map(([member, it]) =>
    aHealth({ member, syncMs: 50, backlog, ...it }),
  );
  let latency = null;
  for (let second = -15; second < 7_200; second += 3) {
    const nowMs = second * 1_000;
    latency = withSync(latency, {
      atMs: nowMs,
      tookMs: second < 0 ? 2 : tookMs(second),
      ioBytes: second * bytesPerSecond,
    });
    const to = fasterVoter({
      ...{ self: 'A', state: anOpenCluster(), failover: ON, unixMs: openForMs + nowMs },
      ...{ latency, nowMs, others, ...view },
    });
    if (to !== null) return `to ${to} after ${second} s`;
  }
  return 'stays';
}

const roles = (change) => ({ election: { preferred: [], nonPromotable: [], ...change } });

for (const [what, given, expected] of [
  ['a degraded disk', {}, 'to B after 21 s'],
  ['a long failover delay', { failover: { ...ON, delayMs: 60_000 } }, 'to B after 60 s'],
  [
    'a lagging voter',
    { B: { backlog: { ...backlog, transactions: 9, catchUpMs: 9_000 } } },
    'to C after 21 s',
  ],
  ['a non-promotable voter', roles({ nonPromotable: ['B'] }), 'to C after 21 s'],
  ['voters that differ', roles({ differing: ['B', 'C'] }), 'stays'],
  [
    'an upgrade',
    { state: { ...anOpenCluster(), series: '8.4' }, B: { series: '9.7' }, C: { series: '9.7' } },
    'stays',
  ],
  ['a short episode', { tookMs: (s) => (s < 20 ? 600 : 2) }, 'stays'],
  ['occasional slow syncs', { tookMs: (s) => (s % 9 === 0 ? 4_000 : 2) }, 'stays'],
  ['a bulk load', { bytesPerSecond: 30e6 }, 'stays'],
  ['random reads at a limit of 500 IOPS', { bytesPerSecond: 500 * 16_384 }, 'stays'],
  ['random reads at a limit of 120 IOPS', { bytesPerSecond: 120 * 16_384 }, 'stays'],
  [
    'a disk that completes 30 requests a second',
    { bytesPerSecond: 30 * 16_384 },
    'to B after 21 s',
  ],
  ['a second slow disk', { C: { syncMs: 100 } }, 'stays'],
  ['an agent that reports no latency', { C: { syncMs: undefined } }, 'stays'],
  ['a stopped voter', { C: { mysqld: 'down' } }, 'stays'],
  ['failover disabled', { failover: { ...ON, enabled: false } }, 'stays'],
  ['earlier defaults', { failover: { enabled: true, delayMs: 0 } }, 'stays'],
  ['a move that did not help', { state: MOVED }, 'stays'],
  ['a move long ago', { state: MOVED, openForMs: 4_000_000 }, 'to B after 21 s'],
])
  test(`the primary with ${what}: ${expected}`, () => assert.equal(move(given), expected));
