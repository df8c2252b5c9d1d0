import assert from 'node:assert/strict';
import { test } from 'node:test';
import { zstdCompressSync } from 'node:zlib';
import * as fc from 'fast-check';
import {
  binlogStatement,
  changedColumns,
  decodeTableMap,
  EVENT_TYPE,
  eventBytes,
  inverseOf,
  joinRow,
  layoutOf,
  pickEvents,
  RowsSplitter,
  readChangedRows,
  readPackedRows,
  splitRow,
  withIntColumn,
  withIntValue,
} from '../../src/binlog/index.ts';

type Row = readonly (Buffer | null)[];

const ORIGIN = { serverId: 1, timestamp: 1 };
const bytes = fc.uint8Array({ maxLength: 2, max: 1 }).map((it) => Buffer.from(it));
const updates = fc.oneof(fc.integer({ min: 1, max: 17 }), fc.constant(256)).chain((width) => {
  const row = fc.array(fc.option(bytes), { minLength: width, maxLength: width });
  return fc.tuple(row, row);
});

/** TINYBLOBs. The unused bits of the bitmap are set, as some servers do. */
function pack(row: Row): Buffer {
  const nulls = Buffer.alloc(Math.ceil(row.length / 8), 0xff);
  for (const [at, value] of row.entries())
    if (value !== null) nulls[at >> 3] = nulls.readUInt8(at >> 3) & ~(1 << (at & 7));
  return Buffer.concat([nulls, ...row.flatMap((it) => (it ? [Buffer.from([it.length]), it] : []))]);
}

test('an inverted and widened update decodes to the swapped rows', async () => {
  const property = fc.property(updates, ([before, after]) => {
    const width = before.length;
    const layout = withIntColumn({
      flags: 0,
      types: Buffer.alloc(width, 252),
      metadata: Buffer.alloc(width, 1),
      nullable: Buffer.alloc(Math.ceil(width / 8)),
      optionalMetadata: Buffer.from([1, 1, 0]),
    });
    const [a, b] = [withIntValue(pack(before), width, 1), withIntValue(pack(after), width, 1)];
    const rows = inverseOf({ type: EVENT_TYPE.UPDATE_ROWS, images: [a, b] });
    const statement = binlogStatement(ORIGIN, [
      { ...rows, table: { schema: 'é', name: "'", layout } },
    ]);
    const events = Buffer.from(statement.slice(8, -1), 'base64');
    const size = events.readUInt32LE(9);
    const [map, event] = [
      events.subarray(19, size - 4),
      { type: rows.type, body: events.subarray(size + 19, -4) },
    ];
    const columns = decodeTableMap(map).columns() ?? [];
    const one = Buffer.from([1, 0, 0, 0]);
    assert.deepEqual(joinRow(splitRow(a, columns)), a);
    assert.deepEqual(layoutOf(map), layout);
    assert.deepEqual(readChangedRows(event, columns), [
      { before: [...after, one], after: [...before, one] },
    ]);
    assert.deepEqual(readPackedRows(event, columns), rows);
    assert.deepEqual(
      changedColumns(a, b, columns),
      [...before.keys()].filter((at) => String(before[at]) !== String(after[at])),
    );
    assert.throws(
      () => readPackedRows({ ...event, body: event.body.subarray(0, -1) }, columns),
      RangeError,
    );
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

test('the pieces of a large event have its head and its rows, with any row image', async () => {
  const { WRITE_ROWS, UPDATE_ROWS, DELETE_ROWS, TABLE_MAP } = EVENT_TYPE;
  const width = 9;
  const head = Buffer.from([7, 0, 0, 0, 0, 0, 1, 0]);
  const names = [1, 97, 0, 1, 98, 0];
  const map = Buffer.from([
    ...[...head, ...names],
    ...[width, ...Buffer.alloc(width, 252), width, ...Buffer.alloc(width, 1), 0, 0],
  ]);
  const columns = decodeTableMap(map).columns() ?? [];
  const value = fc.option(fc.nat(255).map((length) => Buffer.alloc(length, length)));
  const row = fc.array(value, { minLength: width, maxLength: width });
  const present = fc.integer({ min: 1, max: 2 ** width - 1 });
  const property = fc.property(
    fc.constantFrom(WRITE_ROWS, UPDATE_ROWS, DELETE_ROWS),
    fc.tuple(present, present),
    fc.array(row, { minLength: 1, maxLength: 100, size: 'max' }),
    (type, both, rows) => {
      const masks = both.slice(type === UPDATE_ROWS ? 0 : 1);
      const body = Buffer.concat([
        head,
        Buffer.from([2, 0, width, ...masks.flatMap((it) => [it & 0xff, it >> 8])]),
        ...rows.flatMap((it) => masks.map((mask) => pack(it.filter((_, at) => (mask >> at) & 1)))),
      ]);
      const splitter = new RowsSplitter();
      assert.deepEqual([...splitter.split(TABLE_MAP, map)], [map]);
      const pieces = [...splitter.split(type, body)];
      assert.ok(pieces.every((it) => it.length <= 8192 && head.equals(it.subarray(0, 8))));
      assert.deepEqual(
        pieces.flatMap((it) => readChangedRows({ type, body: it }, columns)),
        readChangedRows({ type, body }, columns),
      );
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 40 });
});

test('a picked transaction is read from any chunks, and its checksums are verified', async () => {
  const event = (type: number, body: Buffer): Buffer =>
    eventBytes({ ...ORIGIN, type, size: body.length + 23, next: 0, flags: 0 }, body);
  const query = (text: string): Buffer =>
    event(EVENT_TYPE.QUERY, Buffer.concat([Buffer.alloc(14), Buffer.from(text)]));
  const transaction = (number: number, content: Buffer): Buffer => {
    const body = Buffer.alloc(50);
    body.writeUInt8(number, 17);
    body.writeUInt8(73 + content.length, 49);
    return Buffer.concat([event(EVENT_TYPE.GTID, body), content]);
  };
  const property = fc.property(
    fc.integer({ min: 1, max: 300 }),
    fc.boolean(),
    async (step, isCompressed) => {
      const rows = event(EVENT_TYPE.WRITE_ROWS, Buffer.from('rows'));
      const payload = event(
        EVENT_TYPE.TRANSACTION_PAYLOAD,
        Buffer.concat([Buffer.alloc(1), zstdCompressSync(rows)]),
      );
      const picked = transaction(2, isCompressed ? payload : rows);
      const read = async (length?: number): Promise<string[]> => {
        const file = Buffer.concat([
          Buffer.alloc(4),
          transaction(1, query('BEGIN')),
          picked,
          transaction(3, query('DROP')),
          picked.subarray(0, 30),
        ]);
        const seen: string[] = [];
        async function* chunks(): AsyncGenerator<Buffer> {
          for (let at = 0; at < file.length; at += step) yield file.subarray(at, at + step);
        }
        await pickEvents(
          chunks(),
          {
            maxEventBytes: 99,
            picks: ({ number }) => number === 2,
            onEvent: async (_type, body) => void seen.push(String(body?.subarray(0, 4))),
            onStatement: ({ number }, _schema, text) => void seen.push(`${number} ${text}`),
          },
          length,
        );
        return seen;
      };
      assert.deepEqual(await read(), ['rows', '3 DROP']);
      const end = 4 + transaction(1, query('BEGIN')).length + picked.length;
      assert.deepEqual([await read(end - 1), await read(end)], [[], ['rows']]);
      picked.fill(0, picked.length - 4);
      await assert.rejects(read, /wrong checksum/);
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 30 });
});
