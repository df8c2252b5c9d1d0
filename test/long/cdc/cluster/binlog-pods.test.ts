import { it } from 'node:test';
import { assertScenariosPass, skip } from '../../../support/cluster/pods-run.ts';

it('a binlog consumer follows a failover through the Service', { skip }, async () => {
  await assertScenariosPass(['binlog consumer']);
});
