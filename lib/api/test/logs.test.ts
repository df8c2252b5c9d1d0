import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { escapeControls, redactMessage, redactStatement } from '../src/logs/index.ts';
import { logSettingsOf, withSlowLog } from '../src/logs/settings.ts';

test('spec.logs.slow replaces the server variables in any spelling', () => {
  const config = { 'SLOW-QUERY-LOG': 'OFF', long_query_time: 3, max_connections: 9 };
  assert.deepEqual(withSlowLog(config), config);
  assert.deepEqual(withSlowLog(config, { slow: { enabled: true, threshold: '250ms' } }), {
    max_connections: 9,
    slow_query_log: 'ON',
    long_query_time: 0.25,
  });
});

test('default log settings are absent, so that an upgrade changes no ConfigMap', () => {
  assert.equal(logSettingsOf({ max_connections: 9 }), undefined);
  assert.equal(logSettingsOf({}, { error: { level: 'warning' }, audit: {} }), undefined);
});

test('agents read the tables, and a log of spec.mysql.config keeps its file', () => {
  const audit = { audit: { enabled: true } };
  for (const [config, logs, expected] of [
    [{}, audit, [false, true, 'TABLE']],
    [{}, { slow: { enabled: true } }, [true, false, 'TABLE']],
    [{ slow_query_log: true }, {}, [true, false, 'FILE,TABLE']],
    [{ general_log: 'on' }, {}, [false, true, 'FILE']],
    [{ log_output: 'NONE' }, audit, [false, true, 'TABLE']],
    [{ log_output: 'file' }, audit, [false, true, 'FILE,TABLE']],
  ]) {
    const { slow, generalLog, output } = logSettingsOf(config, logs);
    assert.deepEqual([slow, generalLog, output], expected, JSON.stringify(config));
  }
});

test('only statements that mention a password lose their strings', () => {
  for (const [sql, expected = sql] of [
    ["SELECT 'a', 0xff -- it's"],
    ["CREATE USER 'a'@'%' IDENTIFIED BY <secret>, 'b'@'%' IDENTIFIED BY <secret>"],
    ["UPDATE u SET password = 'x' WHERE id = 1", 'UPDATE u SET password = <redacted> WHERE id = 1'],
    [`SET @s = 'ALTER USER a IDENTIFIED BY "x"', @t = 1`, 'SET @s = <redacted>'],
    ['SELECT 1 FROM u WHERE password = ? AND a -price > 0'],
    ["UPDATE u SET api_key = 'x', a = 'b'", "UPDATE u SET api_key = <redacted>, a = 'b'"],
    ['DO 1 /* password: x */ + 2', 'DO 1 <redacted> + 2'],
  ])
    assert.equal(redactStatement(sql), expected);
});

test('a password is removed whatever surrounds it and wherever the statement is cut', async () => {
  const noise = fc.constantFrom(
    "'a'",
    "'a\\'",
    "'a\\''",
    '"b"',
    "'it''s'",
    "/* it's */",
    "# it's\n",
    "`a'b`",
    "'u'@'%'",
  );
  const password = fc.string({
    unit: fc.constantFrom("''", "\\'", '"', '@', '#', '*/', ' ', '\n'),
  });
  const form = fc.constantFrom(
    (it) => `CREATE USER u IDENTIFIED BY '${it}'`,
    (it) => `/*!80000 ALTER USER u IDENTIFIED WITH x BY '${it}' */`,
    (it) => `SET @s = 'SET PASSWORD = ''${it.replaceAll("'", "''")}'''`,
    (it) => `CHANGE REPLICATION SOURCE TO SOURCE_PASSWORD='${it}'`,
    (it) => `INSERT INTO users (passwd) VALUES ('${it}')`,
    (it) => `update t a set a.v = aes_encrypt(a.v, '${it}')`,
    (it) => `SELECT '${it}' AS secret FROM a_long_name`,
  );
  await fc.assert(
    fc.property(fc.array(noise), form, password, fc.nat(9), (before, statement, odd, cut) => {
      const sql = `${before.join(' ')} ${statement(`hunter2${odd}hunter2`)}`;
      const text = sql.slice(0, sql.length - cut);
      assert.doesNotMatch(redactStatement(text), /hunter/);
      assert.doesNotMatch(redactMessage(`Can't run it. Query: '${text}`), /hunter/);
    }),
    { seed: 26, numRuns: 2_000 },
  );
});

test('an error message is cut at the first string of a statement with a password', () => {
  const denied = "Access denied for user 'a'@'b' (using password: YES)";
  assert.equal(redactMessage(denied), denied);
  assert.equal(
    redactMessage("Query: 'CREATE USER u IDENTIFIED WITH x AS '$A$005$abc''"),
    "Query: 'CREATE USER u IDENTIFIED WITH x AS <redacted>",
  );
  for (const text of [
    `Cannot update Secret "demo-tls": it's immutable`,
    "Duplicate entry 'a'. Query: 'INSERT INTO t VALUES ('a')'",
    'radondb migrate check --password-file f https://minio:9000/bucket',
  ])
    assert.equal(redactMessage(text), text);
});

// A pattern that takes quadratic time would run for minutes here.
test('long repetitive text is redacted like short text', async () => {
  const pieces = [
    'a',
    ' ',
    '-',
    '.',
    ':',
    '@',
    '/',
    '"',
    "'",
    '\\',
    '\\"',
    '`',
    '/*',
    '0x',
    'a:',
    '://a:',
    'eyJ-',
    'eyJ',
    '--',
    ' -p',
    'mysql ',
    'set ',
    'token',
    'token ',
    'pwd="',
    '$A$005$',
    '-----BEGIN ',
    'IDENTIFIED WITH ',
    'Bearer',
    "'a'@",
    'password',
  ];
  const unit = fc.array(fc.constantFrom(...pieces), { minLength: 1, maxLength: 3 });
  await fc.assert(
    fc.property(unit, (parts) => {
      const filler = parts.join('');
      const text = `SELECT pwd=hunter2 ${filler.repeat(200_000 / filler.length)}`;
      for (const redact of [redactStatement, redactMessage])
        assert.ok(redact(text).startsWith('SELECT pwd=<redacted>'));
    }),
    { seed: 36, numRuns: 60, examples: pieces.map((piece) => [[piece]]) },
  );
});

test('escaping control characters does not change the value of JSON', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'binary' }), (text) => {
      const json = escapeControls(JSON.stringify(`${text}\u009b\u202e`));
      assert.doesNotMatch(json, /[\p{Cc}\u202e]/u);
      assert.equal(JSON.parse(json), `${text}\u009b\u202e`);
    }),
    { seed: 26 },
  );
});
