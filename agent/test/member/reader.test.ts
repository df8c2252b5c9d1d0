import assert from 'node:assert/strict';
import { suite, type TestContext, test } from 'node:test';
import type { ClusterEntry } from '../../src/ha/core/cluster-log.ts';
import { Observer } from '../../src/ha/member/health/observer.ts';
import { lagOf, updateLag } from '../../src/ha/member/replica/lag.ts';
import { isReadable } from '../../src/ha/member/report/describe.ts';
import { elect, found, gtids, open, revoke } from '../core/builders.ts';
import { aMember, eventually, type Harness } from './fakes/a-member.ts';

const address = (name: string, raftId: number) => ({
  name,
  raftId,
  host: '127.0.0.1',
  raftPort: 1,
  apiPort: 1,
  mysqlPort: raftId,
});

const reads = (version: number, delaySeconds: number): ClusterEntry => ({
  kind: 'settings',
  version,
  members: [address('A', 1), address('B', 2)],
  readers: [{ ...address('C', 3), delaySeconds }],
});

/** C is the reader, and A and B are the voters. */
async function aReader(t: TestContext, delaySeconds: number): Promise<Harness> {
  return await aMember(t, {
    name: 'C',
    log: [found('A', 'B'), revoke(1), elect(1, 'A'), open(1), reads(1, delaySeconds)],
  });
}

suite('a reader', () => {
  test('replicates without acknowledging (I2), and serves reads', async (t) => {
    const { server, reaches, health, context } = await aReader(t, 0);
    await reaches('following');
    assert.equal(server.receiver?.acknowledge, false);
    await eventually('readable', () => !server.offline);
    context.observed.observation = await server.sql.observe();
    assert.equal(health().synced, true);
  });

  test('promises like a voter, and receives nothing more from the old epoch (I3)', async (t) => {
    const { server, reaches, raft, file } = await aReader(t, 0);
    await reaches('following');
    raft.commit(revoke(2));
    await eventually('promised', () => file.record.promise === 2);
    assert.equal(server.receiver, null);
  });

  test('disables semi-sync again if it was enabled manually (I2)', async (t) => {
    const { server, reaches, context, member } = await aReader(t, 0);
    await reaches('following');
    const end = new AbortController();
    const observer = new Observer(
      context,
      () => member.wake(),
      async () => {},
    );
    const running = observer.run(end.signal);
    t.after(async () => {
      end.abort();
      await running;
    });
    server.receiver = { source: server.receiver?.source ?? '', acknowledge: true };
    await eventually('silent again', () => server.receiver?.acknowledge === false);
  });

  test('changes its delay without a restart', async (t) => {
    const { server, reaches, raft } = await aReader(t, 0);
    await reaches('following');
    raft.commit(reads(2, 60));
    await eventually('delayed', () => server.delaySeconds === 60);
    await reaches('following');
    raft.commit(reads(3, 0));
    await eventually('no more', () => server.delaySeconds === 0);
    assert.equal(server.generation, 1);
  });
});

suite('a member that lags', () => {
  test('serves no reads beyond maxLag, unless it is a delayed reader', async (t) => {
    const { server, reaches, context, raft } = await aReader(t, 0);
    await reaches('following');
    await eventually('readable', () => !server.offline);
    const limited = { ...context, config: { ...context.config, maxLagMs: 5_000 } };
    const lagging = async (lagMs: number): Promise<boolean> => {
      context.observed.observation = { ...(await server.sql.observe()), lagMs };
      return isReadable(limited);
    };
    assert.deepEqual([await lagging(5_000), await lagging(5_001)], [true, false]);
    raft.commit(reads(2, 60));
    assert.equal(isReadable(limited), true);
  });
});

suite('a replica that receives nothing from its primary', () => {
  test('accumulates lag although it has applied its whole relay log', async (t) => {
    const harness = await aReader(t, 0);
    const { server, reaches, context } = harness;
    await reaches('following');
    await eventually('readable', () => !server.offline);
    let nowMs = 1_000;
    const clock = { ...context.clock, monotonicMs: () => nowMs };
    const limited = { ...context, clock, config: { ...context.config, maxLagMs: 5_000 } };
    const servesReads = async (change: object): Promise<boolean> => {
      const source = { host: 'a', port: 1 };
      context.observed.observation = { ...(await server.sql.observe()), source, ...change };
      updateLag(limited);
      return isReadable(limited);
    };
    assert.equal(await servesReads({}), true);
    nowMs += 5_000;
    assert.deepEqual(
      [await servesReads({ receiver: 'CONNECTING' }), lagOf(limited)],
      [true, 5_000],
    );
    nowMs += 1;
    assert.equal(await servesReads({ receiver: 'CONNECTING' }), false);
    assert.equal(await servesReads({}), true, 'it has reconnected');
  });

  test('serves no reads once its applier stays stopped, even without maxLag', async (t) => {
    const { server, reaches, context } = await aReader(t, 0);
    await reaches('following');
    await eventually('readable', () => !server.offline);
    let nowMs = 1_000;
    const timed = { ...context, clock: { ...context.clock, monotonicMs: () => nowMs } };
    const servesReads = async (applierRunning: boolean): Promise<boolean> => {
      context.observed.observation = { ...(await server.sql.observe()), applierRunning };
      updateLag(timed);
      return isReadable(timed);
    };
    assert.equal(await servesReads(true), true);
    nowMs += 10_000;
    assert.equal(await servesReads(false), true, 'it may just be restarted');
    nowMs += 1;
    assert.equal(await servesReads(false), false);
  });
});

suite('a delayed reader', () => {
  test('accepts direct connections, but gets no routed reads', async (t) => {
    const { server, reaches, health, context } = await aReader(t, 60);
    await reaches('following');
    await eventually('open', () => !server.offline);
    assert.equal(server.delaySeconds, 60);
    context.observed.observation = await server.sql.observe();
    assert.equal(health().synced, false);
  });

  test('follows a new primary at once, although it lacks the base', async (t) => {
    const { server, reaches, raft } = await aReader(t, 60);
    await reaches('following');
    raft.commit(revoke(2), elect(2, 'B', '1:1-50'), open(2));
    await eventually('follows B', () => server.receiver?.source.endsWith(':2') === true);
    await reaches('following');
    assert.equal(server.offline, false);
  });

  test('drops void transactions from its relay log without applying anything early', async (t) => {
    const { server, reaches, raft } = await aReader(t, 60);
    await reaches('following');
    server.applying = false;
    server.retrieved = gtids('1:10-12');
    raft.commit(revoke(2), elect(2, 'B', '1:1-11'), open(2));
    await eventually('follows B', () => server.receiver?.source.endsWith(':2') === true);
    assert.deepEqual([server.calls('applyUpTo'), server.calls('resetReplica')], [0, 1]);
    assert.ok(server.executed.toString().endsWith(':1-9'));
  });
});
