import assert from 'node:assert/strict';
import { test } from 'node:test';
import { validateMysqlCluster } from '../src/index.ts';

test('a CPU limit below one core is accepted with a warning', () => {
  const warned = (resources) => {
    const head = { apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', metadata: { name: 'a' } };
    const { problems, warnings } = validateMysqlCluster({
      ...head,
      spec: { mysql: { resources } },
    });
    assert.deepEqual(problems, []);
    return warnings.map(({ field }) => field);
  };
  for (const cpu of ['999m', '0.5'])
    assert.deepEqual(warned({ limits: { cpu } }), ['spec.mysql.resources.limits.cpu']);
  for (const cpu of [1, '1000m', '2']) assert.deepEqual(warned({ limits: { cpu } }), []);
  assert.deepEqual(warned({ requests: { cpu: '100m' } }), []);
});
