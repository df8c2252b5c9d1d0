import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hashesNumber } from '@radondb/mysql/sql';

const COLUMNS = [
  ['t', 'i', 'int'],
  ['t', 'c', 'char'],
  ['other', 'c', 'int'],
];
const judge = (argument: string) => hashesNumber(`SELECT MD5(${argument}) FROM t`, COLUMNS);

test('a number is recognized by its literal, operator, function, column or declaration', () => {
  for (const it of ['1', '1.5', '-1', '(c + 1)', 'RAND()', 'i', '`db`.`t`.`i`', 'NEW.I'])
    assert.equal(judge(it), true, it);
  assert.ok(hashesNumber('BEGIN DECLARE n BIGINT; RETURN sha1 (n); END', []));
});

test('a string, a date and an unknown type are not taken for a number', () => {
  const calls = ['CONCAT(i + 1)', 'CAST(i AS CHAR)', 'NOW()', 'c - INTERVAL 1 DAY'];
  for (const it of ['', "'1'", 'c', '@i', 'x', "c->>'$.a'", 'c COLLATE utf8mb4_bin', ...calls])
    assert.equal(judge(it), false, it);
  assert.equal(hashesNumber('SELECT db.md5(1)', []), false);
});

test('the functions that measure a string or a date return numbers', () => {
  for (const it of ['LENGTH(c)', 'char_length(c)', 'YEAR(NOW())', 'TO_DAYS(c)'])
    assert.equal(judge(it), true, it);
});

test('the columns are read once, however many views call a function', () => {
  let reads = 0;
  const counted = new Proxy(COLUMNS, {
    get: (target, key) => {
      reads += 1;
      return target[key];
    },
  });
  assert.ok(hashesNumber('SELECT MD5(i) FROM t', counted));
  reads = 0;
  assert.equal(hashesNumber('SELECT MD5(c) FROM t', counted), false);
  assert.equal(reads, 0);
});
