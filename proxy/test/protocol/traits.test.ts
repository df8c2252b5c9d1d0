import assert from 'node:assert/strict';
import { test } from 'node:test';
import { READ_CHARACTERS, traitsOf } from '../../src/protocol/traits.ts';

const isForNextTransaction = (sql) => traitsOf(sql).isForNext;
const asksForLastStatement = (sql) => traitsOf(sql).asksForLast;

test('the ID of a KILL is read only from a whole statement', () => {
  for (const sql of ['KILL QUERY 12', "/* a */ kill\tquery '12' ; -- b"])
    assert.deepEqual(traitsOf(sql).kill, { scope: 'QUERY', id: 12 });
  assert.deepEqual(traitsOf('KILL 12').kill, { scope: 'CONNECTION', id: 12 });
  const cut = 'KILL 1'.padEnd(READ_CHARACTERS);
  assert.equal(traitsOf("SELECT 'KILL 12'").kill, undefined);
  for (const sql of ['KILL ?', 'KILL 1+1', 'KILL 1; DO 0', 'KILL 1 /*! +1 */', cut])
    assert.equal(traitsOf(sql).kill.id, null, sql);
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
  assert.ok(!isForNextTransaction(`set${'/**/'.repeat(270)}x transaction`));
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
