import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { withoutMinio } from '../../../support/backup/minio.ts';
import { skip as withoutNodes } from '../../../support/cluster/pods-run.ts';

test('in real pods, a snapshot seeds members and is restored to a point in time', {
  skip: withoutNodes || withoutMinio,
}, async (t) => {
  const program = join(import.meta.dirname, '../../../e2e/snapshots.ts');
  const args = ['--conditions=@radondb/source', program];
  const { stdout } = await promisify(execFile)(process.execPath, args, { timeout: 590_000 });
  t.diagnostic(stdout);
});
