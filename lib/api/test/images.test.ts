import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { imageSpellings, isSameImage } from '../src/images.ts';

test('only an image on Docker Hub has other spellings', () => {
  assert.ok(isSameImage('mysql:9.7@sha256:ab', 'docker.io/library/mysql:9.7@sha256:ab'));
  assert.deepEqual(imageSpellings('team/mysql:9.7'), [
    'team/mysql:9.7',
    'docker.io/team/mysql:9.7',
  ]);
  for (const image of ['r.example/mysql', 'host:5000/mysql', 'localhost/mysql'])
    assert.deepEqual(imageSpellings(image), [image]);
});

test('the spellings of any name include it, and all have the same spellings', async () => {
  const part = fc.constantFrom('docker.io', 'library', 'localhost', 'a', 'a.b', 'a:1', '');
  const property = fc.property(fc.array(part, { maxLength: 4 }), (parts) => {
    const all = imageSpellings(parts.join('/'));
    assert.ok(all.includes(parts.join('/')));
    for (const other of all) assert.deepEqual(imageSpellings(other), all);
  });
  await fc.assert(property, { seed: 1, numRuns: 1_000 });
});
