import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ACCEPTED_SQL, qualifiers, Splitter } from '@radondb/mysql/sql';
import { firstStatement } from '../../src/import/first-statement.ts';

function* read(text, dialect = ACCEPTED_SQL, maxBytes = 1e8) {
  const splitter = new Splitter(maxBytes);
  splitter.push(text);
  splitter.end();
  for (let piece = splitter.next(dialect); piece; piece = splitter.next(dialect))
    for (let next = piece; next !== null;) {
      const { statement, rest } = firstStatement(next, dialect);
      if (statement.tokens.length > 0) yield { ...statement, line: next.line };
      next = rest;
    }
}

test('the work for a block between two delimiters is linear', () => {
  // The tokenizer looks at the character set for each byte of a word.
  const work = (statements) => {
    let looks = 0;
    const dialect = {
      ...ACCEPTED_SQL,
      get charset() {
        looks += 1;
        return 'utf8mb4';
      },
    };
    const block = `DELIMITER $$\n${'UPDATE t SET a = 1;\n'.repeat(statements)}$$`;
    assert.equal([...read(block, dialect)].length, statements);
    return looks;
  };
  assert.ok(work(300) < 11 * work(30));
});

test('a block is split after a long INSERT, but not inside a stored program', () => {
  const parts = [
    "INSERT INTO t VALUES (1, 2, 3, 4, 5, 6, ';')",
    'DO 1',
    'CREATE PROCEDURE p() BEGIN DO 1; DO 2; END',
  ];
  assert.deepEqual(
    [...read(`DELIMITER $$\n${parts.join(';\n')}$$`)].map(({ line, sql }) => [line, sql]),
    parts.map((sql, at) => [at + 2, sql]),
  );
});

test('a long statement keeps few tokens, and every schema that it names', () => {
  const list = '1.5, t.a, '.repeat(50_000);
  const [update, set] = read(
    `UPDATE t SET a = 1 WHERE a IN (${list}one.t.a, \`two\` . t.a); SET @a = 1 IN (${list}1), @b = 2;`,
  );
  assert.ok(update.tokens.length < 60_000 && set.tokens.length < 60_000);
  for (const schema of ['one', 'two']) assert.ok(qualifiers(update).includes(schema));
  assert.deepEqual(
    set.tokens.slice(-6).map(({ text }) => text),
    [')', ',', '@', 'b', '=', '2'],
  );
});

test('a quote that is not closed is named, whichever error it leads to', () => {
  const start = "DO 1;\nINSERT INTO t VALUES\n('a);\n";
  const rows = "INSERT INTO t VALUES ('b');\n".repeat(100);
  const named = { line: 3, message: /^It seems that a quote is not closed/ };
  assert.throws(() => [...read(start + rows)], named);
  assert.throws(() => [...read(start + rows, ACCEPTED_SQL, 1000)], named);
  assert.throws(() => [...read(`${start}INSERT INTO t VALUES ('b\\n');\n`)], named);
  assert.throws(() => [...read(`DO -- a;\n'${'x'.repeat(2000)}';\n`, ACCEPTED_SQL, 1000)], {
    message: /Raise spec.mysql.config.max_allowed_packet/,
  });
});
