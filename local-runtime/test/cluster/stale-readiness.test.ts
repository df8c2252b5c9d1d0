import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MysqlCluster } from '@radondb/api';
import { withoutStaleReadiness } from '../../src/cluster/stale-readiness.ts';

test('a cluster that was Ready at shutdown is not Ready until a member has been polled', () => {
  const condition = (type: string) => ({
    type,
    status: 'True',
    reason: 'AllIsWell',
    message: '',
    lastTransitionTime: '2026-12-18T00:00:00Z',
  });
  const cluster = {
    metadata: { name: 'one', namespace: 'default' },
    spec: {},
    status: {
      epoch: 7,
      conditions: ['Ready', 'Available', 'ConfigApplied'].map(condition),
    },
  } as unknown as MysqlCluster;
  const { status } = withoutStaleReadiness(cluster);
  assert.deepEqual(
    status?.conditions?.map(({ type }) => type),
    ['ConfigApplied'],
  );
  assert.equal(status?.epoch, 7);
  const { status: _none, ...fresh } = cluster;
  assert.equal(withoutStaleReadiness(fresh), fresh);
});
