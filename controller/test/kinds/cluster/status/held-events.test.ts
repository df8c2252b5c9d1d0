import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aRunningCluster } from '../support/a-running-cluster.ts';
import { converge } from '../support/reconcile-once.ts';
import { at } from '../support/world.ts';

test('an event scheduler that the owner has disabled is not reported as a hold', async () => {
  const world = await aRunningCluster({ mysql: { config: { event_scheduler: 'DISABLED' } } });
  const finding = (type: string) => ({ type, status: 'True', reason: 'Any', message: '' }) as const;
  world.findings = [finding('EventsHeld'), finding('EventsSuspended')];
  await converge(world);
  const types = at(world.cluster, 'status', 'conditions').map(({ type }) => type);
  assert.deepEqual(
    types.filter((it) => it.startsWith('Events')),
    ['EventsSuspended'],
  );
});
