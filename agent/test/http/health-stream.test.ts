import assert from 'node:assert/strict';
import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { after, describe, type TestContext, test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { createPeerClient, HealthStream, HealthStreams } from '@radondb/agent-client';
import * as fc from 'fast-check';
import { eventually } from '../../../test/support/wait.ts';
import { HealthSender } from '../../src/ha/cluster/health-sender.ts';
import { HealthTable } from '../../src/ha/cluster/health-table.ts';
import { CLOCK, SILENT } from '../member/fakes/a-member.ts';
import { aHealth, aMember } from './a-member.ts';
import { Authority, NO_OPENSSL } from './certificates.ts';

describe('health reports between two agents', { skip: NO_OPENSSL }, () => {
  const authority = new Authority();
  after(() => authority.remove());
  const [a, b, operator] = ['member/a', 'member/b', 'operator/a'].map((it) => authority.issue(it));

  async function aPair(t: TestContext, capabilities = ['health-stream-v1']) {
    const start = async (name: 'a' | 'b', other: 'a' | 'b') => {
      const tls = { a, b }[name];
      const client = createPeerClient({ tls, log: SILENT });
      t.after(() => client.close());
      const table = new HealthTable(CLOCK);
      const state = { health: aHealth({ member: name, capabilities }), requests: 0, dials: 0 };
      const streams = new HealthStreams({
        self: name,
        dial: () => {
          state.dials += 1;
          return client.healthStream(pair[other].peer);
        },
        hear: (health) => table.hear(health),
        onClosed: (member) => sender.resend(member),
      });
      const sender = new HealthSender({
        peers: { health: (_name, health) => client.health(pair[other].peer, health) },
        streams,
        table,
        names: () => [other],
        describe: () => state.health,
        log: SILENT,
      });
      const health = (report): void => {
        state.requests += 1;
        if (table.hear(report)) streams.offer(report);
      };
      const onHealthStream = (stream: HealthStream): void => streams.add(stream);
      const { peer } = await aMember(t, tls, { name, deps: { health }, onHealthStream });
      return { peer, state, table, streams, sender, client };
    };
    const pair = { a: await start('a', 'b'), b: await start('b', 'a') };
    for (const { sender } of Object.values(pair)) void sender.run(t.signal);
    if (capabilities.length > 0) await eventually('a stream', () => pair.a.streams.of('b'));
    return pair;
  }

  test('a repeated report is a heartbeat, and a change notifies the subscribers', async (t) => {
    const { a, b } = await aPair(t);
    let last = a.table.of('b');
    await eventually('a heartbeat', () => {
      const before = last;
      last = a.table.of('b');
      return last.health === before.health && last.heardAtMs > before.heardAtMs;
    });
    let seen = '';
    a.table.subscribe(() => (seen = a.table.of('b').health.mysqld));
    b.state.health = { ...b.state.health, mysqld: 'exited' };
    b.sender.changed();
    await eventually('the change', () => seen === 'exited');
    assert.equal(b.state.dials, 0);
  });

  test('a stall of this agent does not close a stream that has unread reports', async (t) => {
    const { a, b } = await aPair(t);
    const streams = [a.streams.of('b'), b.streams.of('a')];
    await nextTurn();
    a.sender.resend('b');
    b.sender.resend('a');
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1_100);
    await nextTurn();
    await nextTurn();
    for (const { socket } of streams) assert.equal(socket.destroyed, false);
  });

  test('a lost warm connection is noticed while the stream stays open', async (t) => {
    const { peer, stop } = await aMember(t, b, { name: 'b' });
    const client = createPeerClient({ tls: a, log: SILENT });
    t.after(() => client.close());
    const stream = {} as HealthStream;
    client.warm(peer, () => stream);
    await eventually('warm', () => client.isWarm(peer));
    await stop();
    await eventually('checked before the periodic check', () => !client.isWarm(peer), 20_000);
  });

  test('requests replace a stream that has stopped delivering', async (t) => {
    const { a, b } = await aPair(t);
    a.streams.of('b').socket.cork();
    a.state.health = { ...a.state.health, mysqld: 'exited' };
    await eventually('the change', () => b.table.of('a')?.health.mysqld === 'exited');
  });

  test('the stream of a replaced pod is closed when its successor reports (X14)', async (t) => {
    const { a } = await aPair(t);
    await eventually('closed', () => {
      a.table.hear(aHealth({ member: 'b', sequence: 1_000 }));
      return a.streams.of('b') === undefined;
    });
  });

  test('an agent without the capability gets only requests', async (t) => {
    const { a, b } = await aPair(t, []);
    await eventually('requests', () => a.state.requests > 1 && b.state.requests > 1);
    assert.equal(a.state.dials, 0);
  });

  test('only a member may open a stream', async (t) => {
    const { peer } = await aMember(t, b, { name: 'b', onHealthStream: () => assert.fail() });
    const client = createPeerClient({ tls: operator, log: SILENT });
    t.after(() => client.close());
    await assert.rejects(client.healthStream(peer), /HTTP status 404/);
  });

  test('the warm connection is checked again as soon as the stream closes', async (t) => {
    const { peer, stop } = await aMember(t, b, { name: 'b' });
    const client = createPeerClient({ tls: a, log: SILENT });
    t.after(() => client.close());
    let stream = {} as HealthStream | undefined;
    client.warm(peer, () => stream);
    await eventually('warm', () => client.isWarm(peer));
    await stop();
    stream = undefined;
    await eventually('checked before the periodic check', () => !client.isWarm(peer), 20_000);
  });
});

test('a stream delivers the reports before its first invalid line, however it is split', async () => {
  const report = fc
    .string({ unit: fc.constantFrom('a', '\n', 'ü', '€') })
    .map((why) => aHealth({ why }));
  const invalid = fc.constantFrom('{', '{}', 'null', JSON.stringify(aHealth({ member: 'other' })));
  await fc.assert(
    fc.property(fc.array(report), invalid, fc.nat(600), async (reports, bad, size) => {
      const lines = reports.map((it) => `${JSON.stringify(it)}\n\n`).join('');
      const bytes = Buffer.from(`${lines}${bad}\n${lines}`);
      const socket = Object.assign(new PassThrough(), { setNoDelay: () => socket });
      const received = [];
      new HealthStream('demo-1', socket, bytes.subarray(0, size)).receive(
        (it) => received.push(it) > 0,
      );
      for (let at = size; at < bytes.length; at += size + 1)
        socket.write(bytes.subarray(at, at + size + 1));
      await once(socket, 'close');
      assert.deepEqual(
        received,
        reports.flatMap((it) => [it, it]),
      );
    }),
    { seed: 1, numRuns: 30 },
  );
});
