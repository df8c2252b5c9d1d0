import assert from 'node:assert/strict';
import { suite, type TestContext, test } from 'node:test';
import { LivenessProbe } from '../../src/ha/member/health/liveness.ts';
import { elect, revoke } from '../core/builders.ts';
import { aMember, eventually, type Harness, OPEN_UNDER_A } from './fakes/a-member.ts';

async function aPrimary(t: TestContext): Promise<Harness> {
  const harness = await aMember(t, { log: [...OPEN_UNDER_A, revoke(2)] });
  await harness.reaches('closed');
  harness.raft.commit(elect(2, 'B', '1:1-9'));
  await harness.reaches('primary');
  startProbe(t, harness);
  return harness;
}

/** @param aheadMs how far its clock has jumped */
function startProbe(t: TestContext, harness: Harness, aheadMs = (): number => 0): void {
  const { config, clock } = harness.context;
  const context = {
    ...harness.context,
    clock: { ...clock, monotonicMs: () => clock.monotonicMs() + aheadMs() },
    config: { ...config, times: { ...config.times, hungAfterMs: 30, stalledAfterMs: 60 } },
  };
  const end = new AbortController();
  const running = new LivenessProbe(context, () => harness.member.wake()).run(end.signal);
  t.after(async () => {
    end.abort();
    harness.server.release();
    await running;
  });
}

const hangs = (harness: Harness): boolean => harness.health().mysqld === 'hung';

suite('the liveness probe', () => {
  for (const [what, verb] of [
    ['whose connections break', 'answer'],
    ['that cannot write', 'ping'],
  ] as const) {
    test(`a primary ${what} is reported as hung until it recovers`, async (t) => {
      const harness = await aPrimary(t);
      harness.server.make(verb, 'fails');
      await eventually('hung', () => hangs(harness));
      assert.equal(harness.health().serving, null);
      assert.equal(typeof harness.health().hungForMs, 'number');
      harness.server.make(verb, 'works');
      await eventually('well', () => harness.health().serving === 2);
    });
  }

  test('a write that queues behind clients is no hang, unless the disk stalls too', async (t) => {
    const harness = await aPrimary(t);
    let checks = 0;
    let wasHung = false;
    harness.server.sql.isPingQueued = async () => ++checks > 0;
    harness.server.make('ping', 'hangs');
    await eventually('it has waited for several deadlines', () => {
      wasHung ||= hangs(harness);
      return wasHung || checks > 20;
    });
    assert.equal(wasHung, false);
    harness.context.observed.recordSyncing(harness.context.clock.monotonicMs());
    await eventually('hung', () => hangs(harness));
  });

  test('a killed primary is reported as exited before its process is reaped', async (t) => {
    const harness = await aPrimary(t);
    Object.assign(harness.server, { ending: true });
    await eventually('gone', () => harness.health().mysqld === 'exited');
    assert.equal(harness.health().serving, null);
    assert.equal(harness.server.state, 'up');
  });

  test('kills a primary that something else is shutting down (fact 1)', async (t) => {
    const harness = await aPrimary(t);
    Object.assign(harness.server, { closing: true });
    const { generation } = harness.server;
    await eventually('killed', () => {
      const isGone = harness.server.state === 'down' || harness.server.generation > generation;
      if (isGone) Object.assign(harness.server, { closing: false });
      return isGone;
    });
    assert.equal(harness.server.calls('stop'), 0);
  });

  test('mysqld is not reported as hung while its agent stops it', async (t) => {
    const harness = await aPrimary(t);
    const { member, server } = harness;
    const { stop } = server;
    let wasHung = true;
    server.stop = async () => {
      server.make('answer', 'fails');
      await new Promise((resolve) => setTimeout(resolve, 1_000));
      wasHung = hangs(harness);
      return await stop.call(server);
    };
    await member.stop();
    assert.equal(wasHung, false);
  });

  test('ignores one broken connection while clients are being disconnected', async (t) => {
    const harness = await aPrimary(t);
    let asked = 0;
    let wasHung = false;
    harness.server.make('ping', () => {
      asked += 1;
      wasHung ||= hangs(harness);
      if (asked === 1) {
        harness.context.primaryState.serving = null;
        throw new Error('PROTOCOL_CONNECTION_LOST');
      }
      return undefined;
    });
    await eventually('asked again', () => asked > 2);
    assert.equal(wasHung, false);
  });

  test('a stopped primary is hung after its first unanswered query', async (t) => {
    const harness = await aPrimary(t);
    const before = harness.server.calls('answer');
    Object.assign(harness.server, { stopped: true });
    harness.server.make('answer', 'hangs');
    await eventually('hung', () => hangs(harness));
    assert.ok(harness.server.calls('answer') <= before + 2);
  });

  test('a primary that its agent pauses just after a timeout is not hung', async (t) => {
    const harness = await aPrimary(t);
    const { server, context } = harness;
    let checks = 0;
    server.isStopped = async () => {
      context.supervisor.pauses += 1;
      checks += 1;
      return true;
    };
    server.make('answer', () => new Promise((resolve) => setTimeout(resolve, 40)));
    let wasHung = false;
    await eventually('late again', () => {
      wasHung ||= hangs(harness);
      return checks > 2;
    });
    assert.equal(wasHung, false);
  });

  test('a write that times out because of a pause is not a hang', async (t) => {
    const harness = await aPrimary(t);
    let writes = 0;
    harness.server.make('ping', async () => {
      harness.context.supervisor.pauses += 1;
      harness.context.supervisor.pausedMs += 80;
      writes += 1;
      await new Promise((resolve) => setTimeout(resolve, 80));
    });
    let wasHung = false;
    await eventually('asked twice more', () => {
      wasHung ||= hangs(harness);
      return writes > 2;
    });
    assert.equal(wasHung, false);
  });

  test('short pauses do not hide a stalled disk', async (t) => {
    const harness = await aPrimary(t);
    harness.server.make('ping', async () => {
      harness.context.supervisor.pauses += 1;
      await new Promise((resolve) => setTimeout(resolve, 80));
    });
    await eventually('hung', () => hangs(harness));
  });

  test('a running primary gets a second, longer check before it counts as hung', async (t) => {
    const harness = await aPrimary(t);
    let late = 0;
    harness.server.make('answer', () => {
      late += 1;
      if (late === 1) return new Promise((resolve) => setTimeout(resolve, 40));
      return undefined;
    });
    await eventually('asked again', () => late > 2);
    assert.equal(hangs(harness), false);
    harness.server.make('answer', 'hangs');
    await eventually('hung', () => hangs(harness));
  });

  test('restarts a replica after minutes of timeouts, but not of connection errors', async (t) => {
    const harness = await aMember(t);
    await harness.reaches('following');
    const { server } = harness;
    let aheadMs = 0;
    startProbe(t, harness, () => aheadMs);
    const askedAgain = async () => {
      const before = server.calls('answer');
      await eventually('asked again', () => server.calls('answer') > before + 2);
    };
    for (const behaviour of ['fails', 'hangs'] as const) {
      server.make('answer', behaviour);
      await askedAgain();
      assert.equal(server.calls('kill'), 0);
      aheadMs += 3_600_000;
      if (behaviour === 'fails') await askedAgain();
    }
    await eventually('started again', () => server.calls('start') > 1);
  });

  test('a slow write is not a hang', async (t) => {
    const harness = await aPrimary(t);
    const before = harness.server.calls('ping');
    harness.server.make('ping', () => new Promise((resolve) => setTimeout(resolve, 40)));
    await eventually('wrote twice', () => harness.server.calls('ping') > before + 2);
    assert.equal(hangs(harness), false);
  });
});

test('the write probe and the shutdown check start when a replica is elected', async (t) => {
  const harness = await aMember(t, { log: [...OPEN_UNDER_A, revoke(2)] });
  const { server, context } = harness;
  await harness.reaches('closed');
  context.observed.record({ ...(await server.sql.observe(1_000)), superReadOnly: true });
  startProbe(t, harness);
  await eventually('probed', () => server.calls('answer') > 0);
  assert.equal(server.calls('ping'), 0);
  harness.raft.commit(elect(2, 'B', '1:1-9'));
  await harness.reaches('primary');
  await eventually('written', () => server.calls('ping') > 0);
  const kill = t.mock.method(context.supervisor, 'kill');
  Object.assign(server, { closing: true });
  await eventually('killed', () => kill.mock.calls[0]?.arguments[0] === 'UnexpectedShutdown');
});
