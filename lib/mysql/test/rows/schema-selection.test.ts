import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import {
  ACCEPTED_SQL,
  applyEdits,
  isSelected,
  readStatement,
  renameEdits,
} from '../../src/sql/index.ts';

const renamed = (sql) =>
  applyEdits(sql, renameEdits(readStatement(sql, ACCEPTED_SQL), { renameRadondbTo: 'data' }));

test('names are exact, and system schemas are never selected', () => {
  const all = ['shop', 'Shop', 'sh_p', 'later', 'mysql', 'radondb'];
  const selected = (selection) => all.filter((it) => isSelected(it, selection));
  assert.deepEqual(selected(undefined), ['shop', 'Shop', 'sh_p', 'later']);
  assert.deepEqual(selected({ exclude: ['sh_p', 'Shop'] }), ['shop', 'later']);
  assert.deepEqual(selected({ include: ['sh_p', 'mysql', 'radondb'] }), ['sh_p']);
  assert.deepEqual(selected({ include: ['shop'], renameRadondbTo: 'data' }), ['shop', 'radondb']);
});

test('only qualifiers are renamed, not strings, comments or accounts', async () => {
  const pieces = fc.constantFrom(
    ['radondb.t', '`data`.t'],
    ['`radondb` . `t`.c', '`data` . `t`.c'],
    ['/*!50000 radondb.f() */', '/*!50000 `data`.f() */'],
    ...[
      "'radondb.t'",
      "'it\\'s radondb.t'",
      '/* radondb.t */',
      '-- radondb.t\n',
      '`radondb.t`',
      'radondb_usr.t',
      '`radondb`@`%`',
      '@radondb',
    ].map((it) => [it, it]),
  );
  const text = (list, at) => `CREATE PROCEDURE p() SELECT ${list.map((it) => it[at]).join(', ')}`;
  const holds = fc.property(fc.array(pieces), (list) =>
    assert.equal(renamed(text(list, 0)), text(list, 1)),
  );
  await fc.assert(holds, { seed: 38 });
});

test('an alias with the name of the schema prevents renaming, but a column of a table does not', () => {
  const view = 'CREATE VIEW v AS SELECT radondb.id FROM t AS radondb';
  assert.equal(renamed(view), view);
  assert.equal(
    renamed('CREATE TABLE t (radondb INT REFERENCES radondb.p (id))'),
    'CREATE TABLE t (radondb INT REFERENCES `data`.p (id))',
  );
});
