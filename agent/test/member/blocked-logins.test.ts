import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commitsNeedLogin, endLoginDeadlock } from '../../src/ha/member/primary/blocked-logins.ts';
import { elect, revoke } from '../core/builders.ts';
import { aMember, CLOCK, OPEN_UNDER_A } from './fakes/a-member.ts';

const connected = { mysql: { ioRunning: true, semiSyncReplica: true } };
const connecting = { mysql: { ioRunning: false, semiSyncReplica: true } };
const down = { state: 'starting', mysql: null };
const cloning = { state: 'cloning', mysql: null };

test('commits need a login when enough voters run and too few are connected', () => {
  for (const [others, w, expected] of [
    [[connecting, null], 1, true],
    [[cloning, down], 1, true],
    [[connected, connecting, down, null], 2, true],
    [[connected, connecting], 1, false],
    [[down, null], 1, false],
    [[connecting, down, down, null], 2, false],
  ])
    assert.equal(commitsNeedLogin(others, w, 3_000), expected, JSON.stringify(others));
});

test('a connected replica stops counting when it has acknowledged nothing for a long time', () => {
  assert.equal(commitsNeedLogin([connected, connecting], 1, 11_000), true);
  assert.equal(commitsNeedLogin([connected, down], 1, 11_000), false);
});

test('the primary is killed only while both its commits and its logins are blocked', async (t) => {
  const harness = await aMember(t, { log: [...OPEN_UNDER_A, revoke(2)] });
  const { context, server, reports } = harness;
  await harness.reaches('closed');
  harness.raft.commit(elect(2, 'B', '1:1-9'));
  await harness.reaches('primary');
  reports.set('C', connecting);
  const kills = async (blockedForMs, waitingLogins) => {
    context.observed.blockedSinceMs = CLOCK.monotonicMs() - blockedForMs;
    server.sql.rows = async () => waitingLogins();
    await endLoginDeadlock(context);
    return server.calls('kill');
  };
  const acknowledgedMeanwhile = () => {
    context.observed.blockedSinceMs = null;
    return [{}];
  };
  assert.equal(await kills(0, () => [{}]), 0);
  assert.equal(await kills(5_000, () => []), 0);
  assert.equal(await kills(5_000, acknowledgedMeanwhile), 0);
  assert.equal(await kills(5_000, () => [{}]), 1);
});
