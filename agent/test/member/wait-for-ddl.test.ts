import assert from 'node:assert/strict';
import { test } from 'node:test';
import { virtualTime } from '../../../test/support/virtual-time.ts';
import { ObservedState } from '../../src/ha/member/health/state.ts';
import { longDdl, recentDdl } from '../../src/ha/member/running-ddl.ts';
import { waitForDdl } from '../../src/ha/member/shutdown/wait-for-ddl.ts';
import { longStatements } from '../../src/ha/member/switchover/switchover.ts';
import { CLOCK, SILENT } from './fakes/a-member.ts';

const MINUTE = 60_000;
const ddl = { connection: 7, seconds: 4, isReplay: false };

function aPrimary(waitForDDL = true) {
  const replays = { B: ddl, C: ddl };
  const observed = new ObservedState();
  observed.record({ ddl });
  return {
    replays,
    observed,
    clock: CLOCK,
    log: SILENT,
    config: { member: 'A', waitForDDL },
    cluster: { state: { config: { voters: ['A', 'B', 'C'] } } },
    primaryState: { serving: { epoch: 1, generation: 1 } },
    server: { state: 'up', generation: 1, sql: { longTransactions: async () => [] } },
    flush: { report: {} },
    peers: { status: async (name) => ({ state: 'following', ddl: replays[name] }) },
  };
}

for (const [limit, expected] of [
  [180, 60],
  [45, 45],
]) {
  test(`an hour of DDL and replay delays a shutdown by ${expected} of ${limit} minutes`, async (t) => {
    const pass = virtualTime(t);
    const context = aPrimary();
    const beganMs = CLOCK.monotonicMs();
    setTimeout(() => context.observed.record(null), 30 * MINUTE);
    setTimeout(() => (context.replays.B = undefined), 60 * MINUTE);
    const endedMs = waitForDdl(context, async () => beganMs + limit * MINUTE).then(() =>
      CLOCK.monotonicMs(),
    );
    await pass((expected + 1) * MINUTE);
    assert.equal(Math.round(((await endedMs) - beganMs) / MINUTE), expected);
  });
}

test('recent DDL prevents a switchover and delays a shutdown only with waitForDDL', async () => {
  assert.match((await longStatements(aPrimary()))[0], /connection 7 has been in a DDL for 4 s/);
  assert.deepEqual(await longStatements(aPrimary(false)), []);
  assert.equal(await waitForDdl(aPrimary(false), assert.fail), false);
});

test('a finished statement is reported until the replicas can report its replay', () => {
  const context = aPrimary();
  const seen = Array.from({ length: 4 }, () => {
    context.observed.record({ ddl: { ...ddl, seconds: 1 } });
    return recentDdl(context);
  });
  assert.deepEqual([longDdl(context), seen], [null, [ddl, ddl, ddl, null]]);
});

test('a primary ends a statement whose replay would outlast the wait, unless it has no successor', async (t) => {
  const pass = virtualTime(t);
  for (const [voters, expected] of [
    ['ABC', ['KILL CONNECTION 7']],
    ['A', []],
  ]) {
    const context = aPrimary();
    context.cluster.state.config.voters = voters.split('');
    context.observed.record({ ddl: { ...ddl, seconds: 45 } });
    const statements = [];
    context.server.sql.rows = async (_what, sql) => void statements.push(sql);
    const untilMs = CLOCK.monotonicMs() + 80_000;
    const waited = waitForDdl(context, async () => untilMs);
    await pass(30_000);
    assert.deepEqual(statements, []);
    await pass(10_000);
    assert.deepEqual(statements, expected);
    await pass(41_000);
    assert.ok(await waited);
  }
});
