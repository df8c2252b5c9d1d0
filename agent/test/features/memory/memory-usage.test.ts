import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isPlainWrite, MemoryUsage } from '../../../src/features/memory/core/memory-usage.ts';

const MIB = 2 ** 20;

function session(id: number, sizes) {
  const { other = 0, json = 0, string = 0, peak = 4096, touched = 0, mayAggregate = true } = sizes;
  return {
    id,
    mayAggregate,
    totalBytes: (other + json + string) * MIB,
    jsonBytes: json * MIB,
    stringBytes: string * MIB,
    peakStringBytes: peak * MIB,
    touchedBytes: touched * MIB,
  };
}

/** A member with 4096 MiB, of which 256 are the reserve. Each call is a round of the guard. */
function aGuard(startMib: number) {
  const usage = new MemoryUsage(4096 * MIB);
  const round = (held: number, sessions, { pool = 0, huge = 0, nowMs = 0 } = {}): number[] => {
    if (!usage.hasGrown(held * MIB)) return [];
    const countedBytes = sessions.reduce((sum, it) => sum + it.totalBytes, pool * MIB);
    const levels = { heldBytes: held * MIB, hugeBytes: huge * MIB, countedBytes };
    const victims = usage.toEnd({ ...levels, sessions }, nowMs);
    for (const { id } of victims) usage.recordEnded(id, nowMs);
    return victims.map(({ id }) => id);
  };
  round(startMib, []);
  return round;
}

test('sessions that do not grow are spared until half of the reserve is gone', () => {
  const round = aGuard(3000);
  const sessions = [session(1, { other: 300 }), session(2, { other: 500, mayAggregate: false })];
  assert.deepEqual(round(3830, sessions), []);
  assert.deepEqual(round(3950, sessions), []);
  assert.deepEqual(round(3970, sessions), [2]);
  assert.deepEqual(round(3990, sessions), [1]);
});

test('at the reserve, the growing session is closed and a larger one stays', () => {
  const round = aGuard(3000);
  const idle = session(2, { other: 500, mayAggregate: false });
  assert.deepEqual(round(3830, [session(1, { other: 100 }), idle]), []);
  assert.deepEqual(round(3850, [session(1, { other: 120 }), idle]), [1]);
});

test('a small session is spared while a large one frees its memory, but not for ever', () => {
  const round = aGuard(3000);
  const sessions = (large, small) => [session(1, { other: large }), session(2, { other: small })];
  round(3800, sessions(650, 40));
  assert.deepEqual(round(3850, sessions(700, 50)), [1]);
  assert.deepEqual(round(3900, sessions(700, 60)), []);
  assert.deepEqual(round(3950, sessions(700, 70), { nowMs: 3_000 }), [2]);
});

test('ordinary sessions are not blamed for the growth of something else', () => {
  const round = aGuard(3000);
  for (const held of [3500, 3900, 4090])
    assert.deepEqual(round(held, [session(1, { other: 5, json: held / 1e6 })]), []);
});

test('a query may use memory that the allocator has kept', () => {
  const round = aGuard(3900);
  for (const json of [100, 200, 300]) assert.deepEqual(round(3905, [session(1, { json })]), []);
});

test('a string needs room for its copy', () => {
  const round = aGuard(2000);
  const idle = session(2, { string: 1500, mayAggregate: false });
  for (const string of [500, 900])
    assert.deepEqual(round(2000 + string, [session(1, { string }), idle]), []);
  assert.deepEqual(round(3600, [session(1, { string: 1600, peak: 1600 }), idle]), []);
  round(2900, []);
  assert.deepEqual(round(2950, [session(1, { string: 950 }), idle]), [1]);
});

for (const [cause, pool, other, expected] of [
  ['nothing else', 0, 0, [1]],
  ['the buffer pool', 450, 0, []],
  ['another session', 0, 450, []],
] as const)
  test(`growth beside a JSON aggregate that ${cause} explains`, () => {
    const round = aGuard(1000);
    const sessions = (n) => [
      session(1, { json: n, touched: 450 * n }),
      session(2, { other: other * n }),
    ];
    round(1450, sessions(1), { pool });
    assert.deepEqual(round(1900, sessions(2), { pool: 2 * pool }), expected);
  });

/** The first sessions that are closed while the memory grows from 3000 MiB, and the growth by then. */
function firstClosed(sessionsAt, { upTo = 1_000, isHuge = false } = {}) {
  const round = aGuard(2700);
  for (let grown = 0; grown <= upTo; grown += 20) {
    const ids = round(3000 + grown, sessionsAt(grown), { huge: isHuge ? grown : 0 });
    if (ids.length > 0) return { ids, grown };
  }
  return null;
}

for (const counted of [0.19, 0.003])
  test(`a constant session does not hide an aggregate of which MySQL counts ${counted}`, () => {
    const aggregate = (grown) => session(1, { json: grown * counted, touched: grown });
    const closed = firstClosed((grown) => [aggregate(grown), session(2, { other: 200 })]);
    assert.deepEqual(closed, { ids: [1], grown: 260 });
  });

test('a small aggregate is not blamed for memory that its thread has not touched', () => {
  const small = (grown) => [session(1, { json: 0.1 + grown / 500, touched: 900 + grown / 250 })];
  assert.equal(firstClosed(small), null);
});

test('a small aggregate stays beside a large one with as many nodes', () => {
  const aggregate = (id, grown, touched) => session(id, { json: grown / 500, touched });
  const both = (grown) => [aggregate(1, grown, grown / 250), aggregate(2, grown, grown)];
  assert.deepEqual(firstClosed(both), { ids: [2], grown: 260 });
});

test('huge pages do not hide an aggregate', () => {
  const aggregate = (grown) => [session(1, { json: grown / 500, touched: grown / 512 })];
  const closed = firstClosed(aggregate, { isHuge: true });
  assert.ok(closed.grown <= 260, `closed after ${closed.grown} MiB`);
});

test('small sessions with huge pages are not added to an aggregate', () => {
  const sessions = (grown) => [
    session(1, { json: 0.1 + grown / 5000, touched: 1 + grown / 512 }),
    ...Array.from({ length: grown }, (_, i) => session(i + 2, { other: 1 })),
  ];
  assert.equal(firstClosed(sessions, { isHuge: true }), null);
});

test('a plain write needs no room for copies, and may use half of the reserve', () => {
  const write = (json) => [session(1, { json, touched: json, mayAggregate: false })];
  assert.deepEqual(firstClosed(write), { ids: [1], grown: 980 });
});

test('only a write that runs no query is plain', () => {
  for (const sql of [
    "insert into t values ('select a table')",
    '/* app */\n/** a*b */ UPDATE t SET j = ?',
    'REPLACE t SET j = ?',
    '-- name: SaveDocument :exec\nINSERT INTO t VALUES (?)',
    '# app\r\n--\nUPDATE t SET j = ?',
  ]) {
    for (const state of ['update', 'updating']) assert.ok(isPlainWrite(sql, state), sql);
    for (const state of ['executing', 'statistics', 'null']) assert.ok(!isPlainWrite(sql, state));
  }
  for (const sql of ['SET @v = REPEAT(1, 1e7)', '/* a */ CALL report() /* b */ UPDATE', ''])
    assert.ok(!isPlainWrite(sql, 'Opening tables'), sql);
  assert.ok(!isPlainWrite('-- update the report\nCALL report()', 'Opening tables'));
});

test('an aggregate beside a GROUP_CONCAT still needs room for its conversion', () => {
  const closed = firstClosed((grown) => [
    session(1, { json: grown * 0.16, string: grown * 0.15, touched: grown }),
  ]);
  assert.ok(closed.grown <= 300, `closed after ${closed.grown} MiB`);
});
