import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ACCEPTED_SQL, readStatement } from '@radondb/mysql/sql';
import * as fc from 'fast-check';
import {
  bindsSession,
  hasConstantRows,
  isPlainSet,
  isPlainTable,
  parentsOf,
} from '../../src/import/movable.ts';

const read = (sql) => readStatement(sql, ACCEPTED_SQL);
function sorts(decide, yes, no) {
  for (const sql of yes) assert.equal(decide(read(sql)), true, sql);
  for (const sql of no) assert.equal(decide(read(sql)), false, sql);
}

test('rows are constant unless one value asks the session or another table', async () => {
  const piece = fc.constantFrom(
    '(',
    ')',
    '),(',
    '@',
    '"',
    '`',
    '#',
    '-- ',
    "\\'",
    '\\\\',
    "''",
    '\\0'.repeat(250),
  );
  const string = fc.array(piece).map((it) => `'${it.join('')}'`);
  const constant = fc.oneof(string, fc.constantFrom('-1.5e-3', 'NULL', '0xFF', "_binary 'a'"));
  const rows = fc.array(fc.array(constant, { minLength: 1 }), {
    minLength: 1,
    maxLength: 60,
    size: 'max',
  });
  const other = fc.constantFrom(
    '@a',
    '@@x',
    'f()',
    'f (1)',
    '(SELECT 1)',
    "/* ' */ f() /* ' */",
    "1 -- '\n + f() -- '\n",
  );
  const insert = (all) => read(`INSERT INTO \`t\` (\`a\`, b) VALUES\n(${all.join('),\n(')})`);
  await fc.assert(
    fc.property(rows, other, fc.nat(), (all, value, at) => {
      assert.ok(hasConstantRows(insert(all)));
      const changed = all.with(at % all.length, [...all[at % all.length], value]);
      assert.ok(!hasConstantRows(insert(changed)));
    }),
    { seed: 7, numRuns: 60 },
  );
  sorts(
    hasConstantRows,
    ['REPLACE d.t VALUES (1) '],
    [
      'INSERT INTO t SELECT 1',
      'INSERT INTO t SET a = 1',
      'INSERT INTO t VALUES (1) ON DUPLICATE KEY UPDATE a = VALUES (a)',
      "INSERT INTO t VALUES ('a)",
    ],
  );
});

test('a session is bound by what another session cannot take over', () => {
  sorts(
    bindsSession,
    [
      'SET insert_id = 5',
      'SET @a = 1, timestamp = 1',
      'SET TRANSACTION READ ONLY',
      'CALL p()',
      'CREATE TEMPORARY TABLE t (a INT)',
    ],
    [
      'SET NAMES latin1 COLLATE latin1_bin',
      'SET @OLD = @@SQL_MODE, @@SESSION.SQL_MODE = 0',
      'DROP TABLE t',
    ],
  );
  sorts(isPlainSet, ['SET @a = @@time_zone'], ['SET @a = (SELECT 1)', 'SET @a = @@identity']);
});

test('a plain table is new and empty, and computes nothing', () => {
  const child = 'CREATE TABLE t (a INT REFERENCES `P` (a), FOREIGN KEY (a) REFERENCES d.q (a))';
  sorts(
    isPlainTable,
    [child],
    [
      'CREATE TABLE IF NOT EXISTS t (a INT)',
      'CREATE TABLE t (a INT) SELECT 1 AS a',
      'CREATE TABLE t LIKE u',
      'CREATE TABLE t (a INT, b INT AS (a))',
    ],
  );
  assert.deepEqual(parentsOf(read(child)), ['p', 'q']);
});
