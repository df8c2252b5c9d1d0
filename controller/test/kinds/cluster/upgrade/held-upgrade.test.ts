import assert from 'node:assert/strict';
import { test } from 'node:test';
import { POD_DISRUPTION_BUDGETS as BUDGETS } from '@radondb/kube/resources';
import { condition, restarts } from '../support/a-running-cluster.ts';
import { anOldCluster } from './upgrade-world.ts';

const ENDS = {
  finished: { upgrade: { holdBeforePrimary: false } },
  'rolled back': { mysql: { version: '8.4', image: 'mysql:8.4' } },
};

for (const [end, spec] of Object.entries(ENDS))
  test(`a held upgrade forbids evictions, but not its own restarts, until it is ${end}`, async () => {
    const world = await anOldCluster();
    const allowed = () => world.get(BUDGETS, 'demo').spec.maxUnavailable;
    const settle = world.settle.bind(world);
    world.settle = () => {
      world.edit(BUDGETS, 'demo', { status: { disruptionsAllowed: allowed(), expectedPods: 3 } });
      return settle();
    };
    world.upgrade({ upgrade: { holdBeforePrimary: true } });
    const held = await world.run();
    assert.deepEqual(
      [held.upgrade.phase, allowed(), condition(held, 'DisruptionAllowed')],
      ['Held', 0, 'False UpgradeHeld'],
    );
    world.upgrade({}, 'mysql:9.7.5');
    await world.run();
    assert.deepEqual([restarts(world).length, allowed()], [4, 0]);
    world.spec(spec);
    assert.deepEqual([(await world.run()).upgrade, allowed()], [undefined, 1]);
  });
