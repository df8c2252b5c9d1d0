/** When a replica warms its buffer pool. test/long/readers/mysqld-warming.test.ts has a real server. */
import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { MemberError } from '@radondb/agent-client';
import { MysqlStatementError } from '@radondb/mysql/client';
import { hotTablesHandler } from '../../../src/features/warming/survey.ts';
import { warmPool } from '../../../src/features/warming/warm-pool.ts';
import { Warmer } from '../../../src/features/warming/warmer.ts';

const TABLE = { schema: 'db', name: 't', isPartition: false, indexes: ['PRIMARY'] };
const POOL = { pages: 1_000, used: 0, spare: 900, pages_read: 0, old_ms: 1_000 };

/** Runs the task until its first pause. */
async function firstRound({ config = {}, lagMs = 0, voters = ['a', 'b'], hotTables } = {}) {
  const [statements, reports] = [[], []];
  const run = async (sql) => {
    statements.push(sql);
    return sql.includes('POOL_STATS') ? [POOL] : [];
  };
  const metric = { reset() {}, set() {}, inc() {} };
  const state = {
    phase: 'open',
    epoch: 1,
    config: { voters },
    lineage: [{ epoch: 1, primary: 'a' }],
  };
  const stop = new AbortController();
  const running = warmPool.run(stop.signal, {
    config: { member: 'b', warmReplicas: true, ...config },
    clock: { monotonicMs: () => 0 },
    log: { debug() {} },
    view: { cluster: () => state, observation: () => ({ connections: 0, lagMs }) },
    peers: {
      hotTables:
        hotTables ?? (async () => ({ tables: [{ ...TABLE, cachedPages: 99, pages: 99 }] })),
    },
    sql: { use: (_options, work) => work({ rows: run, execute: run }) },
    setReport: (report) => reports.push(report),
    gauge: () => metric,
    counter: () => metric,
  });
  await sleep(0);
  stop.abort();
  await assert.rejects(running, { name: 'AbortError' });
  const scans = statements.some((sql) => sql.includes('information_schema.COLUMNS'));
  return { scans, report: reports.at(-1) };
}

suite('buffer pool warming', () => {
  const report = { warmth: { percent: 0, warmingForMs: 0 } };

  test('starts on a cold replica, and pauses while it lags', async () => {
    assert.deepEqual(await firstRound(), { scans: true, report });
    assert.deepEqual(await firstRound({ lagMs: 600 }), { scans: false, report });
  });

  test('leaves readers and non-promotable members alone, and can be switched off', async () => {
    for (const setting of [
      { voters: ['a'] },
      { config: { election: { preferred: [], nonPromotable: ['b'] } } },
      { config: { warmReplicas: undefined } },
    ])
      assert.deepEqual(await firstRound(setting), { scans: false, report: undefined });
  });

  test('reports nothing to wait for while the primary has an earlier agent', async () => {
    const hotTables = () => Promise.reject(new MemberError('no such endpoint', 'NOT_FOUND'));
    assert.deepEqual(await firstRound({ hotTables }), { scans: false, report: {} });
  });
});

suite("the primary's list of cached tables", () => {
  /** @returns after how many seconds each survey is followed by the next */
  async function pauses(durationsMs) {
    const began = [];
    let nowMs = 0;
    const write = async () => {
      nowMs += durationsMs[began.push(nowMs) - 1] ?? 0;
      return [];
    };
    const clock = { monotonicMs: () => nowMs };
    const ask = hotTablesHandler({ server: { sql: { write } }, clock });
    for (; began.length <= durationsMs.length; nowMs += 1_000) await ask();
    return began.slice(1).map((atMs, i) => Math.floor((atMs - began[i]) / 1_000));
  }

  test('does not go stale because a busy server made one survey slow', async () => {
    assert.deepEqual(await pauses([3_000, 0, 3_000, 0]), [10, 10, 10, 10]);
  });

  test('is made less often while every survey is slow, but every five minutes', async () => {
    assert.deepEqual(await pauses([1_000, 1_000, 20_000, 20_000]), [10, 200, 200, 300]);
  });
});

for (const index of ['PRIMARY', 'GEN_CLUST_INDEX']) {
  test(`a scan of ${index} that DDL or a slow disk holds up is retried, but not forever`, async () => {
    const rows = async (sql) => {
      if (sql.includes('POOL_STATS')) return [POOL];
      if (sql.includes('.COLUMNS')) return [{ name: 'id', type: 'int' }];
      return sql.includes('.STATISTICS')
        ? [{ name: index, col: 'id', prefix: null, scans: 1 }]
        : [];
    };
    const timeout = Object.assign(Object.create(MysqlStatementError.prototype), { errno: 3024 });
    let nowMs = 0;
    const warmer = new Warmer(
      { rows, execute: () => Promise.reject(timeout) },
      { clock: { monotonicMs: () => nowMs }, log: { debug() {} } },
    );
    const hot = [{ ...TABLE, indexes: [index], cachedPages: 99, pages: 99 }];
    const rounds = [];
    for (; rounds.length < 5; nowMs += 10_000) {
      await warmer.plan(hot);
      const scans = warmer.hasWork;
      while (warmer.hasWork) await warmer.step();
      await warmer.plan(hot);
      rounds.push(`${scans} ${warmer.report().warmingForMs !== undefined}`);
    }
    assert.deepEqual(rounds, ['true true', 'true true', 'true true', 'true false', 'false false']);
  });
}
