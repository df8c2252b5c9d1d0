import assert from 'node:assert/strict';
import { test } from 'node:test';
import { storageLineOf } from '../src/output/detail-lines.ts';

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
