import assert from 'node:assert/strict';
import { test } from 'node:test';
import { alteredTable, lostVariable, parseScript } from '../../../src/features/init-sql/script.ts';

const SCRIPT = "# note\nCREATE TABLE a (\n  id INT\n);\n\nINSERT INTO a VALUES ('ü;')";
const parse = (text) => parseScript(Buffer.from(text));

test('a script reads the same however an editor has saved it', () => {
  const plain = parse(SCRIPT);
  assert.deepEqual(
    plain.map((it) => it.line),
    [2, 6, 6],
  );
  const utf16 = Buffer.from(`\ufeff${SCRIPT}`, 'utf16le');
  for (const file of [
    `\ufeff${SCRIPT}`,
    SCRIPT.replaceAll('\n', '\r\n'),
    SCRIPT.replaceAll('\n', '\r'),
    `${SCRIPT};\n\n`,
    `${SCRIPT};;\x1a`,
    utf16,
    Buffer.from(utf16).swap16(),
  ])
    assert.deepEqual(parse(file), plain);
});

test('nothing of an unreadable script runs', () => {
  assert.throws(() => parse(''), /no statements/);
  assert.throws(() => parse(Buffer.from(SCRIPT, 'latin1')), /not UTF-8/);
  assert.throws(() => parse("DO 1;\nDO 'open"), { line: 2, message: /quote is not closed/ });
  assert.throws(() => parse('DO 1;\nsource other.sql'), { line: 2, message: /mysql client/ });
});

test('the table of an ALTER or RENAME is found', () => {
  const tables = parse(
    '/*!40000 ALTER TABLE `a b`.`c``d` DISABLE KEYS */; rename table x to y; DO 1',
  );
  assert.deepEqual(tables.slice(0, 3).map(alteredTable), ['`a b`.`c``d`', 'x', undefined]);
});

test('a computed variable is lost only if it is used before it is set again', () => {
  const lost = (rest) => lostVariable(parse(`SET @id = LAST_INSERT_ID(); SET @a = 1; ${rest}`), 2);
  assert.equal(lost('DO @ID'), '@id');
  assert.equal(lost('DO @a'), undefined);
  assert.equal(lost('SET @id = 7; DO @id'), undefined);
});
