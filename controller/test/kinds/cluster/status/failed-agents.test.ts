import assert from 'node:assert/strict';
import { test } from 'node:test';
import { objectKey } from '@radondb/kube/clusters';
import { failedAgentConditions } from '../../../../src/kinds/cluster/status/failed-agents.ts';

const LOOPING = { waiting: { reason: 'CrashLoopBackOff' } };

function stalledBy(state, terminated, { report = null, conditions = [] } = {}) {
  const containerStatuses = [{ name: 'mysql', state, lastState: { terminated } }];
  const pod = { status: { conditions, containerStatuses } };
  const objects = new Map([[objectKey('Pod', 'demo-0'), pod]]);
  const reports = new Map([['demo-0', report]]);
  return failedAgentConditions({ objects, reports }, [{ name: 'demo-0' }])[0]?.message;
}

test('an agent that refuses to start stalls the cluster, also while it tries again', () => {
  for (const state of [LOOPING, { running: {} }])
    assert.equal(stalledBy(state, { exitCode: 78, message: 'why' }), 'demo-0 cannot start: why.');
  assert.match(stalledBy(LOOPING, { exitCode: 78 }), /see the log of its agent/);
});

test('a crash, a single unexplained refusal or a member that has since started does not stall the cluster', () => {
  const refusal = { exitCode: 78, message: 'why' };
  const conditions = [{ type: 'Ready', status: 'True' }];
  assert.equal(stalledBy(LOOPING, { exitCode: 1, message: 'why' }), undefined);
  assert.equal(stalledBy({ running: {} }, { exitCode: 78 }), undefined);
  assert.equal(stalledBy({ running: {} }, refusal, { report: {} }), undefined);
  assert.equal(stalledBy({ running: {} }, refusal, { conditions }), undefined);
});
