import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withoutData } from '../../src/ha/mysqld/sql/observe.ts';

test('statements and row values are redacted from replication errors', () => {
  const user = `1396: Worker 1 failed executing transaction 'a:1'; Error 'Operation CREATE USER failed for 'x'@'%'' on query. Default database: ''. Query: 'CREATE USER 'x'@'%' IDENTIFIED WITH 'caching_sha2_password' AS '$A$005$hash''`;
  assert.match(withoutData(user), /1396: .*CREATE USER failed.* Query: …$/);
  assert.ok(!withoutData(user).includes('hash'));
  const row = `1062: Could not execute Write_rows event on table shop.people; Duplicate entry 'jane@example.org' for key 'people.email', Error_code: 1062`;
  assert.equal(
    withoutData(row),
    "1062: Could not execute Write_rows event on table shop.people; Duplicate entry … for key 'people.email', Error_code: 1062",
  );
  assert.equal(
    withoutData('1236: the source purged required binary logs'),
    '1236: the source purged required binary logs',
  );
});
