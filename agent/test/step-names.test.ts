import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { describeStep } from '@radondb/api/status';

function namesIn(files: string, pattern: RegExp): string[] {
  return globSync(join(import.meta.dirname, files)).flatMap((file) =>
    [...readFileSync(file, 'utf8').matchAll(pattern)].map(([, name = '']) => name),
  );
}

test('every step that can be recorded in a change of primary has a description', () => {
  const names = [
    ...namesIn('../src/**/*.ts', /\bdone\('(\w+)'\)/g),
    ...namesIn('../../lib/api/src/status/*.ts', /\{ name: '(\w+)', atMs/g),
  ];
  // One of each source, so that a pattern that no longer matches is noticed.
  for (const name of ['applierStopped', 'clientsLeft', 'earlierEpochs'])
    assert.ok(names.includes(name), name);
  assert.deepEqual(
    names.filter((name) => describeStep(name) === name),
    [],
  );
});
