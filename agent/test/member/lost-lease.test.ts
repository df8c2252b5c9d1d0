import assert from 'node:assert/strict';
import { suite, type TestContext, test } from 'node:test';
import { describeMember } from '../../src/ha/member/report/describe.ts';
import { elect, found, open, revoke } from '../core/builders.ts';
import { aMember, eventually, type Harness } from './fakes/a-member.ts';

const FOREVER = { keepMs: 3_600_000, killMs: 3_600_000 };

/** B serves epoch 2 with three clients, and has just lost its lease. */
async function aPausedPrimary(
  t: TestContext,
  { voters = ['A', 'B', 'C'], pause = FOREVER } = {},
): Promise<Harness> {
  const log = [found(...voters), revoke(1), elect(1, 'A'), open(1, '1:1'), revoke(2)];
  const harness = await aMember(t, { log });
  const { context, raft, server } = harness;
  Object.assign(context.config.times, { pause });
  await harness.reaches('closed');
  raft.commit(elect(2, 'B', '1:1-9'));
  await harness.reaches('primary');
  server.clients = 3;
  context.observed.observation = await server.sql.observe();
  raft.reachable = false;
  await eventually('paused', () => server.calls('hold') > 0);
  server.journal.length = 0;
  return harness;
}

const closed = ({ context }: Harness): string[] =>
  context.disconnections.totals.map(({ reason, sessions }) => `${reason} ${sessions}`);

suite('a primary without a lease (I7)', () => {
  test('keeps its sessions and its route while it is paused, and resumes with the lease', async (t) => {
    const harness = await aPausedPrimary(t);
    const { raft, server, health, reaches, context, member } = harness;
    await new Promise((resolve) => setTimeout(resolve, 500));
    assert.deepEqual([server.stopped, health().serving, health().paused], [true, 2, true]);
    const report = describeMember(context, member, { raft: raft.status() } as never);
    assert.deepEqual([report.state, report.fenced], ['fenced', true]);
    raft.reachable = true;
    await reaches('primary');
    assert.deepEqual(
      [server.stopped, server.calls('shut'), health().paused],
      [false, 0, undefined],
    );
    assert.deepEqual(closed(harness), []);
  });

  test('stops serving after the limit without resuming, and serves again with the lease', async (t) => {
    const harness = await aPausedPrimary(t, { pause: { ...FOREVER, keepMs: 50 } });
    const { raft, server, health, reaches } = harness;
    await eventually('withdrawn', () => health().serving === null);
    assert.deepEqual([server.stopped, server.calls('resumeProcess')], [true, 0]);
    raft.reachable = true;
    await reaches('primary');
    assert.deepEqual([server.stopped, health().serving, server.calls('kill')], [false, 2, 0]);
  });

  test('is eventually killed, without being resumed', async (t) => {
    const harness = await aPausedPrimary(t, { pause: { keepMs: 50, killMs: 100 } });
    const { server } = harness;
    await eventually('killed', () => server.state === 'down');
    assert.deepEqual([server.calls('resumeProcess'), server.calls('stop')], [0, 0]);
    assert.deepEqual(closed(harness), ['QuorumLost 3']);
  });

  test('is not killed within the failover delay', async (t) => {
    const pause = { keepMs: 150, killMs: 150 };
    const { server, context, health } = await aPausedPrimary(t, { pause });
    Object.assign(context.config.failover, { delayMs: 60_000 });
    await eventually('withdrawn', () => health().serving === null);
    await new Promise((resolve) => setTimeout(resolve, 100));
    assert.deepEqual([server.state, server.stopped], ['up', true]);
  });

  test('is killed at once when another epoch begins', async (t) => {
    const harness = await aPausedPrimary(t);
    const { raft, server, ask, reaches } = harness;
    raft.commit(revoke(3));
    raft.reachable = true;
    assert.equal((await ask(3)).source, 'files');
    await reaches('down');
    assert.deepEqual([server.calls('resumeProcess'), server.calls('open')], [0, 0]);
    assert.deepEqual(closed(harness), ['Failover 3']);
  });

  test('is shut down cleanly if the lease returns soon after its agent began to stop', async (t) => {
    const { server, member, file, raft } = await aPausedPrimary(t);
    const stopped = member.stop();
    await new Promise((resolve) => setTimeout(resolve, 100));
    assert.deepEqual([server.state, server.stopped], ['up', true]);
    raft.reachable = true;
    await stopped;
    assert.deepEqual([server.calls('stop'), server.calls('kill')], [1, 0]);
    assert.equal(file.record.stoppedAndSynced, true);
  });

  test('is not resumed if another epoch begins while its agent stops', async (t) => {
    const { server, member, raft } = await aPausedPrimary(t);
    const stopped = member.stop();
    await new Promise((resolve) => setTimeout(resolve, 100));
    raft.commit(revoke(3));
    raft.reachable = true;
    await stopped;
    assert.deepEqual([server.state, server.calls('resumeProcess')], ['down', 0]);
  });

  test('is killed when its agent stops', async (t) => {
    const { server, member, file } = await aPausedPrimary(t);
    await member.stop();
    assert.deepEqual(
      [server.state, server.calls('resumeProcess'), server.calls('stop')],
      ['down', 0, 0],
    );
    assert.equal(file.record.stoppedAndSynced, false);
  });

  test('does not open again when its mysqld has exited (X10)', async (t) => {
    const harness = await aPausedPrimary(t);
    const { raft, reaches, server, context } = harness;
    server.exit('SIGKILL');
    raft.reachable = true;
    await eventually('the lease is back', () => context.lease.valid);
    await reaches('down');
    assert.deepEqual([server.state, server.calls('start')], ['down', 0]);
    assert.deepEqual(closed(harness), ['MysqldExited 3']);
  });

  test('is paused even if the statement that opened it got no response', async (t) => {
    const log = [found('A', 'B', 'C'), revoke(1), elect(1, 'A'), open(1, '1:1'), revoke(2)];
    const { raft, reaches, server, context } = await aMember(t, { log });
    await reaches('closed');
    const { open: letIn } = server.sql;
    server.sql.open = async () => {
      await letIn();
      raft.reachable = false;
      await eventually('the lease is over', () => !context.lease.valid);
      throw new Error('the answer was lost');
    };
    raft.commit(elect(2, 'B', '1:1-9'));
    await eventually('paused', () => server.stopped);
  });
});

suite('a primary without a lease that no other member can replace', () => {
  const voters = ['A', 'B'];

  test('disconnects its clients after the limit, and opens the same epoch again', async (t) => {
    const harness = await aPausedPrimary(t, { voters, pause: { keepMs: 100, killMs: 100 } });
    const { raft, server, health, reaches } = harness;
    await eventually('disconnected', () => server.offline);
    assert.deepEqual([server.stopped, health().serving], [false, null]);
    assert.deepEqual(closed(harness), ['QuorumLost 3']);
    raft.reachable = true;
    await reaches('primary');
    assert.deepEqual([server.offline, health().serving, server.calls('kill')], [false, 2, 0]);
  });

  test('is paused again if it cannot disconnect them', async (t) => {
    const { server } = await aPausedPrimary(t, { voters, pause: { keepMs: 200, killMs: 200 } });
    server.make('shut', 'fails');
    await eventually('paused again', () => server.calls('hold') > 0);
    assert.equal(server.calls('kill'), 0);
  });

  test('is not resumed while a third voter may have joined', async (t) => {
    const harness = await aPausedPrimary(t, { voters, pause: { keepMs: 200, killMs: 250 } });
    const { server, context, cluster } = harness;
    context.primaryState.proposedVersion = cluster.state.config.version + 1;
    await eventually('killed', () => server.state === 'down');
    assert.equal(server.calls('resumeProcess'), 0);
  });

  test('is shut down cleanly when its agent stops', async (t) => {
    const { server, member, file } = await aPausedPrimary(t, { voters });
    await member.stop();
    assert.deepEqual([server.calls('stop'), server.calls('kill')], [1, 0]);
    assert.equal(file.record.stoppedAndSynced, true);
  });
});
