import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EMPTY_PERIOD, statementOf, UNUSED } from '@radondb/api/history';
import { clientFindings, readFindings, sampleOf } from '../src/activity/index.ts';

const CLUSTER = { metadata: { name: 'shop' }, spec: {}, status: {} };
const LINES = { command: (words) => `radondb ${words}`, kubectl: (words) => `kubectl ${words}` };
const SCAN = 'SELECT * FROM `t` WHERE `a` = ?';
const DIGEST = 'ab'.repeat(32);

/** A row of the activity route. An agent of 0.6.0 sends the first 13 columns. */
function row(id: number, more = {}): string[] {
  const { user = 'app', host = '10.0.0.7', command = 'Sleep', state = '', seconds = 0 } = more;
  const { age = '', isClient = 1, isProxied = 0 } = more;
  const text = "SELECT * FROM t WHERE a = 'secret'";
  const session = [id, id, user, host, 'shop', command, state, seconds, age, text, isClient, 0, 1];
  return [...session, SCAN, DIGEST, isProxied, ''].map(String);
}
const many = (count: number, more, first = 100) =>
  Array.from({ length: count }, (_, n) => row(first + n, more));

function found(
  { sessions = [], rowLocks = [], metadataLocks = [], digests = [], isOld = false, ...more },
  cluster = CLUSTER,
) {
  const sample = sampleOf({
    server: [['shop-0', '100', '0', String(sessions.length)]],
    sessions: isOld ? sessions.map((it) => it.slice(0, 13)) : sessions,
    ...{ rowLocks, digests, metadataLocks, ownQuestions: [] },
  });
  const facts = {
    member: 'shop-0',
    sample,
    transactions: isOld ? undefined : [],
    periods: [],
    ...more,
  };
  const findings = clientFindings(cluster, [facts], LINES);
  assert.doesNotMatch(JSON.stringify(findings), /secret/);
  return findings;
}
const commands = (facts) => found(facts).flatMap((it) => it.commands);
const pair = (waiter: number, holder: number) => [String(waiter), String(holder), 'shop', 't'];
const WAITS = { command: 'Query', state: 'updating', seconds: 6, age: 6 };

test('a storm is selected by account, and by host unless that is a proxy', () => {
  const storm = (more) => commands({ sessions: many(100, { seconds: 20, ...more }) });
  const kill = 'radondb kill-session shop shop-0 --user';
  assert.deepEqual(storm({}), [`${kill} app --host 10.0.0.7 --idle 10s`]);
  assert.deepEqual(storm({ isProxied: 1 }), [`${kill} app --idle 10s`]);
  assert.deepEqual(storm({ host: '127.255.255.254' }), [`${kill} app --idle 10s`]);
  assert.deepEqual(storm({ isProxied: 1, user: "a'; rm" }), [`${kill} 'a'\\''; rm' --idle 10s`]);
  assert.deepEqual(storm({ user: 'a\nb' }), ['radondb top shop shop-0']);
  assert.deepEqual(storm({ isProxied: 1, command: 'Query' }), [`${kill} app --older-than 10s`]);
  assert.deepEqual(found({ sessions: many(79, { seconds: 20 }) }), []);
});

test('a member of 0.6.0 gets no command that it cannot run', () => {
  const [finding] = found({ sessions: many(100, { seconds: 20 }), isOld: true });
  assert.deepEqual(finding.commands, ['radondb top shop shop-0']);
  assert.match(finding.advice, /too old/);
});

test('a queue whose pairs are incomplete has one head, and explains the connections', () => {
  const findings = found({
    sessions: [row(1, { seconds: 9, age: 9 }), ...many(99, WAITS)],
    rowLocks: [pair(100, 1), pair(101, 100), pair(101, 150)],
    transactions: many(99, {}).map(([id]) => [id, '5:4:2', '1', '0', '0']),
  });
  assert.deepEqual(
    findings.map((it) => [it.effect, ...it.commands]),
    [
      [
        'has 99 sessions blocked by a lock',
        'radondb kill-session shop shop-0 1 --user app --older-than 9s',
      ],
      ['refuses new connections'],
    ],
  );
});

test('a hot row and GET_LOCK are ordinary, and a commit or the operator is not to be closed', () => {
  const behind = (head, waiter = WAITS) =>
    commands({ sessions: [row(1, head), row(2, waiter)], rowLocks: [pair(2, 1)] });
  assert.deepEqual(behind({ age: 1 }), []);
  assert.deepEqual(behind({ age: 9 }, { ...WAITS, state: 'User lock' }), []);
  for (const head of [{ isClient: 0 }, { command: 'Query', state: 'waiting for handler commit' }])
    assert.deepEqual(behind({ age: 9, ...head }), ['radondb top shop shop-0']);
});

test('a statement is reported only if it is new, expensive, concurrent and still sent', () => {
  const facts = ({
    before = 0,
    now = 4,
    rows = 50_000,
    sessions = many(4, { command: 'Query' }),
  }) => ({
    sessions,
    digests: [['shop', DIGEST, SCAN, '10', '1', String(10 * rows)]],
    periods: [before, before, before, now].map((load, minute) => ({
      ...{ ...EMPTY_PERIOD, atMs: minute * 60_000, ms: 60_000 },
      statements: [{ ...UNUSED, statement: statementOf('shop', SCAN), activeMs: load * 60_000 }],
    })),
  });
  assert.match(found(facts({}))[0].message, /100% of the load .* 4 sessions .* 50000 rows/);
  assert.deepEqual(commands(facts({})), [
    'radondb top shop shop-0 --plan abababababababab',
    'radondb kill-session shop shop-0 --digest abababababababab --query',
  ]);
  assert.deepEqual(commands({ ...facts({}), isOld: true }), ['radondb top shop shop-0']);
  for (const ordinary of [{ before: 3 }, { now: 1 }, { rows: 10 }, { sessions: [] }])
    assert.deepEqual(found(facts(ordinary)), []);
});

test('a transaction is old after a minute if it holds back much, and otherwise when the alert fires', () => {
  const count = (session, hasSnapshot: number, unpurged: number) =>
    found({
      sessions: [row(1, session)],
      transactions: [[1, '', hasSnapshot, 0, unpurged].map(String)],
    }).length;
  const idle = { seconds: 70, age: 70 };
  assert.deepEqual([count(idle, 1, 20_000), count(idle, 1, 50), count(idle, 0, 20_000)], [1, 0, 0]);
  assert.equal(count({ ...idle, command: 'Query' }, 1, 20_000), 0);
  assert.equal(count({ age: 1_800 }, 0, 0), 1);
});

test('a full volume is enlarged only if it has a file system of its own', () => {
  const message =
    '20 MiB of 51200 MiB are free on its data volume; it accepts no writes: increase spec.storage.size or free space on its volume';
  const report = {
    role: 'primary',
    findings: [{ type: 'DiskSpace', reason: 'DiskFull', message }],
  };
  const withStorage = (storage) =>
    found(
      { report, space: [['binary logs', String(2 ** 35)]] },
      { ...CLUSTER, status: { storage } },
    )[0];
  const finding = withStorage({ size: '50Gi', usedPercent: 99 });
  assert.match(finding.message, /shop-0 is full: 20 MiB .*binary logs 32\.0 GiB/);
  assert.deepEqual(finding.commands, [
    `kubectl patch myc shop --type merge -p '{"spec":{"storage":{"size":"75Gi"}}}'`,
  ]);
  assert.deepEqual(withStorage({ size: '50Gi' }).commands, []);
});

test('members that cannot be asked are named, once for each cause', async () => {
  const members = ['shop-0', 'shop-1'].map((name) => ({ name, state: 'following' }));
  const withAgent = () => Promise.reject(new Error('forbidden'));
  assert.deepEqual(
    await readFindings({ ...CLUSTER, status: { members } }, { ...LINES, withAgent }),
    {
      findings: [],
      unchecked: ['Cannot check the clients of shop-0, shop-1: forbidden'],
    },
  );
});

const tableLock = (held: string, type = 'TABLE', name = 't', waiter = '2') => [
  waiter,
  '1',
  type,
  'shop',
  name,
  type === 'TABLE' ? 'SHARED_WRITE' : 'EXCLUSIVE',
  held,
  'GRANTED',
];

test('a lock outside a transaction is reported, whether its holder is idle or dumps table after table', () => {
  const behind = (head, held = 'SHARED_READ_ONLY', waiter = WAITS) =>
    commands({ sessions: [row(1, head), row(2, waiter)], metadataLocks: [tableLock(held)] });
  const kill = 'radondb kill-session shop shop-0 1 --user app';
  assert.deepEqual(behind({ seconds: 9 }), [`${kill} --idle 9s`]);
  assert.deepEqual(behind({ seconds: 5, age: 4 }), [`${kill} --older-than 4s`]);
  for (const held of ['SHARED_READ_ONLY', 'SHARED_NO_READ_WRITE'])
    assert.deepEqual(behind({ command: 'Query', age: 0 }, held), [kill]);
  assert.deepEqual(behind({}, 'SHARED_READ_ONLY', { ...WAITS, seconds: 1 }), []);
  // A long ALTER TABLE ends with a brief wait for ordinary transactions.
  const alter = ['2', '1', 'TABLE', 'shop', 't', 'EXCLUSIVE', 'SHARED_WRITE', 'GRANTED'];
  assert.deepEqual(
    found({ sessions: [row(1, { age: 0 }), row(2, WAITS)], metadataLocks: [alter] }),
    [],
  );
});

test('the argument of GET_LOCK is not shown', () => {
  const [finding] = found({
    sessions: [row(1, { age: 9 }), row(2, { ...WAITS, state: 'User lock' }), row(3, WAITS)],
    metadataLocks: [tableLock('EXCLUSIVE', 'USER LEVEL LOCK', 'secret')],
    rowLocks: [pair(3, 2)],
  });
  assert.match(finding.message, /^A user-level lock blocks 1 session/);
});

test('an account at its own limit is named, even if another has more sessions', () => {
  const facts = (count: number, user = 'job') => ({
    sessions: [...many(40, {}), ...many(count, { user, seconds: 20, isProxied: 1 }, 200)],
    limits: [[user, '25']],
  });
  const [finding, ...others] = found(facts(25));
  assert.deepEqual(
    [finding.effect, finding.commands, others],
    [
      'refuses new connections of job',
      ['radondb kill-session shop shop-0 --user job --idle 10s'],
      [],
    ],
  );
  assert.deepEqual(found(facts(24)), []);
  assert.doesNotMatch(JSON.stringify(found(facts(25, '\u001b[2J'))), /(?<!\\)\\u001b/);
});
