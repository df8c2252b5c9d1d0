import assert from 'node:assert/strict';
import { it } from 'node:test';
import * as fc from 'fast-check';
import { addJson } from '../src/sql/json-literal.ts';
import { TupleBuffer } from '../src/sql/tuple-buffer.ts';

const scalarsIn = (value): number =>
  typeof value === 'object'
    ? Object.values(value ?? {}).reduce((n, it) => n + scalarsIn(it), 0)
    : 1;

it('gives a type to the right scalar, whatever precedes it in the document', async () => {
  const property = fc.property(fc.jsonValue({ stringUnit: 'binary-ascii' }), (before) => {
    const types = [...Array(scalarsIn(before)).fill('STRING'), 'DECIMAL'];
    const text = new TupleBuffer();
    addJson(text, Buffer.from(JSON.stringify([before, { k: [null, 7] }])), types);
    const sql = text.take();
    assert.ok(sql.endsWith(`7]}]','$[1]."k"[1]',7.)`), sql);
  });
  await fc.assert(property, { seed: 1, numRuns: 500 });
});
