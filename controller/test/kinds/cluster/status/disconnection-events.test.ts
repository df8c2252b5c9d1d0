import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DisconnectionEvents } from '../../../../src/kinds/cluster/status/disconnection-events.ts';

const NOW_MS = 10_000_000;

function seen(...disconnections: object[]): never {
  return {
    nowMs: NOW_MS,
    reports: new Map([
      ['db-0', { disconnections }],
      ['db-1', null],
    ]),
  } as never;
}

test('closed sessions become one event for each reason, once', () => {
  const events = new DisconnectionEvents();
  const old = { atMs: NOW_MS - 3_600_000, by: 'agent', reason: 'Failover', sessions: 9 };
  const lost = { atMs: NOW_MS - 20, by: 'agent', reason: 'QuorumLost', sessions: 2 };
  const again = { ...lost, atMs: NOW_MS - 10 };
  const notes = (observation: never) =>
    events.take('a/db', observation).map(({ type, note }) => `${type} ${note}`);
  assert.deepEqual(notes(seen(old, lost, again)), [
    'Warning The agent of db-0 closed 4 client sessions: the primary lost contact with the other members (QuorumLost)',
  ]);
  assert.deepEqual(notes(seen(old, lost, again)), []);
  const moved = { atMs: NOW_MS, by: 'proxy', reason: 'Switchover', sessions: 1 };
  assert.deepEqual(notes(seen(again, moved)), [
    'Normal The proxy of db-0 closed 1 client session: the primary is switching over (Switchover)',
  ]);
});

test('an event names the sessions that the agent has described', () => {
  const entry = { atMs: NOW_MS, by: 'agent', reason: 'MemoryLimit', sessions: 1 };
  const entries = ['connection 7', 'connection 8'].map((detail) => ({ ...entry, detail }));
  const [{ note }] = new DisconnectionEvents().take('a/db', seen(...entries));
  assert.match(note, /closed 2 client .*; connection 7; connection 8 \(MemoryLimit\)$/);
});
