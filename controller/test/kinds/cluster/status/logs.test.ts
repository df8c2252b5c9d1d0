import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CAPABILITIES } from '@radondb/api/agent-protocol';
import { CONFIG_MAPS } from '@radondb/kube/resources';
import { describeMissingLogs } from '../../../../src/kinds/cluster/status/logs.ts';
import { aRunningCluster, condition, restarts } from '../support/a-running-cluster.ts';
import { converge } from '../support/reconcile-once.ts';
import { at } from '../support/world.ts';

test('switching logs reaches the agents and restarts nothing', async () => {
  const world = await aRunningCluster();
  world.spec({ logs: { slow: { enabled: true, threshold: '1s' }, audit: { enabled: true } } });
  const { status } = await converge(world);
  // The simulated agents report no capabilities, like those of the first release.
  assert.equal(condition(status, 'ConfigApplied'), 'False LogsNeedRestart');
  const config = JSON.parse(at(world.get(CONFIG_MAPS, 'demo-config'), 'data', 'cluster.json'));
  assert.deepEqual([config.logs.audit, config.mysql.config.long_query_time], [true, 1]);
  assert.deepEqual(restarts(world), []);
});

test('members whose agent cannot write a wanted log are named', () => {
  const reports = new Map([
    ['demo-0', { capabilities: CAPABILITIES }],
    ['demo-1', {}],
    ['demo-2', null],
  ]);
  const audited = { spec: { logs: { audit: { enabled: true } } } };
  assert.match(describeMissingLogs(audited, reports), /^The agent of demo-1 is older/);
  assert.equal(describeMissingLogs({ spec: {} }, reports), null);
});
