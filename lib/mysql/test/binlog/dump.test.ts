import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import { collectGtids } from '@radondb/api/gtid';
import * as fc from 'fast-check';
import { dumpedEvents } from '../../src/binlog/dump.ts';
import { EVENT_TYPE, MAGIC_BYTES } from '../../src/binlog/event-types.ts';
import { decodePreviousGtids, encodeGtidSet } from '../../src/binlog/gtid-events.ts';
import { readChangedRows } from '../../src/binlog/row-images.ts';
import { LogBuilder } from './log-builder.ts';

const SEEDED = { seed: 38, numRuns: 300 };
const INT = { bytes: 4, lengthBytes: 0, isJson: false };
const TEXT = { bytes: 0, lengthBytes: 2, isJson: false };
/** The table's ID, flags, no extra data, and two columns. */
const HEAD = Buffer.from('010000000000' + '0000' + '0200' + '02', 'hex');

test('a GTID set is sent as the server stores it, with and without tags', async () => {
  const gtid = fc.record({
    uuid: fc.constantFrom(...[1, 2].map((n) => `00000000-0000-4000-8000-00000000000${n}`)),
    number: fc.oneof(fc.integer({ min: 1, max: 9 }), fc.constant(2 ** 40)),
    tag: fc.constantFrom('', '', 'a', '_9'),
  });
  const property = fc.property(fc.array(gtid), (gtids) => {
    const set = collectGtids(gtids);
    assert.equal(String(decodePreviousGtids(encodeGtidSet(set))), String(set));
  });
  await fc.assert(property, SEEDED);
});

test('an image tells a column that is left out from NULL', () => {
  const body = Buffer.concat([HEAD, Buffer.from('0102' + '0007000000' + '01', 'hex')]);
  const [{ before, after }] = readChangedRows({ type: EVENT_TYPE.UPDATE_ROWS, body }, [INT, TEXT]);
  assert.deepEqual(
    [before[0].readInt32LE(), before[1], after[0], after[1]],
    [7, undefined, undefined, null],
  );
});

test('any bytes give rows or a RangeError', async () => {
  const { WRITE_ROWS, UPDATE_ROWS, DELETE_ROWS, PARTIAL_UPDATE_ROWS } = EVENT_TYPE;
  const type = fc.constantFrom(WRITE_ROWS, UPDATE_ROWS, DELETE_ROWS, PARTIAL_UPDATE_ROWS);
  const property = fc.property(type, fc.uint8Array({ max: 3 }), (type, rest) => {
    try {
      return readChangedRows({ type, body: Buffer.concat([HEAD, rest]) }, [INT, TEXT]).length > 0;
    } catch (error) {
      return error instanceof RangeError;
    }
  });
  await fc.assert(property, SEEDED);
});

test('a compressed transaction that cannot be unpacked is a RangeError', async () => {
  const endOfFields = '\0';
  const payload = Buffer.from(`${endOfFields}this is not zstd`);
  const format = new LogBuilder().format({ closed: true }).bytes.subarray(MAGIC_BYTES);
  const event = new LogBuilder().event(EVENT_TYPE.TRANSACTION_PAYLOAD, payload).bytes;
  const replies = Readable.from([format, event.subarray(MAGIC_BYTES)]);
  await assert.rejects(Array.fromAsync(dumpedEvents(replies)), {
    name: 'RangeError',
    message: 'a compressed transaction cannot be unpacked',
  });
});
