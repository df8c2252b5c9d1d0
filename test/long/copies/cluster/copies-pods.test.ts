import { test } from 'node:test';
import { withoutMinio } from '../../../support/backup/minio.ts';
import { runProgram, skip } from '../../../support/cluster/pods-run.ts';

test('a copy with the objects that Velero omits waits for its own identity', {
  skip: skip || withoutMinio,
}, async (t) => {
  t.diagnostic(await runProgram('copies.ts', 'everything'));
});
