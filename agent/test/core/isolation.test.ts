import assert from 'node:assert/strict';
import { test } from 'node:test';
import { coordinate } from '../../src/ha/core/coordinate.ts';
import { Isolation } from '../../src/ha/core/isolation.ts';
import { aHealth, aLeaderView, aSight } from './builders.ts';

const NEVER = Number.POSITIVE_INFINITY;

function after(...looks: (readonly [atMs: number, silences: number[]])[]): number {
  const isolation = new Isolation();
  for (const [atMs, silences] of looks) isolation.note(atMs, silences, 950);
  return isolation.reconnectedForMs(looks.at(-1)?.[0] ?? 0);
}

test('an agent is isolated while it hears no majority, or is stopped', () => {
  assert.equal(after([0, [0, 3_000, 3_000]], [20, [0, 3_020, 0]]), 20);
  assert.equal(after([0, [0, 0, 0]], [3_000, [0, 0, 0]]), 0);
});

test('a silent primary or a fresh start does not count as isolation', () => {
  assert.equal(after([0, [0, 3_000, 400]]), NEVER);
  assert.equal(after([0, [0, NEVER, NEVER]], [20, [0, NEVER, 0]]), NEVER);
});

function decision(sight: Parameters<typeof aSight>[0], change: object): string {
  const view = aLeaderView({ self: 'B', ...change });
  const decided = coordinate({
    ...view,
    members: new Map([...view.members, ['A', aSight(sight)]]),
  });
  return decided.do === 'revoke' ? decided.cause : decided.do;
}

test('a leader that has just reconnected gives the primary time to reconnect too', () => {
  const silent = { health: aHealth({ serving: 1 }), silentMs: 4_000, disconnectedMs: 500 };
  assert.equal(decision(silent, { reconnectedForMs: 300 }), 'wait');
  assert.match(decision(silent, { reconnectedForMs: 2_000 }), /connection to A was lost/);
  assert.match(decision({ ...silent, gone: true }, { reconnectedForMs: 0 }), /was lost/);
});

test('a primary that is reachable but stays paused is replaced', () => {
  const health = aHealth({ serving: 1, paused: true });
  const view = { leaderForMs: 9_000, phaseForMs: 9_000 };
  assert.equal(decision({ health, notServingMs: 5_100 }, view), 'A cannot renew its lease');
});
