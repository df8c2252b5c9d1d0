import assert from 'node:assert/strict';
import { test } from 'node:test';
import { unavailableMs } from '@radondb/api/status';
import { applyEntry, EMPTY_CLUSTER } from '../../src/ha/core/cluster-log.ts';
import { WriteGaps } from '../../src/ha/core/write-gaps.ts';

const OPEN = { kind: 'open', epoch: 1, barrier: 'b', atMs: 13_000, steps: [] };
const applyAll = (state, entries) => entries.reduce((s, it) => applyEntry(s, it).state, state);
const OPENED = applyAll(EMPTY_CLUSTER, [
  { kind: 'found', clusterId: 'c', voters: ['A', 'B', 'C'] },
  { kind: 'revoke', epoch: 1, cause: 'why', planned: null, noticedAtMs: 10_000, atMs: 10_100 },
  { kind: 'elect', epoch: 1, primary: 'A', uuid: 'u', base: '', atMs: 10_200 },
  OPEN,
]);
const gap = (fromMs, untilMs) => ({
  ...OPEN,
  interruption: { member: 'A', cause: 'A paused', fromMs, untilMs },
});

test('gaps extend the outage until writes are stable, and later ones are listed', () => {
  const gaps = [gap(13_200, 20_000), gap(20_900, 40_000), gap(41_000, 42_000), gap(42_500, 44_000)];
  // A proposal that times out is repeated, and may be committed twice.
  const state = applyAll(
    OPENED,
    gaps.flatMap((it) => [it, it]),
  );
  assert.equal(unavailableMs(state.failovers[0]), 30_000);
  assert.deepEqual(state.interruptions, [gap(41_000, 44_000).interruption]);
});

test('a gap changes only what is reported, and an agent of 0.6.0 refuses its entry', () => {
  const {
    failovers: _all,
    interruptions: _gaps,
    ...after
  } = applyAll(OPENED, [gap(13_200, 20_000), gap(30_000, 31_000)]);
  assert.deepEqual({ ...after, failovers: OPENED.failovers }, OPENED);
  // This is the entry without the field that the older agent ignores.
  assert.equal(applyEntry(OPENED, OPEN).applied, false);
});

test('a gap that arrives after its epoch has ended is refused', () => {
  const revoke = { kind: 'revoke', epoch: 2, cause: '', planned: null, noticedAtMs: 0, atMs: 0 };
  assert.equal(applyEntry(applyAll(OPENED, [revoke]), gap(13_200, 20_000)).applied, false);
});

test('a late opening counts, and a brief pause does not', () => {
  const gaps = new WriteGaps();
  gaps.note(1_000, { cause: 'closed' });
  gaps.note(1_200, null);
  assert.deepEqual(gaps.unrecorded, { cause: 'closed', fromMs: 1_000, untilMs: 1_200 });
  gaps.markRecorded(gaps.unrecorded);
  gaps.note(5_000, { cause: 'paused' });
  gaps.note(5_200, null);
  assert.deepEqual([gaps.unrecorded, gaps.sinceMs], [null, undefined]);
});

test('a gap that is not in the log yet dates the failover that follows', () => {
  const gaps = new WriteGaps();
  gaps.note(3_000, { cause: 'hung', forMs: 2_000 });
  gaps.note(4_000, null);
  const first = gaps.unrecorded;
  gaps.note(4_200, { cause: 'paused' });
  assert.equal(gaps.sinceMs, 1_000);
  gaps.note(6_000, null);
  gaps.markRecorded(first);
  assert.deepEqual(gaps.unrecorded, { cause: 'hung', fromMs: 1_000, untilMs: 6_000 });
});
