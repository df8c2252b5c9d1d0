import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EMPTY_GTIDS, parseGtidSet } from '@radondb/api/gtid';
import { EVENT_TYPE } from '@radondb/mysql/binlog';
import { ByteConnection } from '@radondb/mysql/client';
import { catchUp } from '../src/load/catch-up.ts';

const UUID = '00000000-0000-4000-8000-000000000001';

function anEvent(type, body = Buffer.alloc(8)) {
  const header = Buffer.alloc(19);
  header.writeUInt8(type, 4);
  header.writeUInt32LE(header.length + body.length, 9);
  return Buffer.concat([header, body]);
}
function gtid(number) {
  const body = Buffer.alloc(42);
  body.write(UUID.replaceAll('-', ''), 1, 'hex');
  body.writeUInt32LE(number, 17);
  return anEvent(EVENT_TYPE.GTID, body);
}
const query = (sql) => anEvent(EVENT_TYPE.QUERY, Buffer.from(`${'\0'.repeat(14)}${sql}`));

test('the keys of a large event are stored in batches', async (t) => {
  const id = Buffer.alloc(8);
  // The table a.b has one INT column.
  const map = Buffer.concat([id, Buffer.from([1, 97, 0, 1, 98, 0, 1, 3, 0, 0])]);
  const rows = Buffer.concat([id, Buffer.from([2, 0, 1, 1]), Buffer.alloc(5 * 200_000)]);
  const events = [
    ...[gtid(1), query('BEGIN'), anEvent(EVENT_TYPE.TABLE_MAP, map)],
    ...[anEvent(EVENT_TYPE.DELETE_ROWS, rows), anEvent(EVENT_TYPE.XID)],
  ];
  t.mock.method(ByteConnection, 'open', async () => ({
    run() {},
    [Symbol.dispose]() {},
    replies: () => events,
  }));
  const read = ({ type, body }, onKey) => {
    if (type === EVENT_TYPE.DELETE_ROWS)
      for (let at = 12; at < body.length; at += 5) onKey(null, '`id`=0');
  };
  const batches = [];
  const onKeys = (keys) => batches.push(keys.length);
  const to = parseGtidSet(`${UUID}:1`);
  await catchUp({ read }, { from: EMPTY_GTIDS, to, onKeys, onProgress() {} });
  assert.equal(
    batches.reduce((sum, it) => sum + it),
    200_000,
  );
  assert.ok(Math.max(...batches) < 25_000, String(batches));
});

test('a stream that ends inside its last transaction is incomplete', async (t) => {
  const first = [gtid(1), query('BEGIN'), anEvent(EVENT_TYPE.XID)];
  // A method that is mocked twice is not restored after the test.
  const open = t.mock.method(ByteConnection, 'open');
  const isComplete = async (events) => {
    const source = { run() {}, [Symbol.dispose]() {}, replies: () => events };
    open.mock.mockImplementation(async () => source);
    const causes = [];
    const changes = { read() {}, giveUp: (cause) => causes.push(cause) };
    const to = parseGtidSet(`${UUID}:1-2`);
    await catchUp(changes, { from: EMPTY_GTIDS, to, onKeys() {}, onProgress() {} });
    return causes.length === 0;
  };
  const rows = anEvent(EVENT_TYPE.WRITE_ROWS);
  for (const last of [
    [query('BEGIN'), rows, anEvent(EVENT_TYPE.XID)],
    [query('BEGIN'), query('SAVEPOINT a'), rows, query('COMMIT')],
    [query('DROP TABLE t')],
  ]) {
    const events = [...first, gtid(2), ...last];
    for (let length = 0; length <= events.length; length += 1)
      assert.equal(await isComplete(events.slice(0, length)), length === events.length, length);
  }
});
