import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { openInput } from '../../src/import/input.ts';

async function read(bytes, size = 7) {
  const chunks = [];
  for (let at = 0; at < bytes.length; at += size) chunks.push(bytes.subarray(at, at + size));
  let text = '';
  for await (const chunk of (await openInput(Readable.from(chunks))).chunks) text += chunk;
  return Buffer.from(text, 'latin1');
}

const utf16 = (text) => Buffer.from(text, 'utf16le');
const FORMS = [
  (text) => Buffer.from(text),
  (text) => gzipSync(text),
  (text) => gzipSync(gzipSync(text)),
  (text) => Buffer.concat([gzipSync(text.slice(0, 2)), gzipSync(text.slice(2))]),
  (text) => utf16(text),
  (text) => utf16(`\ufeff${text}`),
  (text) => utf16(`\ufeff${text}`).swap16(),
  (text) => gzipSync(utf16(`\ufeff${text}`)),
];

test('plain, gzip and UTF-16 input give the same bytes wherever the chunks end', async () => {
  const text = fc.string({ unit: 'binary', maxLength: 300, size: 'max' }).map((it) => `-- ${it}`);
  const size = fc.integer({ min: 1, max: 50 });
  await fc.assert(
    fc.property(text, fc.constantFrom(...FORMS), size, async (text, form, size) => {
      assert.deepEqual(await read(form(text), size), Buffer.from(text));
    }),
    { seed: 22, numRuns: 100 },
  );
});

test('a gzip stream is refused wherever it is cut, and when its checksum is wrong', async () => {
  const whole = gzipSync('INSERT INTO t VALUES (1);\n'.repeat(50));
  for (let length = 2; length < whole.length; length += 1)
    await assert.rejects(read(whole.subarray(0, length)), /gzip data is truncated or damaged/);
  whole[whole.length - 6] ^= 1;
  await assert.rejects(read(whole), /gzip data is truncated or damaged/);
});

test('other archive formats are named, with the command that unpacks them', async () => {
  await assert.rejects(read(Buffer.from('PK\x03\x04...')), /zip archive.*unzip -p/);
  await assert.rejects(read(Buffer.from('BZh91AY')), /bzip2 -dc/);
  await assert.rejects(read(gzipSync(`${'\0'.repeat(257)}ustar`)), /tar -xOf/);
  await assert.rejects(read(utf16('\ufeffDO 1;').subarray(0, 7)), /UTF-16 text is truncated/);
});
