import { test } from 'node:test';
import { whyNoTool } from '../../../e2e/gitops/tool.ts';
import { withoutMinio } from '../../../support/backup/minio.ts';
import { runProgram, skip } from '../../../support/cluster/pods-run.ts';

test('Argo CD installs, upgrades, changes and restores the production sample', {
  skip: skip || withoutMinio || (await whyNoTool('argocd-core')),
}, async (t) => {
  t.diagnostic(await runProgram('argocd.ts'));
});
