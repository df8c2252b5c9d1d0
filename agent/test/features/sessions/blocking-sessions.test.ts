/** When blockers are closed. test/long/monitoring/mysqld-client-locks.test.ts finds them on a real server. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseGtidSet } from '@radondb/api';
import { BlockerWatch } from '../../../src/features/sessions/blocking-sessions.ts';

const upTo = (n: number) => parseGtidSet(`aaaaaaaa-0000-0000-0000-000000000000:1-${n}`);
const HOLDER = { id: 7, user: 'bi', host: 'h', object: 'shop.t', is_direct: 1, is_client: 1 };

/** Watches an applier that is blocked from time 0 on, for a minute. */
async function watch({ scope = 'all', readers = [], seen = () => ({}), holder = () => ({}) } = {}) {
  let [nowMs, queries, killedAtMs, findings] = [0, 0, null, []];
  const session = {
    rows: async () => {
      queries += 1;
      return killedAtMs === null ? [{ ...HOLDER, ...holder(nowMs) }] : [];
    },
    execute: async () => (killedAtMs = nowMs),
  };
  const replica = { executed: upTo(2), retrieved: upTo(3), applierRunning: true, connections: 1 };
  const context = {
    config: { member: 'b', maxLagMs: 30_000, endBlockingSessions: scope },
    clock: { monotonicMs: () => nowMs },
    log: { warn() {} },
    disconnections: { record() {} },
    view: {
      cluster: () => ({ settings: { readers }, config: { voters: [] } }),
      observation: () => ({ ...replica, lagMs: nowMs, ...seen(nowMs) }),
    },
    sql: { use: (_options, work) => work(session) },
  };
  const watcher = new BlockerWatch(context, new AbortController().signal);
  for (; nowMs < 60_000; nowMs += 500) findings = await watcher.round();
  return { killedAtMs, queries, told: findings.map((it) => `${it.type}: ${it.message}`).join() };
}

test('a blocker is closed at half of maxLag, even if the server reports no lag', async () => {
  for (const seen of [{}, { lagMs: null }, { lagMs: 0 }]) {
    const { killedAtMs, told } = await watch({ scope: 'voters', seen: () => seen });
    assert.equal(killedAtMs, 15_000);
    assert.match(told, /^StatementEnded: .*session 7 \(bi@h, shop\.t\)/);
  }
});

test('the delay of a reader is not lag', async () => {
  assert.equal((await watch({ readers: [{ name: 'b', delaySeconds: 20 }] })).killedAtMs, 35_000);
});

test('exempt blockers are only named', async () => {
  for (const options of [
    { scope: null },
    { scope: 'voters', readers: [{ name: 'b', delaySeconds: 0 }] },
    { holder: () => ({ is_client: 0 }) },
  ]) {
    const { killedAtMs, told } = await watch(options);
    assert.equal(killedAtMs, null);
    assert.match(told, /^ReplicationBlocked: .*session 7/);
  }
});

test('brief queries on a lagging replica are left alone', async () => {
  const { killedAtMs, told } = await watch({ holder: (id) => ({ id }) });
  assert.deepEqual([killedAtMs, told], [null, '']);
});

test('a replica that is idle or keeps up is not queried', async () => {
  const busy = (ms) => ({ executed: upTo(ms + 2), retrieved: upTo(ms + 3), lagMs: 10 });
  for (const seen of [() => ({ executed: upTo(3) }), busy])
    assert.equal((await watch({ seen })).queries, 0);
});
