import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findStatements } from '../../src/restore/find.ts';
import { readTimeline } from '../../src/restore/source.ts';
import { aMember, aTransaction, commitMsOf, TIMELINE } from '../archiver/an-archive.ts';
import { MemoryStore } from '../archiver/memory-store.ts';

test('a search reads no further than its oldest result, and has the results of a full one', async (t) => {
  const [store, member] = [new MemoryStore(), aMember(t)];
  const drops = [2, 11, 12, 28];
  for (let n = 1; n <= 30; n += 1) {
    member.log(
      n,
      aTransaction(n, 0, commitMsOf(n), drops.includes(n) ? 'DROP TABLE t' : undefined),
    );
    if (n % 10 === 0) member.rotate();
  }
  await member.archive(store, '1-30');
  const content = await readTimeline(store, TIMELINE, { kind: 'archive-end' });
  for (const until of [30, 15, 11]) {
    for (const limit of [1, 2, 3, 4, 5]) {
      const query = { match: 'drop', limit, untilUs: commitMsOf(until) * 1_000 };
      store.requests.get = 0;
      const { statements, isLimited } = await findStatements(store, content, query, {});
      const expected = drops.filter((n) => n <= until).slice(-limit);
      assert.deepEqual(
        statements.map(({ gtid }) => Number(gtid.split(':')[1])),
        expected,
      );
      const oldest = expected.length === limit ? expected[0] : 1;
      assert.equal(store.requests.get, Math.min(30, until + 1) - oldest + 1);
      assert.equal(isLimited, expected.length === limit);
    }
  }
});
