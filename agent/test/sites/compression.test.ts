import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { compressing, decompressing } from '../../src/ha/sites/compression.ts';

async function aTunnel(t) {
  const server = createServer({ allowHalfOpen: true });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = connect({ host: '127.0.0.1', port: server.address().port });
  const [socket] = await once(server, 'connection');
  const [sent, received] = [0, 1].map(() => ({ uncompressed: 0, compressed: 0 }));
  const [active, standby] = [compressing(socket, sent), decompressing(client, received)];
  t.after(() => {
    for (const it of [active, standby]) it.destroy();
    server.close();
  });
  return { active, standby, socket, sent, received };
}

test('each write arrives by itself, and is compressed with the earlier ones', async (t) => {
  const { active, standby, sent, received } = await aTunnel(t);
  const row = randomBytes(300);
  for (let count = 0; count < 50; count += 1) {
    active.write(row);
    assert.deepEqual((await once(standby, 'data'))[0], row);
  }
  assert.deepEqual(received, sent);
  assert.equal(sent.uncompressed, 15_000);
  assert.ok(sent.compressed < 1_500, String(sent.compressed));
  standby.write('a request');
  assert.equal(String((await once(active, 'data'))[0]), 'a request');
});

test('a slow reader stops the writer, and gets everything after the end', async (t) => {
  const { active, standby, sent, received } = await aTunnel(t);
  const rows = Buffer.concat([Buffer.alloc(20e6), randomBytes(30e6)]);
  for (let at = 0; at < rows.length; at += 500_000) active.write(rows.subarray(at, at + 500_000));
  active.end(() => active.destroy());
  await sleep(300);
  assert.ok(received.uncompressed < 1e6 && sent.uncompressed < rows.length);
  assert.ok(rows.equals(await buffer(standby)));
});

test('a reset or a damaged stream closes both ends', async (t) => {
  for (const harm of [(it) => it.resetAndDestroy(), (it) => it.write('not zstd')]) {
    const { active, standby, socket } = await aTunnel(t);
    harm(socket);
    const ended = (it) => Promise.race(['end', 'close'].map((event) => once(it.resume(), event)));
    await Promise.all([active, standby].map(ended));
  }
});
