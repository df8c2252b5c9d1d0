import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { findLongTransactions } from '../../src/binlog/long-transactions.ts';
import { LogBuilder, UUID } from './log-builder.ts';

const BEGAN_S = 1_700_000_000;

/** A GTID event and the Query event after it. `rowBytes` more follow, which are never read. */
function aTransaction(number, { sql = 'BEGIN', execS = 0, tookS = 0, rowBytes = 0 }) {
  const query = new LogBuilder().query(sql.padEnd(40)).bytes.subarray(4);
  query.writeUInt32LE(execS, 19 + 4);
  const body = Buffer.alloc(62);
  new LogBuilder().gtid(number).bytes.copy(body, 0, 4 + 19, 4 + 19 + 42);
  body.writeBigUInt64LE(BigInt((BEGAN_S + tookS + 0.5) * 1e6), 42);
  body.writeUInt8(254, 49);
  body.writeBigUInt64LE(BigInt(19 + body.length + 4 + query.length + rowBytes), 50);
  return Buffer.concat([new LogBuilder().event(33, body).bytes.subarray(4), query]);
}

test('a statement is expected to take as long as it did on the primary', () => {
  const bytes = Buffer.concat([
    aTransaction(1, { sql: 'CREATE TABLE t (i INT)' }),
    aTransaction(2, { sql: 'ALTER TABLE t FORCE', execS: 24 }),
  ]);
  assert.deepEqual(findLongTransactions(bytes), {
    found: [{ gtid: { uuid: UUID, number: 2 }, costMs: 24_000 }],
    next: bytes.length,
  });
});

test('a large transaction is skipped by its length, and its size bounds its cost', () => {
  const costOf = (rowBytes, tookS) => {
    const bytes = aTransaction(1, { rowBytes, tookS });
    const { found, next } = findLongTransactions(bytes);
    assert.equal(next, bytes.length + rowBytes);
    return found.map(({ costMs }) => Math.round(costMs / 100) * 100);
  };
  assert.deepEqual(costOf(500e6, 20), [20_000]);
  assert.deepEqual(costOf(500e6, 0), [2_500]);
  assert.deepEqual(costOf(2e6, 3_600), [2_000], 'its client was idle');
  assert.deepEqual(costOf(1_000, 3_600), []);
});

test('damaged bytes end the search without an error', async () => {
  const sound = Buffer.concat([1, 2].map((n) => aTransaction(n, { execS: 9, tookS: 9 })));
  const change = fc.tuple(fc.nat(sound.length - 1), fc.nat(255));
  const property = fc.property(fc.array(change), fc.nat(sound.length), (changes, end) => {
    const bytes = Buffer.from(sound);
    for (const [at, value] of changes) bytes[at] = value;
    const { found, next } = findLongTransactions(bytes.subarray(0, end));
    assert.ok(next === null || next >= 0);
    assert.ok(found.every(({ costMs }) => Number.isFinite(costMs)));
  });
  await fc.assert(property, { seed: 37, numRuns: 2_000 });
});
