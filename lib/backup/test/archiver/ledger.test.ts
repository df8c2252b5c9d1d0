import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseGtidSet } from '@radondb/api';
import { foreignGtids } from '../../src/archiver/ledger.ts';

const [A, B, C] = ['a', 'b', 'c'].map((it) => `${it.repeat(8)}-0000-0000-0000-000000000000`);

/** What B, the primary of epoch 2, finds foreign in a segment of A. */
function foreign(archived, settled) {
  const spans = [
    { writer: { epoch: 1, uuid: A, base: '' }, segments: [], gtids: parseGtidSet(archived) },
  ];
  const own = { epoch: 2, uuid: B, base: `${A}:1-9` };
  return String(foreignGtids({ spans, marker: null }, own, parseGtidSet(settled)));
}

test('an archived no-op is not foreign once the next primary has committed it again', () => {
  assert.equal(foreign(`${A}:1-9,${C}:1`, `${A}:1-9,${B}:1`), `${C}:1`);
  assert.equal(foreign(`${A}:1-9,${C}:1`, `${A}:1-9,${B}:1,${C}:1`), '');
});

test("the primary's own GTIDs in a segment of another epoch are foreign", () => {
  assert.equal(foreign(`${A}:1-9,${B}:1`, `${A}:1-9,${B}:1`), `${B}:1`);
});
