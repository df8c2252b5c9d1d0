import { test } from 'node:test';
import { whyNoTool } from '../../../e2e/gitops/tool.ts';
import { withoutMinio } from '../../../support/backup/minio.ts';
import { runProgram, skip } from '../../../support/cluster/pods-run.ts';

test('Flux keeps the changes of the plugin, and restarts nothing', {
  skip: skip || withoutMinio || (await whyNoTool('kustomize-controller')),
}, async (t) => {
  t.diagnostic(await runProgram('flux.ts'));
});
