import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseYamlDocuments, parseYamlValue } from '@radondb/kube/yaml';
import * as fc from 'fast-check';
import { parseAllDocuments } from 'yaml';

test('duplicate keys are found where the library finds them', async () => {
  const key = fc.constantFrom('a', '"a"', 'b', '1', '"1"', '0x1', 'null', '~', '[a]');
  const flow = fc.array(key, { maxLength: 3 }).map((keys) => `{${keys.map((it) => `${it}: 1`)}}`);
  const line = fc.oneof(
    fc.tuple(key, flow).map((pair) => pair.join(': ')),
    fc.constantFrom('---', '<<: {c: 1}'),
  );
  const places = (documents) =>
    documents.map(({ errors }) => errors.map(({ code, linePos }) => [code, linePos[0]]));
  await fc.assert(
    fc.property(fc.array(line), (lines) => {
      const text = lines.join('\n');
      const expected = places(parseAllDocuments(text, { merge: true }));
      assert.deepEqual(places(parseYamlDocuments(text)), expected);
    }),
  );
});

test('a single document is parsed, or its first error is thrown', () => {
  assert.deepEqual(parseYamlValue('a: [1]'), { a: [1] });
  assert.equal(parseYamlValue(''), null);
  assert.throws(() => parseYamlValue('a: 1\na: 2'), /unique at line 2, column 1/);
  assert.throws(() => parseYamlValue('a: 1\n---\na: 2'), /multiple documents/);
});
