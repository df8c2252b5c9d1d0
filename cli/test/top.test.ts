import assert from 'node:assert/strict';
import { test } from 'node:test';
import { metadataLocks } from '@radondb/agent-client/activity';
import { activityOf } from '../src/top/activity.ts';
import { activityLines } from '../src/top/render.ts';
import { selectSessions } from '../src/top/select-sessions.ts';
import { silentTerminal } from './run-cli.ts';

const OPTIONS = { sort: 'recent', limit: 10 } as const;
const aSample = (more = {}) => ({
  atMs: 0,
  server: 'demo-0',
  maxConnections: 151,
  questions: 0,
  ownQuestions: new Map(),
  sessions: new Map(),
  locks: [],
  digests: [],
  ...more,
});
const sessions = (...all) =>
  new Map(
    all.map((more, id) => [
      String(id),
      {
        id,
        user: 'app',
        host: '10.0.0.7',
        digest: 'ab',
        schema: 'shop',
        command: 'Query',
        state: 'updating',
        seconds: 1,
        transactionSeconds: null,
        statement: 'DO 1',
        isClient: true,
        ...more,
      },
    ]),
  );
const digest = (statement, calls, totalMs, schema = 'shop') => ({
  schema,
  digest: statement,
  statement,
  calls,
  totalMs,
});

test("queries per second leave out the operator's own statements", () => {
  const before = aSample({ questions: 100, ownQuestions: new Map([['1', 50]]) });
  const now = aSample({ atMs: 2_000, questions: 340, ownQuestions: new Map([['1', 90]]) });
  assert.equal(activityOf(before, now, OPTIONS).queriesPerSecond, 100);
});

test('digests are ranked by their time in the interval, or in total', () => {
  const old = digest('old', 1, 9_000);
  const before = aSample({ digests: [old, digest('hot', 10, 100)] });
  const digests = [old, digest('hot', 30, 500), digest('SELECT @@read_only', 9, 99_000, null)];
  const ranked = (sort) =>
    activityOf(before, aSample({ atMs: 2_000, digests }), { sort, limit: 10 }).digests.map(
      (it) => `${it.statement} ${it.callsPerSecond} ${it.msPerSecond}`,
    );
  assert.deepEqual(ranked('recent'), ['hot 10 200', 'old 0 0']);
  assert.deepEqual(ranked('total'), ['old 0 0', 'hot 10 200']);
});

test('a query behind a queued ALTER TABLE leads to the session that blocks the ALTER', () => {
  const pair = (waiter, holder, ...types) => [waiter, holder, 'TABLE', 'shop', 't', ...types];
  const locks = metadataLocks([
    pair('2', '0', 'SHARED_READ', 'SHARED_READ', 'GRANTED'),
    pair('2', '1', 'SHARED_READ', 'SHARED_UPGRADABLE', 'GRANTED'),
    pair('2', '1', 'SHARED_READ', 'EXCLUSIVE', 'PENDING'),
    pair('1', '0', 'EXCLUSIVE', 'SHARED_READ', 'GRANTED'),
  ]);
  const now = aSample({ atMs: 1_000, locks, sessions: sessions({}, {}, {}) });
  const { lockWaits } = activityOf(aSample(), now, OPTIONS);
  assert.deepEqual(
    lockWaits.map((it) => [it.waiter.id, it.holder.id, it.isRootCause]),
    [
      [1, 0, true],
      [2, 1, false],
    ],
  );
});

test('the screen fits its height and shows neither passwords nor escapes', () => {
  const statement = "SELECT\n\u001b[2J 1 FROM u WHERE password = 'hunter2'";
  const many = sessions(...Array.from({ length: 10 }, () => ({ statement })));
  const activity = activityOf(aSample(), aSample({ atMs: 1_000, sessions: many }), OPTIONS);
  const lines = activityLines('demo', activity, silentTerminal(), 12);
  assert.equal(lines.length, 12);
  assert.match(lines[7], /SELECT \\u001b\[2J 1 FROM u WHERE password = <redacted>$/);
});

test('running DDL and a blocked applier are shown, but not workers that wait for each other', () => {
  const worker = { isClient: false, isApplier: true, isRunning: true };
  const all = sessions(
    { command: 'Sleep', statement: 'DROP TABLE earlier' },
    { ...worker, statement: '/* tool */ alter table t add c int' },
    { ...worker, statement: "INSERT t SET s = 'ALTER'" },
  );
  const locks = [
    { waiterThread: '1', holderThread: '0' },
    { waiterThread: '2', holderThread: '1' },
  ];
  const activity = activityOf(aSample(), aSample({ atMs: 1_000, sessions: all, locks }), OPTIONS);
  const { ddl, blockedAppliers, idleSessions } = activity;
  assert.deepEqual(
    [ddl, blockedAppliers, idleSessions].map((list) => list.map((it) => it.id)),
    [[1], [1], [0]],
  );
  assert.match(
    activityLines('demo', activity, silentTerminal()).join(),
    /replication is blocked.*Running DDL/,
  );
});

test("idle sessions are listed near the limit, to which the operator's connections count", () => {
  const screen = (connections) => {
    const now = aSample({ atMs: 1_000, connections, sessions: sessions({ command: 'Sleep' }) });
    return activityLines('demo', activityOf(aSample(), now, OPTIONS), silentTerminal()).join();
  };
  assert.match(screen(151), /150 more used by the operator.*Idle sessions/);
  assert.doesNotMatch(screen(20), /Idle/);
});

test('the screen has hosts, counts by account, rows for each call and the progress of DDL', () => {
  const state = 'alter table (read PK and internal sort)';
  const all = sessions(
    { isProxied: true, state, progressPercent: 42 },
    { isProxied: true, command: 'Sleep' },
  );
  const scan = (calls, rowsExamined) => [{ ...digest('scan', calls, 1), rowsExamined }];
  const now = aSample({ atMs: 1_000, sessions: all, digests: scan(12, 1_010) });
  const activity = activityOf(aSample({ digests: scan(10, 10) }), now, OPTIONS);
  assert.match(
    activityLines('demo', activity, silentTerminal()).join('\n'),
    /42% alter table \(read PK and internal sort\).*app +10\.0\.0\.7 \(proxy\) +2 +1\n.* 500 +scan/s,
  );
});

test("a selection needs all selectors to match, and spares the operator's sessions and replication", () => {
  const all = sessions(
    { command: 'Sleep', seconds: 90 },
    { command: 'Sleep', seconds: 2, transactionSeconds: 90 },
    { seconds: 90, host: '10.0.0.8' },
    { user: 'report', digest: 'cd' },
    { isClient: false, seconds: 90 },
    { command: 'Binlog Dump GTID', seconds: 90 },
  );
  for (const [selectors, ids] of [
    [{ user: 'app' }, [0, 1, 2]],
    [{ user: '' }, []],
    [{ user: 'app', host: '10.0.0.8' }, [2]],
    [{ idle: 60_000 }, [0]],
    [{ olderThan: 60_000 }, [1, 2]],
    [{ olderThan: 60_000, query: true }, [2]],
    [{ digest: 'ab' }, [2]],
  ])
    assert.deepEqual(
      selectSessions({ sessions: all }, selectors).map((it) => it.id),
      ids,
    );
});
