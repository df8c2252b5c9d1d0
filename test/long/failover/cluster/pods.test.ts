import { it } from 'node:test';
import { assertScenariosPass, skip } from '../../../support/cluster/pods-run.ts';

it('a cluster in pods loses no write to killed processes, deleted pods, a lost node or a dead API server', {
  skip,
}, async () => {
  await assertScenariosPass(['--short']);
});
