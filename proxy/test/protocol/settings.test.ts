import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  asksForLastStatement,
  isForNextTransaction,
  isLastingSetting,
  isUse,
} from '../../src/protocol/settings.ts';

for (const sql of [
  'SET NAMES utf8mb4',
  "set names 'utf8mb4' collate utf8mb4_0900_ai_ci;",
  'SET autocommit=1',
  "SET SESSION sql_mode='STRICT_TRANS_TABLES,NO_ZERO_DATE', time_zone = '+00:00'",
  'SET @@session.autocommit = OFF',
  'SET character_set_results = NULL',
  'SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED',
  'SET SESSION TRANSACTION READ ONLY',
  'SET transaction_read_only=1, @@session.transaction_isolation=SERIALIZABLE',
  'SET @@time_zone=SYSTEM',
  'SET net_write_timeout=600,sql_auto_is_null=0',
])
  test(`can be said again: ${sql}`, () => assert.ok(isLastingSetting(sql)));

for (const sql of [
  // Of every session, or of the server.
  'SET GLOBAL time_zone = 1',
  'SET PERSIST time_zone = 1',
  'SET autocommit=1, GLOBAL time_zone=1',
  'SET @@global.time_zone = 1',
  // Of the next transaction or statement alone.
  'SET TRANSACTION ISOLATION LEVEL READ COMMITTED',
  'SET @@transaction_read_only=1',
  'SET autocommit=1, @@transaction_isolation=SERIALIZABLE',
  'SET insert_id=5',
  'SET timestamp=5',
  "SET gtid_next='AUTOMATIC'",
  // Another value when it is said again.
  'SET time_zone=@zone',
  "SET sql_mode=CONCAT(@@sql_mode, ',STRICT_ALL_TABLES')",
  'SET autocommit=(SELECT 1)',
  'SET @a=1',
  // Takes the collation from the schema of that moment.
  ...['SET CHARACTER SET utf8mb4', 'SET CHARSET utf8mb4'],
  // More than one statement, or more than is understood.
  'SET autocommit=1; DROP TABLE t',
  'SET autocommit=1 /* 1 */',
  "SET time_zone='\\'+00:00'",
  "SET time_zone='é'",
  'SET PASSWORD = "x"',
  'SET ROLE admin',
  `SET sql_mode='${'x'.repeat(2_000)}'`,
  'SELECT 1',
])
  test(`cannot be said again: ${sql.slice(0, 60)}`, () => assert.ok(!isLastingSetting(sql)));

test('USE with any name, and nothing after it', () => {
  assert.ok(isUse('use shop') && isUse('USE `my shop`;'));
  assert.ok(!isUse('use shop; drop table t') && !isUse('user'));
});

test('what the next transaction is to be, and not those after it', () => {
  for (const sql of [
    ...['set transaction read only', 'SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; BEGIN'],
    ...['SET @@transaction_read_only=1', "SET autocommit=1, @@`transaction_isolation`='x'"],
    ...['/* a */ SET TRANSACTION READ ONLY', 'SET -- a\n transaction # b\n read write'],
  ])
    assert.ok(isForNextTransaction(sql), sql);
  for (const sql of ['SET SESSION TRANSACTION READ ONLY', 'SET transaction_read_only=1'])
    assert.ok(!isForNextTransaction(sql), sql);
  // Comments without end: each way to read them would be tried.
  assert.ok(!isForNextTransaction(`set${'/**/'.repeat(270)}x`));
});

test('questions about the statement before', () => {
  for (const sql of [
    ...['SHOW WARNINGS', 'show count(*) errors', 'SELECT ROW_COUNT()', 'select found_rows ()'],
    ...[
      'GET CURRENT DIAGNOSTICS @n = NUMBER',
      'SELECT @@warning_count',
      'SELECT @@session.error_count',
    ],
  ])
    assert.ok(asksForLastStatement(sql), sql);
  for (const sql of ['SELECT 1', 'SELECT LAST_INSERT_ID()', 'SELECT * FROM errors, warnings'])
    assert.ok(!asksForLastStatement(sql), sql);
});
