import { it } from 'node:test';
import { assertScenariosPass, skip } from '../../../support/cluster/pods-run.ts';

it('host restrictions hold through the proxies of pods', { skip }, async () => {
  await assertScenariosPass(['host restrictions']);
});
