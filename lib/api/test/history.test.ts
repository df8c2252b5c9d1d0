import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  EMPTY_PERIOD,
  eventsOf,
  loadOf,
  loadReportOf,
  statementOf,
  summaryOf,
  UNUSED,
} from '../src/history/index.ts';

const START = Date.parse('2027-01-01T02:00:00Z');
const at = (minute: number) => START + minute * 60_000;
const use = (text, calls, totalMs, more = {}) => ({
  ...UNUSED,
  statement: statementOf('shop', text),
  calls,
  totalMs,
  ...more,
});
const minutes = (from, until, more) =>
  Array.from({ length: until - from }, (_, index) => ({
    ...EMPTY_PERIOD,
    atMs: at(from + index),
    ms: 60_000,
    countedMs: 60_000,
    isPrimary: true,
    waits: { running: 60_000 },
    ...more,
  }));
const report = (histories, more = {}) =>
  loadReportOf(histories, {
    ...{ sinceMs: at(0), untilMs: at(10), of: 'primary', limit: 10, maxSteps: 30 },
    ...more,
  });

test('the report follows the primary across a failover, and marks the gap', () => {
  const replica = { isPrimary: false, waits: { applier: 30_000 }, lagMs: 700 };
  const histories = [
    { member: 'a', entries: [...minutes(0, 4, {}), ...minutes(7, 10, replica)] },
    { member: 'b', entries: [...minutes(0, 5, replica), ...minutes(5, 10, {})] },
  ];
  const { total, steps, gaps, before } = report(histories);
  assert.deepEqual([total.load, total.recordedSeconds, total.lagMs, before], [1, 540, 700, null]);
  assert.deepEqual(gaps, [{ since: '2027-01-01T02:04:00Z', until: '2027-01-01T02:05:00Z' }]);
  assert.deepEqual(
    steps.map((it) => it.recordedSeconds),
    [60, 60, 60, 60, 0, 60, 60, 60, 60, 60],
  );
  assert.equal(report(histories, { of: 'replicas' }).total.waits.applier, 0.5);
  assert.equal(report(histories, { of: { member: 'a' } }).total.recordedSeconds, 420);
  assert.equal(report(histories, { maxSteps: 3 }).stepSeconds, 300);
});

test('the longest call is not shorter than the average, although no sample saw its end', () => {
  const statements = [use('join', 1, 41_700, { activeMs: 40_000, longestMs: 40_000 })];
  const [row] = report([{ member: 'a', entries: minutes(0, 1, { statements }) }]).statements;
  assert.deepEqual([row.averageMs, row.longestMs], [41_700, 41_700]);
});

test('new, slower and more frequent statements stand out, although less was recorded before', () => {
  const usual = [use('same', 100, 100), use('slow', 100, 100), use('often', 100, 100)];
  const changed = [use('same', 110, 120), use('slow', 100, 9_000), use('often', 900, 900)];
  const hung = use('hung', 0, 0, { activeMs: 60_000, longestMs: 120_000 });
  const entries = [
    ...minutes(-2, 0, { statements: usual }),
    ...minutes(0, 8, { statements: changed }),
    ...minutes(8, 10, { statements: [...changed, hung] }),
  ];
  const { statements } = report([{ member: 'a', entries }]);
  assert.deepEqual(
    statements.map((it) => [it.statement, it.change, it.averageMs, it.firstAt.slice(11, 16)]),
    [
      ['hung', 'new', null, '02:08'],
      ['slow', 'slower', 90, '02:00'],
      ['often', 'more calls', 1, '02:00'],
      ['same', null, 1.091, '02:00'],
    ],
  );
  assert.equal(report([{ member: 'a', entries: entries.slice(2) }]).statements[0].change, null);
});

test('a minute whose counters were not read has no rate, and lowers none', () => {
  const counted = { queries: 6_000, statements: [use('a', 6_000, 30_000, { activeMs: 30_000 })] };
  const sampled = { countedMs: 0, statements: [use('a', 0, 0, { activeMs: 30_000 })] };
  const entries = [...minutes(0, 1, counted), ...minutes(1, 2, sampled)];
  const { total, steps, statements } = report([{ member: 'a', entries }]);
  assert.deepEqual(
    [total.queriesPerSecond, steps[1].queriesPerSecond, statements[0].load],
    [100, null, 0.5],
  );
});

test('a long call counts while it runs, not when it ends', () => {
  const loadMsOf = (it) => 65_536 * loadOf(it, { ms: 65_536, countedMs: 65_536 });
  assert.equal(loadMsOf(use('long', 1, 3_600_000, { activeMs: 20_000 })), 20_000);
  assert.equal(loadMsOf(use('rare', 3, 5, { activeMs: 2_000 })), 5);
  assert.equal(loadMsOf(use('partly counted', 3, 5, { activeMs: 50_000 })), 50_000);
});

test('a session that blocks others twice is listed twice, with its member', () => {
  const blocked = (minute) => {
    const times = { fromMs: at(minute), untilMs: at(minute + 1), idleMs: 50_000, waitedMs: 9 };
    const session = { id: 7, user: 'app', lock: 'row shop.t', statement: statementOf('', 'DO') };
    return minutes(minute, minute + 1, { blockers: [{ ...session, ...times, maxWaiters: 3 }] });
  };
  const { blockers } = report([{ member: 'a', entries: [1, 2, 7].flatMap(blocked) }]);
  assert.deepEqual(
    blockers.map((it) => [it.member, it.since.slice(14), it.until.slice(14), it.wasIdle]),
    [
      ['a', '01:00Z', '03:00Z', true],
      ['a', '07:00Z', '08:00Z', true],
    ],
  );
});

test('a lock holder is shown with the statement of most samples', () => {
  const samples = ['UPDATE', 'SELECT SLEEP', 'SELECT SLEEP', 'SELECT SLEEP', 'COMMIT'].map(
    (text, index) => {
      const atMs = at(1) + index * 2_000;
      const times = { fromMs: atMs, untilMs: atMs + 2_000, idleMs: 0, waitedMs: 2_000 };
      const session = { id: 7, user: 'app', lock: 'row shop.t', statement: statementOf('', text) };
      const [minute] = minutes(1, 2, { blockers: [{ ...session, ...times, maxWaiters: 1 }] });
      return { ...minute, atMs, ms: 2_000 };
    },
  );
  const { blockers } = report([{ member: 'a', entries: samples }]);
  assert.deepEqual(
    blockers.map((it) => [it.statement, it.waitedMs]),
    [['SELECT SLEEP', 10_000]],
  );
});

test('an unrecorded period is not reported as idle', () => {
  const empty = { ...report([]), events: [], warnings: [] };
  assert.deepEqual(summaryOf(empty), ['No load was recorded in this period.']);
  assert.equal(empty.gaps.length, 1);
});

test("only this cluster's events of the period are marked", () => {
  const time = (minute) => new Date(at(minute)).toISOString();
  const failovers = [3, 11].map((it) => ({ kind: 'failover', noticedAt: time(it) }));
  const backups = ['shop', 'other'].map((name) => ({
    metadata: { name },
    spec: { clusterRef: { name } },
    status: { startedAt: time(1) },
  }));
  const events = eventsOf(
    { metadata: { name: 'shop' }, status: { failovers } },
    [{ member: 'a', entries: [{ atMs: at(2), event: 'crash' }] }],
    [...backups, { ...backups[0], status: undefined }],
    { sinceMs: at(0), untilMs: at(10) },
  );
  assert.deepEqual(
    events.map((it) => it.kind),
    ['backup', 'crash', 'failover'],
  );
});
