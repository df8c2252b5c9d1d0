import { test } from 'node:test';
import { whyNoTool } from '../../../e2e/gitops/tool.ts';
import { withoutMinio } from '../../../support/backup/minio.ts';
import { runProgram, skip } from '../../../support/cluster/pods-run.ts';

test('a Velero copy of the production sample harms nothing, and can replace its original', {
  skip: skip || withoutMinio || (await whyNoTool('velero')),
}, async (t) => {
  t.diagnostic(await runProgram('copies.ts', 'velero'));
});
