import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { shutdownBudget } from '../../src/ha/core/shutdown-budget.ts';
import { LongWork } from '../../src/ha/member/long-work.ts';
import { prepareShutdown } from '../../src/ha/member/shutdown/prepare.ts';
import { FlushBeforeStop } from '../../src/ha/member/supervisor/flush.ts';
import { stopAndRecord, uncleanStopFindings } from '../../src/ha/member/supervisor/stop.ts';
import { planSwitchover } from '../../src/ha/member/switchover/switchover.ts';
import { waitForProgress } from '../../src/ha/member/switchover/wait-for-progress.ts';
import { InstalledSeries } from '../../src/ha/mysqld/installed-series.ts';
import { mysqldLayout } from '../../src/ha/mysqld/layout.ts';
import { elect, gtids, revoke } from '../core/builders.ts';
import { aMember, OPEN_UNDER_A, SILENT } from './fakes/a-member.ts';

const MIB = 1024 ** 2;

async function aPrimary(t) {
  const harness = await aMember(t, { log: [...OPEN_UNDER_A, revoke(2)], leaseMs: 5_000 });
  await harness.reaches('closed');
  harness.raft.commit(elect(2, 'B', '1:1-9'));
  await harness.reaches('primary');
  return harness;
}

test('mysqld gets the grace period, except for a reserve', () => {
  const killAfterMs = [30_000, 120_000, 3_600_000, null].map(
    (ms) => shutdownBudget(ms).killAfterMs,
  );
  assert.deepEqual(killAfterMs, [25_000, 110_000, 3_590_000, Infinity]);
});

for (const [what, mibPerSecond, requestedFor, endsAt] of [
  ['may take an hour', 10, Infinity, 3_600],
  ['leaves the rest to the shutdown after an hour', 1, Infinity, 3_601],
  ['ends without progress', 0, Infinity, 31],
  ['ends when it is no longer requested', 10, 100, 131],
] as const) {
  test(`a flush ${what}, and restores the limit`, async (t) => {
    t.mock.timers.enable({ apis: ['setTimeout'] });
    let second = 0;
    const statements = [];
    const session = {
      rows: async () => [{ high: 75, low: 5 }],
      execute: async (sql) => statements.push(`${second} ${sql}`),
    };
    const server = { state: 'up', generation: 1, sql: { write: (_use, work) => work(session) } };
    const observation = { dirtyBytes: (36_000 + 128) * MIB };
    const ports = { clock: { monotonicMs: () => second * 1_000 }, log: SILENT };
    const flush = new FlushBeforeStop({
      ...ports,
      server,
      observed: { observation },
      work: new LongWork(ports),
    });
    while (second < endsAt + 5) {
      if (second <= requestedFor) flush.request();
      await new Promise(setImmediate);
      second += 1;
      observation.dirtyBytes -= mibPerSecond * MIB;
      t.mock.timers.tick(1_000);
    }
    assert.match(statements.join('\n'), new RegExp(`^0 .* = 0\\n${endsAt} .*75.*lwm = 5$`));
    assert.ok(!flush.report.dirtyPages?.canFlush);
  });
}

test('an unclean stop is reported for a day, or until a clean one', async (t) => {
  const { context, file, reaches } = await aMember(t);
  await reaches('following');
  for (const [how, isSynced, reason] of [
    ['killed', false, 'MysqldKilled'],
    ['killed-and-synced', true, 'MysqldKilledRepeatedly'],
    ['clean', true, undefined],
  ]) {
    await stopAndRecord({ ...context, server: { state: 'up', stop: async () => how } }, Infinity);
    assert.equal(file.record.stoppedAndSynced, isSynced);
    assert.equal(uncleanStopFindings(file.record, Date.now())[0]?.reason, reason);
    assert.deepEqual(uncleanStopFindings(file.record, Date.now() + 25 * 3_600_000), []);
  }
});

test('writes stay blocked while a step makes progress, but not for an hour', async () => {
  for (const [takes, moves, expected] of [
    [25, true, [true, 25]],
    [25, false, [false, 6]],
    [3_600, true, [false, 31]],
  ]) {
    let second = 0;
    const context = { clock: { monotonicMs: () => second * 1_000 }, cluster: { state: {} } };
    const isDone = await waitForProgress(context, {
      isDone: async () => ++second >= takes,
      position: async () => String(moves && second),
    });
    assert.deepEqual([isDone, second], expected);
  }
});

test('a stopping primary whose last commit is slow is not killed', async (t) => {
  const { member, server } = await aPrimary(t);
  server.waiting = 1;
  setTimeout(() => (server.waiting = 0), 1_500);
  await member.stop(true);
  assert.deepEqual([server.calls('kill'), server.calls('stop')], [0, 1]);
});

test('a terminating primary disconnects its clients for at most two switchovers', async (t) => {
  const { member, context, reports, server } = await aPrimary(t);
  const mysql = { ioRunning: true, sqlRunning: true, gtidExecuted: String(gtids('1:1-9 2:1-200')) };
  reports.set('C', { member: 'C', state: 'following', mysql });
  const deny = t.mock.method(server.sql, 'denyWrites', () => Promise.reject(new Error('busy')));
  await prepareShutdown(context, member, Promise.resolve(shutdownBudget(120_000)));
  assert.equal(deny.mock.callCount(), 2);
});

test('U7: 9.7 refuses crashed data of 8.4, but continues its own interrupted upgrade', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'series-'));
  t.after(() => rm(directory, { recursive: true }));
  const { data } = mysqldLayout(directory);
  await mkdir(data, { recursive: true });
  await writeFile(join(data, 'mysql_upgrade_history'), '{"version":"8.4.2"}');
  const start = (program) =>
    Object.assign(new InstalledSeries({ directory }, program), { program }).mustBeStartable();
  await start('9.7');
  await writeFile(join(data, 'ibtmp1'), '');
  await start('9.7');
  await start('8.4');
  await assert.rejects(start('9.7'), /8.4 did not shut down cleanly/);
});

test('a switchover accepts a target that stays a little behind, but not far', async (t) => {
  const { context, reports } = await aPrimary(t);
  reports.set('C', {
    member: 'C',
    state: 'following',
    mysql: { ioRunning: true, sqlRunning: true },
  });
  const plan = (lagMs: number) => {
    let nowMs = 0;
    const applied = async (_member, { timeoutMs }) => {
      nowMs += Math.min(lagMs, timeoutMs);
      if (lagMs > timeoutMs) throw Object.assign(new Error('late'), { status: 409 });
    };
    const slow = {
      ...context,
      clock: { monotonicMs: () => nowMs },
      peers: { ...context.peers, applied },
    };
    return planSwitchover(slow, { to: 'C', timeoutMs: 40_000 });
  };
  assert.equal(await plan(3_000), 'C');
  await assert.rejects(plan(6_000), /C lags/);
});
