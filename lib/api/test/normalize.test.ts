import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { normalizeStatement } from '../src/history/normalize.ts';

test('a prepared statement has the same text with and without its values', () => {
  const prepared = 'SELECT a1, `2b` FROM t3 WHERE a = ? AND b IN (?, ?) AND c IS NOT NULL LIMIT ?';
  for (const value of ["'it''s'", '-1.5e-3', 'NULL', "_binary'x'", "x'AF'", '0xAF', '"a"', 'TRUE'])
    assert.equal(
      normalizeStatement(prepared.replaceAll('?', value).replace(/LIMIT .*/, 'LIMIT 5')),
      'SELECT a1, `2b` FROM t3 WHERE a = ? AND b IN (...) AND c IS NOT NULL LIMIT ?',
      value,
    );
  assert.equal(normalizeStatement('INSERT t VALUES (1, 2),\n(3, 4) -- x'), 'INSERT t VALUES (...)');
});

test('no value survives, whatever the sql_mode and wherever the text is cut off', async () => {
  const inner = fc
    .array(fc.constantFrom('QQ', "'", '"', '\\', '`', '/*', '*/', '#', '-- ', '\n', ' ', '$$'))
    .map((parts) => parts.join(''));
  const piece = (hasEscapes: boolean) =>
    fc.oneof(
      fc.constantFrom('SELECT', 'a', ',', '(', ')', '=', '`a``b`', "`it's`", '777', '0x77', '7.7'),
      fc.tuple(inner, fc.constantFrom("'", '"'), fc.boolean()).map(([text, quote, isDoubled]) => {
        const escaped = hasEscapes ? text.replaceAll('\\', '\\\\') : text;
        const mark = hasEscapes && !isDoubled ? '\\' : quote;
        return quote + escaped.replaceAll(quote, mark + quote) + quote;
      }),
      inner.map((text) => `/* ${text.replaceAll(/[*/]/g, '')} */`),
      inner.map((text) => `# ${text.replaceAll('\n', '')}\n`),
      inner.map((text) => `--\n'\n${text.replaceAll(/['\\]/g, '')}'`),
      fc.constantFrom("/*!80000 'QQ */ QQ' */", '$$ QQ $$', '$a$ QQ $a$'),
    );
  await fc.assert(
    fc.property(
      fc.boolean().chain((hasEscapes) => fc.array(piece(hasEscapes))),
      fc.nat(300),
      (pieces, length) => !/Q|7/.test(normalizeStatement(pieces.join(' ').slice(0, length))),
    ),
    { seed: 94, numRuns: 3_000 },
  );
});
