import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { AuditLog, OUTCOME_MS } from '../../../src/features/logs/audit-log.ts';
import { errorRecord, isShown, parseErrorLines } from '../../../src/features/logs/error-log.ts';
import { LineSplitter, MAX_LINE_BYTES } from '../../../src/features/logs/line-splitter.ts';
import { encodeRecord, MAX_RECORD_BYTES } from '../../../src/features/logs/record.ts';
import { slowRecord } from '../../../src/features/logs/slow-log.ts';
import { classifyStatement } from '../../../src/features/logs/statement-class.ts';
import { parseGeneralRow, parseSlowRow, timeOf } from '../../../src/features/logs/table-row.ts';

const ORIGIN = { cluster: 'demo', member: 'demo-0' };
const TIME = '2026-03-01 10:00:00.250000';
const NOW = Date.parse('2026-03-01T10:00:01Z');
const APP = 'app[app] @  [10.0.0.7]';
const SEED = { seed: 26, numRuns: 200 };

/** As the CSV engine quotes a field. Strings have one character for each byte. */
const quote = (text) =>
  `"${text.replaceAll(/["\\]/g, '\\$&').replaceAll('\n', '\\n').replaceAll('\r', '\\r')}"`;
const slowRow = (sql, schema = '', id = 7) =>
  `"${TIME}","${APP}","00:01:01.500000","00:00:00.000002",1,9,${quote(schema)},0,0,2,${quote(sql)},${id}\n`;
const generalRow = (id, command, text, client = APP) =>
  `"${TIME}",${quote(client)},${id},2,"${command}",${quote(text)}\n`;
const utf8 = (bytes) => Buffer.from(bytes, 'latin1').toString();

function linesOf(text, chunkBytes = 65_536) {
  const [bytes, splitter, lines] = [Buffer.from(text, 'latin1'), new LineSplitter(), []];
  for (let at = 0; at < bytes.length; at += chunkBytes)
    lines.push(...splitter.push(bytes.subarray(at, at + chunkBytes)));
  return lines;
}

function shipped(record) {
  const line = encodeRecord(record, ORIGIN);
  assert.ok(Buffer.byteLength(line) <= MAX_RECORD_BYTES);
  assert.match(line, /^[^\p{Cc}\u2028-\u202e]+\n$/u);
  return JSON.parse(line);
}

function audited(rows, errors = '') {
  const records = [];
  const audit = new AuditLog((_event, build) => records.push(shipped(build())));
  for (const line of linesOf(rows.join(''))) audit.addRow(parseGeneralRow(line), NOW, 0);
  for (const entry of parseErrorLines(linesOf(errors))) audit.addErrorEntry(entry);
  audit.settleAttempts(OUTCOME_MS);
  return records;
}

const hostile = fc
  .array(
    fc.oneof(
      fc.uint8Array({ maxLength: 8 }).map((it) => Buffer.from(it).toString('latin1')),
      fc.constantFrom('\n', '\\', '"', '",7', '\\n', '\u001b[2J', '\xc2\x9b', '\xff', '<script>'),
      fc.constantFrom('\n# Time: 2026-03-01T10:00:00Z\n', '\nuse other;\n', slowRow('x', 'other')),
      fc.constant(`\n${generalRow(1, 'Query', 'DROP USER a')}`),
    ),
    { maxLength: 12 },
  )
  .map((parts) => parts.join(''));

test('a slow row becomes a record', () => {
  const [line] = linesOf(slowRow('SELECT\n1', 'shop'));
  assert.deepEqual(shipped(slowRecord(parseSlowRow(line), NOW)), {
    level: 30,
    time: Date.parse('2026-03-01T10:00:00.250Z'),
    ...ORIGIN,
    type: 'slow',
    msg: 'slow query',
    durationMs: 61_500,
    lockMs: 0.002,
    rowsSent: 1,
    rowsExamined: 9,
    user: 'app',
    host: '10.0.0.7',
    connectionId: 7,
    schema: 'shop',
    statement: 'SELECT\n1',
  });
});

test('any statement is one record with its own schema, however the file is read', async () => {
  const rows = fc.array(fc.tuple(hostile, fc.constantFrom('', 'shop', 'a",\n"b')), {
    maxLength: 6,
  });
  await fc.assert(
    fc.property(rows, fc.integer({ min: 1, max: 300 }), (given, chunkBytes) => {
      const file = given.map(([sql, schema]) => slowRow(sql, schema)).join('');
      const found = linesOf(file, chunkBytes).map((it) =>
        shipped(slowRecord(parseSlowRow(it), NOW)),
      );
      assert.deepEqual(
        found.map(({ statement, schema = '' }) => [statement, schema]),
        given.map(([sql, schema]) => [utf8(sql), schema]),
      );
    }),
    SEED,
  );
});

test('a long statement is cut, and the next row is intact', async () => {
  const check = (sql) => {
    const lines = linesOf(slowRow(sql, 'big', 8) + slowRow('next'));
    assert.ok(lines[0].text.length <= MAX_LINE_BYTES);
    const [big, next] = lines.map((it) => shipped(slowRecord(parseSlowRow(it), NOW)));
    assert.deepEqual([big.truncated, big.schema, big.connectionId], [true, 'big', 8]);
    assert.ok(big.statement.length > 2_000 && utf8(sql).startsWith(big.statement.slice(0, -1)));
    assert.deepEqual([next.statement, next.schema], ['next', undefined]);
  };
  check('x'.repeat(16 * 1024 ** 2));
  const repeated = (unit, bytes) => check(`${unit}x`.repeat(Math.ceil(bytes / (unit.length + 1))));
  await fc.assert(fc.property(hostile, fc.integer({ min: 20_000, max: 80_000 }), repeated), {
    ...SEED,
    numRuns: 30,
  });
});

test('the end of a row is never taken for a row', async () => {
  await fc.assert(
    fc.property(hostile, fc.nat(), (sql, n) => {
      const row = slowRow(sql).slice(0, -1);
      const text = row.slice(1 + (n % row.length));
      assert.deepEqual([parseSlowRow({ text }), parseGeneralRow({ text })], [null, null]);
    }),
    SEED,
  );
});

test("the time of a row does not depend on its session's time zone", () => {
  for (const time of ['2026-03-01 15:45:00.250000', '2026-02-28 23:00:00.250000'])
    assert.equal(timeOf({ time }, NOW), NOW - 750);
});

test('a login is recorded once, with its outcome', () => {
  const connect = (id, user) =>
    generalRow(id, 'Connect', `${user}@h on  using SSL/TLS`, `[${user}] @  [10.0.0.7]`);
  const locked = `2026-03-01T10:00:00.251000Z 4 [Note] [MY-010927] [Server] Access denied for user 'old'@'h'. Account is locked.\n`;
  const records = audited(
    [
      ...[1, 2, 3].map((id) => connect(id, 'app')),
      connect(4, 'old'),
      connect(5, 'radondb_agent'),
      connect(7, 'radondb_probe'),
      connect(6, 'Access denied for user'),
      generalRow(1, 'Query', 'SELECT 1'),
      generalRow(2, 'Connect', "Access denied for user 'app'@'h' (using password: YES)"),
      generalRow(3, 'Init DB', "Access denied for user 'app'@'%' to database 'mysql'"),
      generalRow(1, 'Init DB', "Access denied for user 'app'@'%' to database 'mysql'"),
    ],
    locked,
  );
  assert.deepEqual(
    records.map(({ connectionId, event }) => `${connectionId} ${event}`),
    ['1 login', '2 login-failed', '3 login-failed', '4 login-failed', '6 login'],
  );
});

test('a refusal that only the error log has is a failed login, and a disconnect after a login is not', () => {
  const note = (id, message) =>
    `2026-03-01T10:00:00.251000Z ${id} [Note] [MY-010914] [Server] ${message}\n`;
  const connect = (id) => generalRow(id, 'Connect', 'u@h on  using TCP/IP', '[u] @  [10.0.0.7]');
  const records = audited(
    [...[1, 2, 3, 4].map(connect), generalRow(4, 'Query', 'USE mysql')],
    note(1, "Plugin 'mysql_native_password' is not loaded") +
      note(2, "Aborted connection 2 to db: 'unconnected' user: 'u' host: 'h' (Got an error).") +
      note(3, 'Got an error reading communication packets') +
      note(4, "Access denied for user 'u'@'%' to database 'mysql'"),
  );
  assert.deepEqual(
    records.map(({ connectionId, event }) => `${connectionId} ${event}`),
    ['4 login', '1 login-failed', '2 login', '3 login-failed'],
  );
});

test('no statement or user name forges or hides an audit record', async () => {
  await fc.assert(
    fc.property(hostile, (text) => {
      const user = text.slice(0, 96);
      const records = audited([
        generalRow(1, 'Query', `SELECT '${text}'`),
        generalRow(2, 'Connect', `Access denied for user '${user}'@'h'`, `[${user}] @  [10.0.0.9]`),
        generalRow(1, 'Query', `DROP TABLE t /* ${text}`),
      ]);
      assert.deepEqual(
        records.map(({ event, host }) => `${event} ${host}`),
        ['login-failed 10.0.0.9', 'ddl 10.0.0.7'],
      );
    }),
    SEED,
  );
});

test('comments do not hide the kind of a statement', () => {
  for (const [sql, expected, isCut = false] of [
    ['create table t (a int)', 'ddl'],
    ['/* SELECT */ -- x\n#y\n DROP/**/TABLE t', 'ddl'],
    ['/*!50001 CREATE*/ /*!50013 VIEW v AS SELECT 1 */', 'ddl'],
    ['/*!99999 SELECT 1 */ DROP TABLE t', 'unclassified'],
    ['CREATE /*!99999 TEMPORARY */ TABLE t (a INT)', 'ddl'],
    ['/* a comment that goes on', 'unclassified', true],
    ['CREATE TEMPORARY TABLE t (a INT)', null],
    ['/*!40101 SET NAMES utf8mb4 */', null],
    ["SET @a = 'DROP TABLE t'", null],
    ['alter user a account lock', 'account'],
    ['GRANT SELECT ON *.* TO a', 'account'],
    ['SET DEFAULT ROLE ALL TO a', 'account'],
  ])
    assert.equal(classifyStatement(sql, isCut), expected, sql);
});

test('the error log is filtered by level, and a stack trace is one record', () => {
  const entries = parseErrorLines(
    linesOf(`2026-03-01T11:00:00.000000+01:00 0 [System] [MY-010931] [Server] ready
2026-03-01T10:00:00.000000Z 9 [Note] [MY-010914] [Server] Aborted connection
2026-03-01T10:00:00.000000Z 9 [Warning] [MY-010068] [Server] self signed
mysqld got signal 11
 #0 0x1 handle_fatal_signal
`),
  );
  const count = (level) => entries.filter((it) => isShown(it, level)).length;
  assert.deepEqual(['off', 'error', 'warning', 'note'].map(count), [0, 2, 3, 4]);
  const records = entries.map((it) => shipped(errorRecord(it, NOW)));
  assert.deepEqual([records[0].time, records[0].code], [NOW - 1_000, 'MY-010931']);
  assert.equal(records[3].msg, 'mysqld got signal 11\n #0 0x1 handle_fatal_signal');
});

test('any message in the error log stays text in one record', async () => {
  const header = '2026-03-01T10:00:00.000000Z 9 [Warning] [MY-010068] [Server] ';
  await fc.assert(
    fc.property(hostile, fc.integer({ min: 1, max: 200 }), (text, times) => {
      const line = `${header}${(text.replaceAll('\n', ' ') + header).repeat(times)}\n`;
      const levels = parseErrorLines(linesOf(line)).map(
        (it) => shipped(errorRecord(it, NOW)).level,
      );
      assert.deepEqual(levels, [40]);
    }),
    { ...SEED, numRuns: 50 },
  );
});

test('an unavoidable warning is a note, and other warnings stay', () => {
  const severityOf = (text) =>
    parseErrorLines(linesOf(`2026-03-01T10:00:00.000000Z 0 [Warning] ${text}\n`))[0].severity;
  assert.equal(severityOf('[MY-010068] [Server] CA certificate ca.crt is self signed.'), 'Note');
  assert.equal(severityOf("[MY-000067] [Server] unknown variable 'loose_x=1'."), 'Warning');
});

test('an error record hides the same secrets as a slow record', () => {
  for (const sql of [
    "UPDATE d SET v=AES_ENCRYPT('x','hunter2') WHERE id=2",
    "INSERT INTO u (name, password) VALUES ('a', 'hunter2')",
    "update u set pwd='hunter2'",
    "UPDATE u SET secret='hunter2'",
  ]) {
    const message = `TRANSACTION 7, MySQL thread id 9, query id 3 10.0.0.7 app updating ${sql}`;
    assert.doesNotMatch(
      errorRecord({ severity: 'Note', message, isCut: false }, NOW).msg,
      /hunter/,
    );
  }
});
