import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  classifyApplierFailure,
  filterStatement,
} from '../../../src/features/migration/source/channel-filter.ts';

const SELECTION = { exclude: ['logs'], renameRadondbTo: 'data' };
const WORKER =
  "Worker 1 failed executing transaction 'u:7' at source log binlog.000001, end_log_pos 9; ";
const classify = (errno, current, sql) => {
  const message = `${WORKER}Error 'Cause 'x'' on query. Default database: '${current}'. Query: '${sql}'`;
  return classifyApplierFailure({ errno, message }, SELECTION);
};

test('without a selection, the filter ignores only the system schemas', () => {
  assert.equal(
    filterStatement(),
    "CHANGE REPLICATION FILTER REPLICATE_WILD_IGNORE_TABLE=('mysql.%', 'sys.%', 'radondb.%') FOR CHANNEL ''",
  );
});

test('a failed statement is filtered only if it concerns nothing that is migrated', () => {
  for (const [errno, current, sql, verdict] of [
    [1049, 'logs', 'CREATE DEFINER=`a`@`%` PROCEDURE `p`() SELECT 1', 'filtered'],
    [1305, 'shop', 'DROP FUNCTION logs.f', 'filtered'],
    [1044, '', "GRANT ALL ON radondb.* TO 'u'@'%'", 'filtered'],
    [1044, 'data', 'create database if not exists radondb', 'filtered'],
    [1305, 'logs', 'DROP FUNCTION shop.f', null],
    [1305, '', 'DROP FUNCTION f', null],
    [1049, 'logs', 'DROP TABLE a, shop.b', null],
    [1049, 'logs', 'RENAME TABLE a TO shop.b', null],
    [1049, 'logs', 'ALTER TABLE a RENAME TO shop.b', null],
    [1049, 'logs', 'ALTER TABLE a EXCHANGE PARTITION p WITH TABLE shop.b', null],
    [1049, 'logs', 'CREATE TABLE a SELECT shop.next_number()', null],
    [1205, 'logs', 'DROP PROCEDURE p', null],
    [1142, 'logs', 'ALTER TABLE radondb.t ADD c INT', 'not-renamed'],
    [1044, 'data', 'DROP DATABASE radondb', 'not-renamed'],
  ])
    assert.equal(classify(errno, current, sql), verdict, sql);
});

test('the text of a row is not taken for a statement', () => {
  const row = "Error 'a' on query. Default database: 'logs'. Query: 'DROP PROCEDURE p'";
  const message = `${WORKER}Could not execute Write_rows event on table shop.t; ${row}`;
  assert.equal(classifyApplierFailure({ errno: 1142, message }, SELECTION), null);
});
