import assert from 'node:assert/strict';
import { test } from 'node:test';
import { zstdCompressSync } from 'node:zlib';
import * as fc from 'fast-check';
import { readChanges } from '../../src/binlog/changes.ts';
import { EVENT_TYPE } from '../../src/binlog/event-types.ts';
import { LogBuilder } from './log-builder.ts';

const [INT, BLOB] = [3, 252];
const TABLE_ID_AND_FLAGS = [7, 0, 0, 0, 0, 0, 0, 0];
const COLUMN_COUNT = 2;
const BOTH_COLUMNS = 0b11;
const HEADER = { bytes: 19, typeAt: 4, sizeAt: 9 };
/** The field "compression type" with one byte for zstd, and the end of the fields. */
const ZSTD_FIELDS = [2, 1, 0, 0];

/** shop.t has two nullable columns: an INT, and one of this type with a length of four bytes. */
function mapOf(type) {
  const names = Buffer.from('\x04shop\0\x01t\0');
  const [metadataBytes, lengthBytes] = [1, 4];
  const columns = [COLUMN_COUNT, INT, type, metadataBytes, lengthBytes, BOTH_COLUMNS];
  return Buffer.from([...TABLE_ID_AND_FLAGS, ...names, ...columns]);
}

/** One row for each length of the second column, which can be NULL. */
function rowsOf(lengths) {
  const rows = lengths.map((length) => {
    const [nullBits, integer] = [length === null ? 0b10 : 0, [1, 1, 1, 1]];
    const start = Buffer.from([nullBits, ...integer]);
    if (length === null) return start;
    const value = Buffer.alloc(4 + length, 0xff);
    value.writeUInt32LE(length);
    return Buffer.concat([start, value]);
  });
  const noExtraData = [2, 0];
  const head = [...TABLE_ID_AND_FLAGS, ...noExtraData, COLUMN_COUNT, BOTH_COLUMNS];
  return Buffer.concat([Buffer.from(head), ...rows]);
}

function logOf(lengths, { isCompressed = false, type = BLOB } = {}) {
  const log = new LogBuilder().format().gtid(1);
  const events = [
    [EVENT_TYPE.TABLE_MAP, mapOf(type)],
    [EVENT_TYPE.DELETE_ROWS, rowsOf(lengths)],
  ];
  if (!isCompressed)
    return log
      .event(...events[0])
      .event(...events[1])
      .xid().bytes;
  const inner = events.flatMap(([code, body]) => {
    const header = Buffer.alloc(HEADER.bytes);
    header[HEADER.typeAt] = code;
    header.writeUInt32LE(HEADER.bytes + body.length, HEADER.sizeAt);
    return [header, body];
  });
  const packed = zstdCompressSync(Buffer.concat(inner));
  const payload = Buffer.concat([Buffer.from(ZSTD_FIELDS), packed]);
  return log.event(EVENT_TYPE.TRANSACTION_PAYLOAD, payload).bytes;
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
  const property = fc.property(lengths, fc.boolean(), sizes, async (rows, isCompressed, size) =>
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
  const property = fc.property(...damage, async (isCompressed, at, byte) => {
    const bytes = logOf([3, null, 5], { isCompressed });
    await assert.rejects(changesOf(bytes.subarray(0, -1)), RangeError);
    bytes[at % bytes.length] = byte;
    await changesOf(bytes).catch((error) => assert.ok(error instanceof RangeError, error));
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});
