import assert from 'node:assert/strict';
import { test } from 'node:test';
import { zstdCompressSync } from 'node:zlib';
import fc from 'fast-check';
import { readChanges } from '../../src/binlog/changes.ts';
import { LogBuilder } from './log-builder.ts';

const ID = [7, 0, 0, 0, 0, 0, 0, 0];
/** shop.t with an INT, and a column of this type that has a length of four bytes. */
const mapOf = (type) =>
  Buffer.from([...ID, ...Buffer.from('\x04shop\0\x01t\0'), 2, 3, type, 1, 4, 3]);

function rowsOf(lengths) {
  const rows = lengths.map((length) => {
    if (length === null) return Buffer.from([2, 1, 1, 1, 1]);
    const row = Buffer.alloc(9 + length, 0xff).fill(0, 0, 1);
    row.writeUInt32LE(length, 5);
    return row;
  });
  return Buffer.concat([Buffer.from([...ID, 2, 0, 2, 3]), ...rows]);
}

function logOf(lengths, { isCompressed = false, type = 252 } = {}) {
  const log = new LogBuilder().format().gtid(1);
  const events = [
    [19, mapOf(type)],
    [32, rowsOf(lengths)],
  ];
  if (!isCompressed)
    return log
      .event(...events[0])
      .event(...events[1])
      .xid().bytes;
  const inner = events.flatMap(([code, body]) => {
    const header = Buffer.alloc(19).fill(code, 4, 5);
    header.writeUInt32LE(19 + body.length, 9);
    return [header, body];
  });
  const packed = zstdCompressSync(Buffer.concat(inner));
  return log.event(40, Buffer.concat([Buffer.from([2, 1, 0, 0]), packed])).bytes;
}

async function changesOf(bytes, chunkBytes = 64) {
  async function* chunks() {
    for (let at = 0; at < bytes.length; at += chunkBytes) yield bytes.subarray(at, at + chunkBytes);
  }
  const changes = [];
  const rows = { isWanted: () => true, onChange: (change) => changes.push(change) };
  await readChanges(chunks(), { onQuery: () => {}, rows });
  return changes;
}

test('rows are counted however they are compressed and cut into chunks', async () => {
  const lengths = fc.array(fc.option(fc.nat(20_000)), { minLength: 1 });
  const sizes = fc.integer({ min: 50, max: 5_000 });
  const property = fc.asyncProperty(
    lengths,
    fc.boolean(),
    sizes,
    async (rows, isCompressed, size) =>
      assert.deepEqual(await changesOf(logOf(rows, { isCompressed }), size), [
        { schema: 'shop', table: 't', kind: 'DELETE', rows: rows.length },
      ]),
  );
  await fc.assert(property, { seed: 1, numRuns: 40 });
});

test('a change of a table with an unknown column type has no number of rows', async () => {
  assert.equal((await changesOf(logOf([1], { type: 200 })))[0].rows, null);
});

test('damage never causes another error than a RangeError', async () => {
  const damage = [fc.boolean(), fc.nat(), fc.nat(255)];
  const property = fc.asyncProperty(...damage, async (isCompressed, at, byte) => {
    const bytes = logOf([3, null, 5], { isCompressed });
    await assert.rejects(changesOf(bytes.subarray(0, -1)), RangeError);
    bytes[at % bytes.length] = byte;
    await changesOf(bytes).catch((error) => assert.ok(error instanceof RangeError, error));
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});
