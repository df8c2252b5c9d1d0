import { it } from 'node:test';
import { assertScenariosPass, skip } from '../../support/cluster/pods-run.ts';

it('a cluster in pods loses no write when mysqld is killed or its pod is deleted', {
  skip,
}, async () => {
  await assertScenariosPass([
    'mysqld of the primary killed',
    'pod of the primary deleted by force',
  ]);
});
