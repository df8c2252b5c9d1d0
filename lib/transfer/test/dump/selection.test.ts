import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inDependencyOrder } from '@radondb/mysql/sql';
import { select } from '../../src/dump/selection.ts';

const SCHEMAS = ['a', 'a.b', 'shop', 'sys', 'information_schema'];

test('without arguments, every schema but the system schemas is selected', () => {
  assert.deepEqual([...select([], SCHEMAS).keys()], ['a', 'a.b', 'shop']);
});

test('arguments name schemas and tables, with backticks around names that contain a dot', () => {
  assert.deepEqual(
    select(['shop.x', 'shop.`y.``z`', '`a.b`.t', 'a', 'a.t'], SCHEMAS),
    new Map([
      ['shop', new Set(['x', 'y.`z'])],
      ['a.b', new Set(['t'])],
      ['a', null],
    ]),
  );
  assert.throws(() => select(['shp'], SCHEMAS), /`shp` does not exist.*shop/);
  assert.throws(() => select(['sys'], SCHEMAS), /system schema/);
  assert.throws(() => select(['shop.x.y'], SCHEMAS), /backticks/);
});

test('a view follows the views that it uses', () => {
  const uses = { a: ['c', 'b'], b: ['c'], c: [] };
  assert.deepEqual(
    inDependencyOrder(['a', 'b', 'c'], (it) => uses[it]),
    ['c', 'b', 'a'],
  );
});
