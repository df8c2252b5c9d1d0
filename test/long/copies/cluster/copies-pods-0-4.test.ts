import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { withoutMinio } from '../../../support/minio.ts';
import { skip } from '../../../support/pods-run.ts';

test('a Velero copy does not disturb members that run the agent of 0.4.0', {
  skip: skip || withoutMinio,
}, async (t) => {
  const args = [
    '--conditions=@radondb/source',
    join(import.meta.dirname, '../../../e2e/copies.ts'),
    '9b2771f1',
  ];
  const ran = promisify(execFile)(process.execPath, args);
  t.diagnostic((await ran.catch(({ stdout, stderr }) => assert.fail(stdout + stderr))).stdout);
});
