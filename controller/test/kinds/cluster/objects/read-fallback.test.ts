import assert from 'node:assert/strict';
import { test } from 'node:test';
import { READS_LABEL, ROLE_LABEL } from '@radondb/api';
import { CAPABILITIES } from '@radondb/api/agent-protocol';
import { PODS, SERVICES } from '@radondb/kube/resources';
import { aRunningCluster, condition, restarts } from '../support/a-running-cluster.ts';
import { converge } from '../support/reconcile-once.ts';
import { at } from '../support/world.ts';

test('the read Service can select the primary only when all agents label their pods', async () => {
  const world = await aRunningCluster({ ha: { readFallback: 'none' } });
  const outcome = async () => {
    const { status } = await converge(world);
    const selector = at(world.get(SERVICES, 'demo-replicas'), 'spec', 'selector');
    const isIgnored = condition(status, 'ConfigApplied') === 'False AgentTooOld';
    return [selector[ROLE_LABEL], selector[READS_LABEL], isIgnored];
  };
  world.spec({ ha: { readFallback: 'primary' } });
  assert.deepEqual(await outcome(), ['replica', undefined, true]);
  world.capabilities = CAPABILITIES;
  assert.deepEqual(await outcome(), ['replica', undefined, false]);
  for (const { metadata } of world.all(PODS))
    world.edit(PODS, metadata.name, { metadata: { labels: { [READS_LABEL]: 'true' } } });
  assert.deepEqual(await outcome(), [undefined, 'true', false]);
  world.spec({ ha: { readFallback: 'replica' } });
  assert.deepEqual(await outcome(), ['replica', undefined, false]);
  assert.deepEqual(restarts(world), []);
});
