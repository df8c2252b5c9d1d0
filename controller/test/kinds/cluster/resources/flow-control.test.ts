import assert from 'node:assert/strict';
import { test } from 'node:test';
import { applyDefaults } from '@radondb/api';
import { clusterConfig } from '../../../../src/kinds/cluster/resources/config-map.ts';
import { modelOf } from '../../../../src/kinds/cluster/resources/model-of.ts';

function configWith(defaultsVersion, flowControl) {
  const cluster = applyDefaults({ metadata: { name: 'demo' }, spec: { ha: { flowControl } } });
  const model = modelOf({
    cluster,
    persisted: { clusterId: 'c', members: [], readers: null, bootstrap: true, defaultsVersion },
    secrets: { tls: null, credentials: null },
    operator: { agentImage: 'agent', namespace: 'n', mysqlImages: { '9.7': 'mysql' } },
  });
  return clusterConfig(model);
}

test('flow control is on for new clusters only, unless the spec decides', () => {
  assert.equal(configWith(1).flowControl, undefined);
  assert.deepEqual(configWith(2).flowControl, { maxCatchUpMs: 1_000 });
  assert.deepEqual(configWith(1, { enabled: true }).flowControl, { maxCatchUpMs: 1_000 });
  assert.deepEqual(configWith(2, { maxCatchUp: '30s' }).flowControl, { maxCatchUpMs: 30_000 });
  assert.equal(configWith(2, { enabled: false, maxCatchUp: '30s' }).flowControl, undefined);
});

test('a change of flow control restarts nothing', () => {
  const [off, on] = [configWith(1), configWith(1, { enabled: true })];
  assert.equal(on.restartRevision, off.restartRevision);
  assert.notEqual(on.dynamicRevision, off.dynamicRevision);
});
