import assert from 'node:assert/strict';
import { test } from 'node:test';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { LogBuilder, UUID } from '../../../mysql/test/binlog/log-builder.ts';
import { statementsIn } from '../../src/restore/find-in-segment.ts';

test('a match keeps only the beginning of its statement in memory', async (t) => {
  setFlagsFromString('--expose-gc');
  t.after(() => setFlagsFromString('--no-expose-gc'));
  const collect = runInNewContext('gc');
  const [count, length] = [300, 60_000];
  async function* binlog() {
    yield new LogBuilder().format().gtid(1).bytes;
    for (let n = 0; n < count; n += 1)
      yield new LogBuilder()
        .query(`INSERT INTO t VALUES ('${'x'.repeat(length)}')`)
        .bytes.subarray(4);
  }
  const transactions = [{ gtid: { uuid: UUID, number: 1 }, commitUs: 0, end: Infinity }];
  collect();
  const before = getHeapStatistics().used_heap_size;
  const found = await statementsIn({ binlog: binlog(), transactions }, 'insert');
  collect();
  const kept = getHeapStatistics().used_heap_size - before;
  assert.equal(found.length, count);
  assert.ok(kept < (count * length) / 4, `${kept} bytes are kept`);
});
