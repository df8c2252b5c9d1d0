import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { withoutMinio } from '../../../support/backup/minio.ts';
import { skip as withoutNodes } from '../../../support/cluster/pods-run.ts';

test('a member with backups runs sysbench within the limit that MemoryLow advises', {
  skip: withoutNodes || withoutMinio,
}, async (t) => {
  const program = join(import.meta.dirname, '../../../e2e/small-member.ts');
  const args = ['--conditions=@radondb/source', program, '--minutes', '2'];
  const { stdout } = await promisify(execFile)(process.execPath, args, { timeout: 880_000 });
  t.diagnostic(stdout);
});
