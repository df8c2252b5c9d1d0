import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { backlogOf, withSample } from '../../src/ha/core/backlog.ts';
import { MAX_DELAY_MS, NOT_THROTTLING, nextFlowState } from '../../src/ha/core/flow-control.ts';
import { Random } from './model/random.ts';

const STEP_MS = 10;
const SEEDS = Array.from({ length: 10 }, (_, index) => index + 1);

/**
 * Clients in a closed loop and replicas of a given capacity, with the agents' sampling and
 * reporting intervals. `noise` varies each server's speed by that share, twice a second.
 * `ownMs` and each of `capacities` may be a function of the time in seconds.
 */
function simulate({
  seed,
  clients,
  ownMs,
  capacities,
  seconds = 90,
  noise = 0.3,
  targetMs = 1_000,
  ddlShare = 0,
}) {
  const random = new Random(seed);
  const at = (value, nowMs) => (typeof value === 'function' ? value(nowMs / 1_000) : value);
  const wobble = () => 1 + noise * (2 * random.next() - 1);
  const replicas = capacities.map((capacity) => ({ capacity, applied: 0, history: null }));
  const trace = [];
  let [state, written, speed] = [NOT_THROTTLING, 0, 1];
  for (let nowMs = 0; nowMs < seconds * 1_000; nowMs += STEP_MS) {
    if (nowMs % 500 === 0) for (const replica of replicas) replica.speed = wobble();
    if (nowMs % 500 === 0) speed = wobble();
    written += (STEP_MS * clients) / (at(ownMs, nowMs) / speed + state.delayMs);
    for (const replica of replicas) {
      const capacity = (at(replica.capacity, nowMs) * replica.speed * STEP_MS) / 1_000;
      const applied = Math.floor(replica.applied);
      const sample = { atMs: nowMs, applied, waiting: Math.floor(written) - applied };
      if (ddlShare) sample.isInDdl = random.next() < at(ddlShare, nowMs);
      replica.applied = Math.min(written, replica.applied + capacity);
      if (nowMs % 250 === 0) replica.history = withSample(replica.history, sample);
      if (nowMs % 400 === 0) replica.reported = backlogOf(replica.history);
    }
    if (nowMs % 250 !== 0) continue;
    const candidates = replicas.map(({ reported }) => reported);
    state = nextFlowState(state, { candidates, targetMs, elapsedMs: 250 });
    const behind = replicas.map((it) => (written - it.applied) / at(it.capacity, nowMs));
    trace.push({ second: nowMs / 1_000, delayMs: state.delayMs, behind, written, candidates });
  }
  const between = (from, to = seconds) => trace.filter((it) => it.second >= from && it.second < to);
  const rate = (from) => (written - between(from)[0].written) / (seconds - from);
  return { between, rate };
}

const most = (points, of) => Math.max(...points.map(of));
const best = ({ behind }) => Math.min(...behind);
const worst = ({ behind }) => Math.max(...behind);
const delay = ({ delayMs }) => delayMs;

function forSeeds(name, plant, check) {
  test(name, () => {
    for (const seed of SEEDS) {
      const expect = (value, min, max) =>
        assert.ok(value >= min && value <= max, `seed ${seed}: ${value} is not in ${min}..${max}`);
      check(simulate({ seed, ...plant }), expect);
    }
  });
}

suite('flow control against a simulated cluster', () => {
  for (const [clients, ownMs, capacity] of [
    [1, 1, 600],
    [1, 50, 12],
    [8, 2, 2_000],
    [32, 60, 330],
    [64, 30, 950],
    [512, 100, 1_500],
  ]) {
    forSeeds(
      `holds the backlog below the target at full apply speed: ${clients} clients, ${ownMs} ms`,
      { clients, ownMs, capacities: [capacity, capacity] },
      ({ between, rate }, expect) => {
        expect(most(between(0), best), 0.5, 10);
        const settled = between(40);
        expect(settled.filter((it) => best(it) > 1).length / settled.length, 0, 0.1);
        expect(most(settled, worst), 0, 2.2);
        expect(rate(40) / capacity, 0.92, 1.05);
      },
    );
  }

  forSeeds(
    'does not throttle while the replicas keep up',
    { clients: 32, ownMs: 32, capacities: [1_300, 1_300] },
    ({ between }, expect) => expect(most(between(0), delay), 0, 0),
  );

  forSeeds(
    'does not throttle short bursts between idle periods',
    { clients: 32, ownMs: (s) => (s % 7 < 0.6 ? 16 : 1e5), capacities: [1_500, 1_500] },
    ({ between }, expect) => expect(most(between(0), delay), 0, 0),
  );

  forSeeds(
    'does not throttle for one slow replica',
    { clients: 32, ownMs: 32, capacities: [1_500, 200] },
    ({ between }, expect) => expect(most(between(0), delay), 0, 0),
  );

  forSeeds(
    'follows the faster replica when both are too slow',
    { clients: 64, ownMs: 30, capacities: [1_000, 500] },
    ({ rate }, expect) => expect(rate(40), 920, 1_050),
  );

  forSeeds(
    'does not throttle while the appliers are stopped or in one long statement',
    { clients: 32, ownMs: 32, capacities: [0, 1].map(() => (s) => (s < 10 ? 1_500 : 0)) },
    ({ between }, expect) => {
      expect(most(between(0), delay), 0, 2);
      expect(most(between(13), delay), 0, 0);
      expect(between(89)[0].candidates[0].catchUpMs, 79_000, 240_000);
    },
  );

  forSeeds(
    'removes the backlog of a long statement without starving the clients',
    { clients: 32, ownMs: 32, capacities: [0, 1].map(() => (s) => (s < 20 ? 0 : 1_100)) },
    ({ between }, expect) => {
      expect(most(between(0), delay), 1, 40);
      expect(most(between(80), best), 0, 1.3);
    },
  );

  forSeeds(
    'does not hold a writer to the rate at which a series of DDL is replayed',
    { clients: 1, ownMs: 15, capacities: [5, 5], ddlShare: 0.9 },
    ({ rate }, expect) => expect(rate(0), 60, 70),
  );

  forSeeds(
    'still holds saturating writes that are mixed with a little DDL',
    { clients: 64, ownMs: 30, capacities: [950, 950], ddlShare: 0.1 },
    ({ between }, expect) => expect(most(between(40), best), 0, 1.3),
  );

  forSeeds(
    'stops throttling after the load has fallen',
    { clients: 64, ownMs: (s) => (s < 40 ? 30 : 300), capacities: [950, 950] },
    ({ between }, expect) => expect(most(between(55), delay), 0, 0),
  );

  forSeeds(
    'recovers when the machine becomes half as fast',
    { clients: 64, ownMs: 30, capacities: [0, 1].map(() => (s) => (s < 40 ? 1_000 : 500)) },
    ({ between }, expect) => {
      expect(most(between(40), best), 0, 3.5);
      expect(most(between(55), best), 0, 1.3);
    },
  );

  forSeeds(
    'uses a larger target',
    { clients: 64, ownMs: 30, capacities: [950, 950], targetMs: 10_000 },
    ({ between }, expect) => expect(most(between(70), best), 3, 7),
  );
});

suite('one step of flow control', () => {
  const behind = { transactions: 9, catchUpMs: 9_000, stalledMs: 0, applyRate: 1, receiveRate: 9 };
  const step = (candidates, delayMs = 50) =>
    nextFlowState(
      { ...NOT_THROTTLING, isActive: true, delayMs },
      { candidates, targetMs: 1_000, elapsedMs: 250 },
    );

  test('stops throttling without a candidate, or when one reports no backlog', () => {
    assert.ok(step([behind]).delayMs > 50);
    for (const candidates of [[], [behind, null]]) {
      assert.ok(step(candidates).delayMs < 30);
      assert.deepEqual(step(candidates, 2), NOT_THROTTLING);
    }
  });

  test('never asks for more than MySQL allows', () => {
    assert.equal(step([behind], MAX_DELAY_MS).delayMs, MAX_DELAY_MS);
  });
});

test('a long statement counts with the time that remains, and does not throttle writes', () => {
  const after = (ms) => {
    let history = withSample(null, { atMs: 0, applied: 5, waiting: 0 });
    for (let atMs = 250; atMs <= ms; atMs += 250)
      history = withSample(history, { atMs, applied: 5, waiting: 1, longMs: [24_000] });
    return backlogOf(history);
  };
  // The rest of the 24 s, or the 16 s overrun, plus 1 ms for the one waiting transaction.
  assert.deepEqual([after(250).drainMs, after(10_250).drainMs], [24_001, 14_001]);
  assert.equal(after(40_250).drainMs, 16_001, 'it is overdue');
  assert.ok(after(250).catchUpMs < 1_000);
});

test('a long statement adds to the backlog of a slow replica', () => {
  let history = null;
  for (let s = 0; s <= 60; s += 1)
    history = withSample(history, {
      atMs: s * 1_000,
      applied: 50 * s,
      waiting: 50 * s + 100,
      longMs: [1_000],
    });
  // 3,100 waiting transactions at 50 per second take 62 s, and the long statement takes 1 s.
  assert.equal(backlogOf(history).drainMs, 63_000);
});

test('the end of a long statement does not make the short ones behind it look slow', () => {
  for (const later of [[], [5_000]]) {
    let history = withSample(null, { atMs: 0, applied: 5, waiting: 0 });
    const longMs = [40_000, ...later];
    for (let atMs = 250; atMs <= 60_000; atMs += 250)
      history = withSample(history, { atMs, applied: 5, waiting: 151, longMs });
    history = withSample(history, { atMs: 60_250, applied: 6, waiting: 150, longMs: later });
    assert.equal(backlogOf(history).drainMs, 150 + (later[0] ?? 0));
  }
});
