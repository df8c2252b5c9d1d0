import assert from 'node:assert/strict';
import { it } from 'node:test';
import * as fc from 'fast-check';
import { rowCodec, TupleBuffer, weightOf } from '../src/sql/index.ts';

it('escapes exactly the bytes that need it, in any part of a Buffer', async () => {
  const escapes = { '\0': '0', '\n': 'n', '\r': 'r', '\x1a': 'Z', "'": "'", '\\': '\\' };
  const values = fc.array(fc.tuple(fc.uint8Array({ maxLength: 900, size: 'max' }), fc.nat(9)));
  const buffer = new TupleBuffer();
  const property = fc.property(values, (all) => {
    let expected = '';
    for (const [value, start] of all) {
      const bytes = Buffer.concat([Buffer.alloc(start), value, Buffer.alloc(start)]);
      buffer.addValue({ bytes, start, length: value.length }, true);
      const characters = Array.from(value, (it) => String.fromCharCode(it));
      expected += `'${characters.map((it) => (it in escapes ? `\\${escapes[it]}` : it)).join('')}'`;
    }
    const taken = buffer.takeBytes();
    buffer.addText('later');
    buffer.take();
    assert.equal(taken.toString('latin1'), expected);
  });
  await fc.assert(property, { seed: 1 });
});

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
      const expected = rows.map((it) => `(${codec.literals(it)})`).join(',');
      assert.equal(rows.map(codec.tuple).join(','), expected);
      assert.equal(buffer.take(), expected);
      assert.equal(weight, weightOf(expected));
    }),
  );
});
