import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Splitter } from '@radondb/mysql/sql';
import * as fc from 'fast-check';

const DEFAULT = {
  backslashEscapes: true,
  ansiQuotes: false,
  charset: 'utf8mb4',
  serverVersion: 90_704,
};
const RUNS = { seed: 22, numRuns: 400 };

function split(text, { dialect = DEFAULT, sizes = [text.length], maxBytes = 1e6 } = {}) {
  const splitter = new Splitter(maxBytes);
  const statements = [];
  const drain = () => {
    for (let piece = splitter.next(dialect); piece; piece = splitter.next(dialect))
      if (piece.kind === 'statement') statements.push([piece.line, piece.text]);
  };
  for (let at = 0, turn = 0; at < text.length; turn += 1) {
    const size = sizes[turn % sizes.length];
    splitter.push(text.slice(at, at + size));
    at += size;
    drain();
  }
  splitter.end();
  drain();
  return statements;
}

const joined = (part, maxLength = 8) => fc.array(part, { maxLength }).map((it) => it.join(''));
const TRAPS = [';', '$$', '//', '\n', '\r\n', '-- ', '#', '/*', '\0', '\xff', '\nDELIMITER x\n'];

function quoted(quote, dialect) {
  const escapes =
    dialect.backslashEscapes && (quote === "'" || (quote === '"' && !dialect.ansiQuotes));
  const parts = [
    ...TRAPS,
    '*/',
    ...[...'\'"`'].map((it) => (it === quote ? it + it : it)),
    ...(escapes ? [`\\${quote}`, '\\\\', '\\!'] : ['\\']),
    ...(dialect.charset === 'utf8mb4' ? ['\xc3\xab'] : ['\xe5\x5c', '\xe5\x60']),
  ];
  return joined(fc.constantFrom(...parts)).map((text) => quote + text + quote);
}

const commentText = joined(fc.constantFrom(';', '$$', "'", '"', '`', '\\!', 'x', '-- '));
const comment = fc
  .tuple(
    fc.constantFrom('-- %\n', '#%\r\n', '/* % */', '/*M!100101 % */', '/*!999999% */'),
    commentText,
  )
  .map(([shape, text]) => shape.replace('%', () => ` ${text}`));

const script = fc
  .record({
    backslashEscapes: fc.boolean(),
    ansiQuotes: fc.boolean(),
    charset: fc.constantFrom('utf8mb4', 'sjis', 'gbk', 'big5'),
    serverVersion: fc.constant(90_704),
  })
  .chain((dialect) => {
    const part = fc.oneof(
      ...[...'\'"`'].map((quote) => quoted(quote, dialect)),
      comment,
      quoted("'", dialect).map((text) => `/*!50003 ${text} */`),
      fc.constantFrom('1--1', 'a/b', '\\N', '\n', 'delimiter'),
    );
    const statement = fc.record({
      delimiter: fc.constantFrom(';', ';;', '$$', '//'),
      gap: joined(fc.oneof(comment, fc.constantFrom(' ', '\r\n', '\xef\xbb\xbf', '-----\n')), 3),
      text: joined(part.map((it) => `${it} `)).map((it) => `DO ${it}`),
    });
    return fc.record({ dialect: fc.constant(dialect), statements: fc.array(statement) });
  });

function render(statements) {
  let file = '';
  let current = ';';
  const expected = [];
  const spans = [];
  for (const { delimiter, gap, text } of statements) {
    if (delimiter !== current) file += `\ndelimiter ${delimiter}\r\n`;
    current = delimiter;
    file += gap;
    expected.push([file.split('\n').length, text]);
    spans.push([file.length, file.length + text.length + delimiter.length]);
    file += text + delimiter;
  }
  return { file, expected, spans };
}

test('statements keep their bytes and line numbers wherever the chunks end', async () => {
  const sizes = fc.array(fc.integer({ min: 1, max: 60 }), { minLength: 1 });
  await fc.assert(
    fc.property(script, sizes, ({ dialect, statements }, sizes) => {
      const { file, expected } = render(statements);
      assert.deepEqual(split(file, { dialect, sizes }), expected);
    }),
    RUNS,
  );
});

test('an input that ends inside a statement is refused', async () => {
  await fc.assert(
    fc.property(script, fc.nat(), ({ dialect, statements }, cut) => {
      fc.pre(statements.length > 0);
      const { file, spans } = render(statements);
      const [start, end] = spans.at(-1);
      const truncated = file.slice(0, start + 1 + (cut % (end - start - 1)));
      assert.throws(() => split(truncated, { dialect }), { name: 'InputError' });
    }),
    RUNS,
  );
});

test('client commands are refused with their line', () => {
  assert.throws(() => split('DO 1;\nDO\n\\! ls\n;'), { line: 3, message: /never runs client/ });
  assert.throws(() => split('DO 1;\n\\. other.sql\n'), { line: 2, message: /never runs client/ });
  assert.throws(() => split('source other.sql\n'), { line: 1, message: /"source"/ });
});

test('a statement above the limit is refused before all of it is read', () => {
  const splitter = new Splitter(1000);
  splitter.push(`DO 1;\nDO '${'x'.repeat(2000)}`);
  splitter.next(DEFAULT);
  assert.throws(() => splitter.next(DEFAULT), { line: 2, message: /max_allowed_packet/ });
});

test('a long statement that arrives in small chunks is returned whole', () => {
  const text = `DO '${"ab\\'".repeat(100_000)}'`;
  assert.deepEqual(split(`${text};DO 2;`, { sizes: [777] }), [
    [1, text],
    [1, 'DO 2'],
  ]);
});
