import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeText } from '../src/text.ts';

const TEXT = 'key: Café 表 🙂\r\n';

for (const [form, encode] of [
  ['UTF-8', (text) => Buffer.from(text)],
  ['UTF-16LE', (text) => Buffer.from(text, 'utf16le')],
  ['UTF-16BE', (text) => Buffer.from(text, 'utf16le').swap16()],
] as const)
  test(`reads ${form} with and without a byte order mark`, () => {
    for (const mark of ['', '\ufeff'])
      assert.equal(decodeText(encode(mark + TEXT), { fatal: true }), TEXT);
  });

test('a key file may have a comment in another encoding', () => {
  assert.equal(decodeText(Buffer.from('# é\nKEY', 'latin1')), '# \ufffd\nKEY');
});

test('an unknown encoding is an error', () => {
  assert.throws(() => decodeText(Buffer.from('a'), { encoding: 'dec8' }), /not recognized/);
});
