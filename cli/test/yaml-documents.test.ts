import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeYaml, parseYaml } from '../src/yaml-documents.ts';

const TEXT = 'a: &x\n  b: Café\nc:\n  <<: *x\n';
const read = (bytes) => parseYaml('f', decodeYaml('f', Buffer.from(bytes)));

for (const [form, bytes] of [
  ['a byte order mark and CRLF', `\ufeff${TEXT.replaceAll('\n', '\r\n')}`],
  ['CR line endings', TEXT.replaceAll('\n', '\r')],
  ['UTF-16LE', Buffer.from(`\ufeff${TEXT}`, 'utf16le')],
  ['UTF-16BE', Buffer.from(`\ufeff${TEXT}`, 'utf16le').swap16()],
])
  test(`reads YAML with ${form}`, () => {
    assert.deepEqual(read(bytes), [{ a: { b: 'Café' }, c: { b: 'Café' } }]);
  });

for (const [bytes, message] of [
  [Buffer.from(TEXT, 'latin1'), /save it as UTF-8/],
  [TEXT.replaceAll('  ', '\t'), /f:2: this line is indented with a tab/],
  ['a:\u00a0b\nc: d\n', /f:1: this line has a no-break space/],
  [`\`\`\`yaml\n${TEXT}\`\`\`\n`, /f:1: this line is a Markdown fence/],
])
  test(`names the cause: ${message.source}`, () => assert.throws(() => read(bytes), message));
