import assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';
import { test } from 'node:test';
import { packetOf } from '@radondb/proxy/protocol';
import * as fc from 'fast-check';
import { Interruptions, Transfer } from '../../src/ha/sites/interruptions.ts';

const UUID = 'aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa';
const GTID_BYTES = 79;

/** The filler is the type of a GTID event, so that a reader that loses its place finds one. */
function event(type, bytes) {
  const result = Buffer.alloc(bytes, 33);
  result[4] = type;
  result.writeUInt32LE(bytes, 9);
  return result;
}

function transaction(number, rowBytes) {
  const gtid = event(33, GTID_BYTES).fill(0, 19).fill(0xaa, 20, 36);
  gtid.writeUInt32LE(number, 36);
  gtid[19 + 49] = 0xfd;
  gtid.writeUIntLE(GTID_BYTES + rowBytes, 19 + 50, 3);
  const packets = [gtid, event(30, rowBytes)].map((it) => Buffer.concat([Buffer.alloc(1), it]));
  return Buffer.concat(packets.map((it) => packetOf(it, 0)));
}

test('names the incomplete transaction, however the stream is split', async () => {
  const sizes = fc.array(fc.integer({ min: 100, max: 9_000 }), { minLength: 1 });
  const property = fc.property(sizes, fc.integer({ min: 1, max: 500 }), (rows, step) => {
    const stream = Buffer.concat(rows.map((bytes, index) => transaction(index + 1, bytes)));
    const transfer = new Transfer();
    const cut = stream.subarray(0, -50);
    for (let at = 0; at < cut.length; at += step) transfer.push(cut.subarray(at, at + step));
    const last = { gtid: `${UUID}:${rows.length}`, bytes: GTID_BYTES + rows.at(-1) };
    assert.deepEqual(transfer.incomplete(), last);
    transfer.push(stream.subarray(-50));
    assert.equal(transfer.incomplete(), null);
  });
  await fc.assert(property, { seed: 110 });
});

test('reports a transaction at its second interruption, and survives any bytes', async () => {
  const interruptions = new Interruptions();
  const receive = (bytes) => {
    const connection = new EventEmitter();
    interruptions.watch(connection);
    connection.emit('data', bytes);
    connection.emit('close');
    return interruptions.repeated()?.gtid;
  };
  const half = (number) => transaction(number, 8_000).subarray(0, 4_000);
  assert.deepEqual([half(1), half(2), Buffer.alloc(0)].map(receive), Array(3).fill(undefined));
  assert.equal(receive(half(2)), `${UUID}:2`);
  const arriving = new EventEmitter();
  interruptions.watch(arriving);
  arriving.emit('data', half(2));
  assert.notEqual(interruptions.repeated(), null);
  arriving.emit('data', transaction(2, 8_000).subarray(4_000));
  assert.equal(interruptions.repeated(), null, 'it has arrived, although it is not applied yet');
  const damaged = fc.property(fc.uint8Array({ maxLength: 80 }), (body) => {
    const gtid = Buffer.concat([
      Buffer.alloc(1),
      event(33, 19 + body.length).subarray(0, 19),
      body,
    ]);
    assert.doesNotThrow(() => receive(packetOf(gtid, 0)));
  });
  await fc.assert(damaged, { seed: 110 });
});
