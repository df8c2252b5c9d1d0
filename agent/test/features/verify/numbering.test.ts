import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Numbering } from '../../../src/features/verify/numbering.ts';

const differing = (name, problem = 'rows') => ({
  comparison: { differences: [{ name, problem }], skipped: [] },
});
const EQUAL = { comparison: { differences: [], skipped: [] } };

/** What is reported after these comparisons, if the primary has numbered a.t and a.u. */
function after(...runs) {
  const numbering = new Numbering(4);
  numbering.add(['a.t', 'a.u'], []);
  for (const [index, [only, ...members]] of runs.entries())
    numbering.noteRun({ only, members, finishedAtMs: index });
  return numbering.found;
}

test('tables whose rows differ add up, with the time of the last', () => {
  const found = after([['a.t'], EQUAL, differing('a.t')], [['a.u'], differing('a.u')]);
  assert.deepEqual(found, { epoch: 4, foundAtMs: 1, tables: ['a.t', 'a.u'] });
});

test('other tables and other kinds of difference do not count', () => {
  assert.equal(after([undefined, differing('a.other')]), undefined);
  assert.equal(after([['a.t'], differing('a.t', 'definition')]), undefined);
});

test('only the first complete result for a table counts', () => {
  const again = [undefined, differing('a.t')];
  assert.equal(after([['a.t'], EQUAL], again), undefined);
  assert.equal(after(again, again).foundAtMs, 0);
  assert.equal(after([['a.t'], EQUAL, { error: 'It is behind' }], again).foundAtMs, 1);
});

test('a new column is not repaired in a cluster whose rows were already known to differ', () => {
  const differences = [{ name: 'shop.tag', problem: 'rows' }];
  const run = { finishedAtMs: 1, members: [{ comparison: { differences, skipped: [] } }] };
  const foundAfter = (members) => {
    const numbering = new Numbering(1);
    numbering.add(['shop.tag'], members);
    numbering.noteRun(run);
    return numbering;
  };
  assert.equal(foundAfter(['demo-1']).found, undefined);
  const numbering = foundAfter([]);
  assert.deepEqual(numbering.found.tables, ['shop.tag']);
  // The first table explains the members that differ when a script adds a key to a second table.
  numbering.add(['shop.item'], ['demo-1']);
  differences.push({ name: 'shop.item', problem: 'rows' });
  numbering.noteRun(run);
  assert.deepEqual(numbering.found.tables, ['shop.tag', 'shop.item']);
});
