import { test } from 'node:test';
import { withoutMinio } from '../../../support/backup/minio.ts';
import { runProgram, skip } from '../../../support/cluster/pods-run.ts';

test('a Velero copy does not disturb members that run the agent of 0.4.0', {
  skip: skip || withoutMinio,
}, async (t) => {
  t.diagnostic(await runProgram('copies.ts', 'everything', '9b2771f1'));
});
