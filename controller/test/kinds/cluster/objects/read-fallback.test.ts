import assert from 'node:assert/strict';
import { test } from 'node:test';
import { READS_LABEL, ROLE_LABEL } from '@radondb/api';
import { SERVICES } from '@radondb/kube/resources';
import { aRunningCluster, restarts } from '../support/a-running-cluster.ts';
import { converge } from '../support/reconcile-once.ts';
import { at } from '../support/world.ts';

test('the read Service selects the primary only with readFallback: primary', async () => {
  const world = await aRunningCluster({ ha: { readFallback: 'none' } });
  const outcome = async () => {
    await converge(world);
    const selector = at(world.get(SERVICES, 'demo-replicas'), 'spec', 'selector');
    return [selector[ROLE_LABEL], selector[READS_LABEL]];
  };
  world.spec({ ha: { readFallback: 'primary' } });
  assert.deepEqual(await outcome(), [undefined, 'true']);
  world.spec({ ha: { readFallback: 'replica' } });
  assert.deepEqual(await outcome(), ['replica', undefined]);
  assert.deepEqual(restarts(world), []);
});
