import assert from 'node:assert/strict';
import { test } from 'node:test';
import { metadataLocks } from '@radondb/agent-client/activity';
import { activityOf } from '../src/top/activity.ts';
import { activityLines } from '../src/top/render.ts';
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
  const lines = activityLines('demo', activity, silentTerminal(), 8);
  assert.equal(lines.length, 8);
  assert.match(lines.at(-1), /SELECT \\u001b\[2J 1 FROM u WHERE password = <redacted>$/);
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
