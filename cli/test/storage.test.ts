import assert from 'node:assert/strict';
import { test } from 'node:test';
import { storageLineOf } from '../src/output/storage-line.ts';
import { specOf } from '../src/restore/into.ts';

const terminal = { paint: (_style, text) => text };
const expand = { maximum: '100Gi' };
const grownTo = (size) => ({
  spec: { storage: { size: '10Gi', expand } },
  status: { storage: { size, usedPercent: 63 } },
});

test('status shows the size and the usage of the volumes once they are bound', () => {
  assert.deepEqual(storageLineOf(grownTo('24Gi'), terminal), [
    'volumes: 24Gi, 63% used, expanding automatically up to 100Gi',
  ]);
  assert.deepEqual(storageLineOf({ spec: {}, status: {} }, terminal), []);
});

test('a restore into a new cluster gets the size that the original has grown to', () => {
  const storageOf = (size) => specOf({ cluster: grownTo(size) }, { restore: {} }).storage;
  assert.deepEqual(storageOf('24Gi'), { size: '24Gi', expand });
  assert.deepEqual(storageOf('5Gi'), { size: '10Gi', expand });
  assert.deepEqual(storageOf('200Gi'), { size: '200Gi' });
});
