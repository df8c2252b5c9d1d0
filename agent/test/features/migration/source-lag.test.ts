import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseGtidSet } from '@radondb/api';
import { SourceLag } from '../../../src/features/migration/source/source-lag.ts';

const upTo = (last: number) => parseGtidSet(`00000000-0000-4000-8000-000000000001:1-${last}`);

test('a backlog from before the first reading is never reported as a small lag', () => {
  const lag = new SourceLag();
  const at = (atMs: number, source: number, applied: number) =>
    lag.measure({ executed: upTo(source), atMs }, upTo(applied), atMs).seconds;
  assert.equal(at(0, 9_000, 10), undefined);
  assert.equal(at(5_000, 9_100, 500), undefined);
  assert.equal(at(70_000, 9_200, 8_000), 70);
  assert.equal(at(80_000, 9_300, 9_300), 0);
});
