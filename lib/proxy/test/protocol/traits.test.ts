import assert from 'node:assert/strict';
import { test } from 'node:test';
import { READ_CHARACTERS, traitsOf } from '../../src/protocol/traits.ts';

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

test('a KILL inside a command is noticed, unless it is only text or part of a stored program', () => {
  for (const sql of [
    'DO 0; KILL QUERY 7;',
    'TABLE event; KILL 5',
    "DO 0; KILL '5'",
    'DO 0; KILL(5)',
    '/*!80000 KILL 7 */',
    "PREPARE s FROM 'KILL ?'",
  ])
    assert.equal(traitsOf(sql).kill?.id, null, sql);
  for (const sql of [
    "INSERT INTO `it's` VALUES ('; KILL 7;')",
    'CREATE PROCEDURE p() BEGIN DO 0; KILL 7; END',
    'CREATE DEFINER = CURRENT_USER() EVENT e ON SCHEDULE EVERY 1 DAY DO BEGIN DO 0; KILL 7; END',
    'DO 0 /* ; KILL 7 */',
    `SELECT "; PREPARE s FROM 'KILL 7'"`,
  ])
    assert.equal(traitsOf(sql).kill, undefined, sql);
});

test('queries for the diagnostics of the previous statement are recognized', () => {
  for (const sql of [
    'SHOW WARNINGS',
    'show count(*) errors',
    'SELECT ROW_COUNT()',
    'select found_rows ()',
    'GET CURRENT DIAGNOSTICS @n = NUMBER',
    'SELECT @@warning_count',
    'SELECT @@session.error_count',
  ])
    assert.ok(asksForLastStatement(sql), sql);
  for (const sql of ['SELECT 1', 'SELECT LAST_INSERT_ID()', 'SELECT * FROM errors, warnings'])
    assert.ok(!asksForLastStatement(sql), sql);
});

test('every table with session IDs counts as a process list', () => {
  for (const table of ['sys.session', 'sys.innodb_lock_waits', '`performance_schema`.`threads`'])
    assert.ok(traitsOf(`SELECT * FROM ${table}`).listsSessions, table);
  assert.ok(!traitsOf('SELECT * FROM forum.threads JOIN session').listsSessions);
});
