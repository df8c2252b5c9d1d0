import { it } from 'node:test';
import { assertScenariosPass, skip } from '../../../support/pods-run.ts';

it('a binlog consumer follows a failover through the Service', { skip }, async () => {
  await assertScenariosPass(['binlog consumer']);
});
