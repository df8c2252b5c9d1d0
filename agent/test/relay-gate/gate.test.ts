import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, openSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import net from 'node:net';
import { buffer, text } from 'node:stream/consumers';
import { it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseGtidSet } from '@radondb/api/gtid';
import { timeoutSignal } from '@radondb/runtime';
import { eventually } from '../../../test/support/wait.ts';
import { DurableGtids } from '../../src/ha/relay-gate/durable-gtids.ts';
import { RelayGate } from '../../src/ha/relay-gate/gate.ts';
import { readCheckpoint } from '../../src/ha/relay-gate/recover.ts';
import { aDataFolder } from './a-folder.ts';

const HOUR_MS = 3_600_000;
const O_PATH = 0o10000000;
const host = '127.0.0.1';

async function aGate(t, earlier?) {
  const data = aDataFolder(t);
  const failure = Promise.withResolvers();
  const gate = new RelayGate({ dataFolder: data.folder, host }, failure.resolve);
  t.after(() => gate.close());
  await gate.start(earlier);
  return { ...data, gate, failed: failure.promise };
}

async function aSource(t, serve) {
  const server = net.createServer(serve).listen(0, host);
  await once(server, 'listening');
  t.after(() => server.close());
  return { host, port: server.address().port };
}

async function connected(gate, source) {
  const local = await gate.addressFor(source);
  await gate.admit(local);
  return net.connect(local);
}

it('passes a large stream unchanged to a slow receiver', async (t) => {
  const { gate } = await aGate(t);
  const sent = randomBytes(24 * 1024 ** 2);
  const receiver = await connected(gate, await aSource(t, (socket) => socket.end(sent)));
  await sleep(100);
  assert.ok(sent.equals(await buffer(receiver)));
});

it('passes nothing to the source after a sync has failed', async (t) => {
  const { gate, path, index, failed } = await aGate(t);
  const receiver = await connected(gate, await aSource(t, (socket) => socket.pipe(socket)));
  receiver.write('first');
  assert.equal(String(await once(receiver, 'data')), 'first');
  symlinkSync('/dev/null', path(1));
  index(1);
  receiver.write('second');
  assert.equal(await text(receiver), '');
  assert.equal((await failed).code, 'EINVAL');
  await assert.rejects(gate.sync(), { code: 'MYSQL_UNREACHABLE', message: /EINVAL/ });
});

it('forwards each port to one source, and only while that port is admitted', async (t) => {
  const { gate } = await aGate(t);
  const first = await aSource(t, (socket) => socket.write('first'));
  const receiver = await connected(gate, first);
  await once(receiver, 'data');
  const former = await gate.addressFor(first);
  const next = await gate.addressFor(await aSource(t, (socket) => socket.end('next')));
  await Promise.all([once(receiver, 'close'), gate.shut()]);
  for (const local of [former, next]) assert.equal(await text(net.connect(local)), '');
  await gate.admit(next);
  assert.equal(await text(net.connect(next)), 'next');
  await assert.rejects(text(net.connect(former)), { code: 'ECONNREFUSED' });
  assert.deepEqual([gate.sourceBehind(former), gate.sourceBehind(first)], [first, null]);
});

it('takes another port if the earlier one is in use', async (t) => {
  const source = await aSource(t, (socket) => socket.end('source'));
  const other = await aSource(t, (socket) => socket.end('other'));
  const { gate } = await aGate(t, { source, port: other.port });
  assert.equal(await text(await connected(gate, source)), 'source');
});

it('stores the synced length although the index was being replaced at the last sync', async (t) => {
  const { gate, folder, path, index } = await aGate(t);
  await gate.admit(await gate.addressFor(await aSource(t, () => {})));
  writeFileSync(path(1), 'events');
  rmSync(`${folder}/relay-log.index`, { force: true });
  await gate.sync();
  index(1);
  const isStored = async () => (await readCheckpoint(folder)).synced?.bytes === 6;
  await eventually('the checkpoint', isStored, 10_000);
});

it('starts although the machine stalls for an hour meanwhile', async (t) => {
  const source = await aSource(t, (socket) => socket.end('source'));
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const starting = aGate(t, { source, port: 0 });
  t.mock.timers.tick(HOUR_MS);
  const { gate } = await starting;
  assert.equal(await text(await connected(gate, source)), 'source');
});

/** Blocks the next sync on a FIFO among the relay logs, until the result is disposed. */
function stall({ path, index }) {
  execFileSync('mkfifo', [path('slow')]);
  const fifo = openSync(path('slow'), O_PATH);
  index();
  return {
    [Symbol.dispose]() {
      rmSync(path('slow'));
      closeSync(openSync(`/proc/self/fd/${fifo}`, 'r+'));
      closeSync(fifo);
    },
  };
}

async function aConnection(t, gate) {
  const accepted = Promise.withResolvers();
  const receiver = await connected(gate, await aSource(t, accepted.resolve));
  return { receiver, source: await accepted.promise };
}

it('forwards events during a sync, and holds acknowledgements in their order', async (t) => {
  const data = await aGate(t);
  const { receiver, source } = await aConnection(t, data.gate);
  let acknowledged = '';
  source.on('data', (bytes) => (acknowledged += bytes));
  {
    using _ = stall(data);
    for (const bytes of 'abc') {
      receiver.write(bytes);
      await sleep(50);
      source.write('heartbeat');
      await once(receiver, 'data', { signal: timeoutSignal(10_000) });
    }
    assert.equal(acknowledged, '');
  }
  await eventually('the acknowledgements', () => acknowledged === 'abc');
});

it('does not release an acknowledgement with a sync that began before it arrived', async (t) => {
  const data = await aGate(t);
  const { receiver, source } = await aConnection(t, data.gate);
  receiver.on('error', () => {});
  const acknowledged = text(source);
  {
    using _ = stall(data);
    receiver.write('early');
    await sleep(50);
    // The late transaction is in a new relay log, which cannot be synced.
    symlinkSync('/dev/null', data.path(1));
    data.index(1);
    receiver.write('late');
    await sleep(50);
  }
  assert.doesNotMatch(await acknowledged, /late/);
});

it('shuts during a sync of an hour, which is late and does not fail', async (t) => {
  const data = await aGate(t);
  const { receiver, source } = await aConnection(t, data.gate);
  let syncing: Promise<void>;
  {
    using _ = stall(data);
    receiver.write('acknowledgement');
    await sleep(50);
    t.mock.timers.enable({ apis: ['setTimeout'] });
    syncing = data.gate.sync();
    t.mock.timers.tick(HOUR_MS);
    await data.gate.shut();
    assert.equal(await text(source), '');
    assert.equal(await Promise.race([syncing, Promise.resolve('waiting')]), 'waiting');
  }
  await syncing;
});

it('ends the wait for a sync that never finishes when mysqld exits', async (t) => {
  const data = await aGate(t);
  using _ = stall(data);
  const syncing = data.gate.sync();
  await sleep(50);
  void data.gate.close();
  await assert.rejects(syncing, /has stopped/);
});

it('reports only synced transactions, without waiting for a slow sync', async (t) => {
  const data = await aGate(t);
  const durable = new DurableGtids();
  const upTo = (last) => `3e11fa47-71ca-11e1-9e33-c80aa9429562:1-${last}`;
  const read = async (last) =>
    String(await durable.beforeRead(data.gate)(parseGtidSet(upTo(last))));
  await eventually('a sync', async () => (await read(3)) === upTo(3));
  await data.gate.sync();
  {
    using _ = stall(data);
    assert.deepEqual([await read(5), await read(6)], [upTo(3), upTo(3)]);
    await data.gate.admit({ host, port: 1 });
    assert.equal(await read(6), '', 'the relay log may have been dropped and received again');
  }
  await eventually('a sync', async () => (await read(6)) === upTo(6));
});
