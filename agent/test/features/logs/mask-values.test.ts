import assert from 'node:assert/strict';
import { test } from 'node:test';
import { maskValues } from '../../../src/features/logs/mask-values.ts';

const mask = (sql, isPlainMode = true) => maskValues(sql, { isPlainMode, keepsNumbers: false });

test('values are replaced, and names and comments stay', () => {
  const sql = String.raw`SELECT t1.a2, 'it''s', 'O\'B', "x", 1.5e3, 0xff, X'00' /* 7 it's */ FROM \`t'1\` -- 8'`;
  assert.equal(
    mask(sql.replaceAll('\\`', '`')),
    "SELECT t1.a2, ?, ?, ?, ?.?, ?, X? /* 7 it's */ FROM `t'1` -- 8'",
  );
  assert.equal(mask("DO 1 /*!80000 , 'a' */ --\n, 1--2"), 'DO ? /*!80000 , ? */ --\n, ?--?');
  assert.equal(maskValues("DO 1, 'a'", { isPlainMode: true, keepsNumbers: true }), 'DO 1, ?');
});

test('in an unknown sql_mode, the only valid reading is used', () => {
  assert.equal(mask(String.raw`DO 'O\'Brien', 'D\'Arcy'`, false), 'DO ?, ?');
  assert.equal(mask(String.raw`DO 'C:\', 5`, false), 'DO ?, ?');
  assert.equal(mask('SELECT "a" FROM "t" WHERE b = 1', false), 'SELECT "a" FROM "t" WHERE b = ?');
});

test('quoting that the server may read differently hides nothing', () => {
  for (const [sql, isPlainMode] of [
    [String.raw`SELECT '\', hidden FROM t -- '`, false],
    [String.raw`SELECT 1 AS "\", '"', hidden, ' ' FROM t -- '`, false],
    ["SELECT '\xe4\xb8\xad\\', hidden FROM t -- '", true],
    ["SELECT 1 AS `\xe4\xb8\xad` ' `, hidden FROM t -- '", true],
    ["SELECT 1 AS \xe4\xb8\xad`, '`', hidden, ' ' FROM t -- '", true],
    ["SELECT /*!99999 ' */ hidden FROM t -- '", true],
    ["SELECT /*!99999 # */ '\n', hidden, ' ' FROM t -- '", true],
    ["SELECT 1 /*!99999 */* '*/ ', hidden, ' ' FROM t -- '", true],
    ["SELECT 1 --\xa0'\n, hidden FROM t -- '", true],
  ])
    assert.match(mask(sql, isPlainMode), /hidden/, sql);
});

test('a statement with millions of escapes is masked', () => {
  assert.equal(mask(`DO '${'\\n'.repeat(4_000_000)}', tail`), 'DO ?, tail');
});
