import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { withoutMinio } from '../../../support/backup/minio.ts';
import { skip } from '../../../support/cluster/pods-run.ts';

test('a table restore finishes by itself in pods', {
  skip: skip || withoutMinio,
}, async (t) => {
  const args = [
    '--conditions=@radondb/source',
    join(import.meta.dirname, '../../../e2e/table-restore.ts'),
    '--megabytes=300',
  ];
  const ran = promisify(execFile)(process.execPath, args);
  t.diagnostic((await ran.catch(({ stdout, stderr }) => assert.fail(stdout + stderr))).stdout);
});
