import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { controlFlow } from '../../src/ha/member/primary/flow-control.ts';
import { aHealth, elect, gtids, revoke } from '../core/builders.ts';
import { aMember, CLOCK, eventually, OPEN_UNDER_A } from './fakes/a-member.ts';

const CONFIGURED_US = 70;
const backlog = (catchUpMs) => ({
  transactions: catchUpMs,
  catchUpMs,
  stalledMs: 0,
  applyRate: 100,
  receiveRate: 900,
});

/** B is the primary, C is far behind, and A reports what `healthOfA` says. */
async function aThrottledPrimary(t, healthOfA) {
  const harness = await aMember(t, { log: [...OPEN_UNDER_A, revoke(2)] });
  const { server, context, raft } = harness;
  await harness.reaches('closed');
  raft.commit(elect(2, 'B', '1:1-9'));
  await harness.reaches('primary');
  const groupCommit = { delayUs: CONFIGURED_US, noDelayCount: 0 };
  const observe = () => {
    context.observed.observation = {
      ...server.observation(),
      groupCommit: { ...groupCommit },
    };
  };
  observe();
  server.sql.setGlobals = async ([delay]) => {
    groupCommit.delayUs = Number(delay.value.text);
    observe();
  };
  const following = { epoch: 2, retrieved: String(gtids('1:1-9 2:1-200')) };
  const reports = { A: healthOfA, C: { backlog: backlog(9_000) } };
  const of = (member) => ({
    health: aHealth({ member, ...following, ...reports[member] }),
    heardAtMs: CLOCK.monotonicMs(),
  });
  const config = { ...context.config, flowControl: { maxCatchUpMs: 1_000 } };
  const stop = new AbortController();
  const running = controlFlow({ ...context, config, health: { of } }, stop.signal).catch(() => {});
  t.after(async () => {
    stop.abort();
    await running;
  });
  await eventually('throttles', () => groupCommit.delayUs > CONFIGURED_US);
  return { ...harness, config, groupCommit };
}

suite('flow control on the primary', () => {
  test('ignores a voter that receives nothing, and stops when it is switched off', async (t) => {
    const idle = { backlog: backlog(0), retrieved: '' };
    const { config, groupCommit } = await aThrottledPrimary(t, idle);
    config.flowControl = undefined;
    await eventually('restored', () => groupCommit.delayUs === CONFIGURED_US);
  });

  test('restores the configured delay before a switchover disconnects clients', async (t) => {
    const { server, member, reports, raft, groupCommit } = await aThrottledPrimary(t, {
      mysqld: 'down',
    });
    const gtidExecuted = String(gtids('1:1-9 2:1-200'));
    const mysql = { ioRunning: true, sqlRunning: true, lagMs: 0, gtidExecuted };
    reports.set('C', { member: 'C', state: 'following', mysql });
    const delaysAtShut = [];
    server.make('shut', () => void delaysAtShut.push(groupCommit.delayUs));
    const stop = new AbortController();
    const done = member.switchover({ to: 'C', timeoutMs: 5_000 }, stop.signal).catch(() => {});
    await eventually('revoked', () => raft.proposed.some(({ kind }) => kind === 'revoke'));
    stop.abort();
    await done;
    assert.equal(delaysAtShut[0], CONFIGURED_US);
  });
});
