import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { backendsFor, stillServed } from '../../../../lib/proxy/src/backend.ts';
import {
  cpuMsOf,
  type LoadSample,
  loadOf,
  withLoadSample,
} from '../../../src/features/autoscaling/core/load.ts';

const sample = (second: number, activeSessions: number): LoadSample => ({
  atMs: second * 1_000,
  cpuMs: second * 500,
  activeSessions,
  connections: 10,
});

test('the load is the average of the last 15 seconds', () => {
  let samples: LoadSample[] = [sample(0, 100)];
  assert.equal(loadOf(samples), null);
  for (let second = 1; second <= 16; second += 1)
    samples = withLoadSample(samples, sample(second, (second % 2) * 4));
  assert.deepEqual(loadOf(samples), { cpu: 0.5, activeSessions: 2, connections: 10 });
});

test('a server that answers slowly still has a load', () => {
  assert.equal(loadOf(withLoadSample([sample(0, 8)], sample(25, 8)))?.activeSessions, 8);
});

test('the processor time is read from /proc, whatever the name of the program', () => {
  assert.equal(cpuMsOf('7 (my) sql) S 1 7 7 0 -1 0 1 0 0 0 120 30 5 5 20 0'), 1_500);
  const { user, system } = process.cpuUsage();
  assert.ok(cpuMsOf(readFileSync('/proc/self/stat', 'utf8')) >= (user + system) / 1_000 - 30);
});

test('a draining reader keeps its connections and gets no new ones', () => {
  const at = (member: string) => ({ member, host: member, port: 1 });
  const route = { epoch: 1, open: true, primary: at('A'), replicas: [at('B'), at('R')] };
  const [, connected] = backendsFor('replicas', route);
  const draining = { ...at('R'), draining: true };
  const chosen = (replicas) =>
    backendsFor('replicas', { ...route, replicas }).map((it) => it.member);
  assert.deepEqual(chosen([at('B'), draining]), ['B']);
  assert.deepEqual(chosen([draining]), ['A']);
  assert.ok(stillServed(connected, { ...route, replicas: [at('B'), draining] }));
});
