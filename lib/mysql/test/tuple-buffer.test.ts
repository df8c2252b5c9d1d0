import assert from 'node:assert/strict';
import { it } from 'node:test';
import * as fc from 'fast-check';
import { rowCodec, TupleBuffer, weightOf } from '../src/sql/index.ts';

it('collects the same tuples as bytes that a codec writes as text', async () => {
  const bytes = fc.uint8Array({ maxLength: 3000, size: 'max' });
  const columns = [
    ['int', '', fc.integer().map(String)],
    ['datetime', '', fc.constant('2026-01-01 00:00:00')],
    ['timestamp', '', fc.constant('2026-01-01 00:00:00')],
    ['double', '', fc.constant('1.5')],
    ['text', 'utf8mb4', bytes],
    ['text', 'latin1', bytes],
    ['blob', '', bytes],
    ['enum', 'utf8mb4', fc.constantFrom('1', "0a'")],
    ['json', '', fc.constant('["2026-01-01 00:00:00.000000"]')],
  ] as const;
  const types = columns.map(([type, charset], at) => ({ name: `c${at}`, type, charset }));
  const row = fc
    .tuple(...columns.map(([, , value]) => fc.option(value)), fc.constant('["TIMESTAMP"]'))
    .map((values) => values.map((it) => (it === null ? null : Buffer.from(it))));
  const buffer = new TupleBuffer();
  await fc.assert(
    fc.property(fc.array(row), fc.boolean(), (rows, hasOffsets) => {
      const codec = rowCodec(types, { hasJsonTypes: true, hasOffsets });
      const weight = rows.reduce((sum, it) => sum + codec.addTuple(it, buffer), 0);
      const expected = rows.map(codec.tuple).join(',');
      assert.equal(buffer.take(), expected);
      assert.equal(weight, weightOf(expected));
    }),
  );
});
