import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { withoutMinio } from '../../../support/minio.ts';
import { skip } from '../../../support/pods-run.ts';

test('a copy of the production sample harms nothing, and can replace its original', {
  skip: skip || withoutMinio,
}, async (t) => {
  const args = [
    '--conditions=@radondb/source',
    join(import.meta.dirname, '../../../e2e/copies.ts'),
  ];
  const ran = promisify(execFile)(process.execPath, args);
  t.diagnostic((await ran.catch(({ stdout, stderr }) => assert.fail(stdout + stderr))).stdout);
});
