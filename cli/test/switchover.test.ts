import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { test } from 'node:test';
import { boxLayout } from '@radondb/box';
import { serveControl } from '../../box/src/control/server.ts';
import { fakeApi } from './fake-api.ts';
import { runCli } from './run-cli.ts';
import { stoppedCluster } from './stopped-cluster.ts';
import { temporaryFolder } from './temporary-folder.ts';

/** Runs `radondb switchover` where the agents would accept it and the controller refuses it. */
async function switchOver(t, { spec = {}, status = {} }) {
  const data = temporaryFolder(t);
  await stoppedCluster(data);
  const layout = boxLayout(data);
  const metadata = { name: 'demo', namespace: 'default', uid: 'u', resourceVersion: '1' };
  const cluster = { apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', metadata, spec, status };
  const asked = [];
  const control = await serveControl(layout, {
    info: () => ({}),
    clusters: () => [cluster],
    switchover: () => {
      asked.push('agents');
      return { from: 'demo-0', to: 'demo-1', epoch: 2, writesShutMs: 50 };
    },
  });
  let operations = [];
  const kubeconfig = await fakeApi(t, ({ method, body }) => {
    if (method === 'PATCH') {
      asked.push('controller');
      const id = /\d{4}-[\dT:.-]+Z-[\da-f]{6}/.exec(body)[0];
      operations = [{ operation: 'switchover', id, state: 'Refused', message: 'Not now.' }];
    }
    return [200, { ...cluster, status: { operations } }];
  });
  copyFileSync(kubeconfig, layout.kubeconfig);
  try {
    return { ...(await runCli(['switchover', 'demo', '--data', data])), asked };
  } finally {
    await control.close();
  }
}

test('a local switchover needs no API server when the controller has nothing to check', async (t) => {
  const status = {
    conditions: [{ type: 'ConfigApplied', status: 'True', reason: 'AllCurrent' }],
    operations: [{ operation: 'restart-member', state: 'Done' }],
  };
  const { out, asked } = await switchOver(t, { spec: { paused: false }, status });
  assert.deepEqual(asked, ['agents']);
  assert.match(out, /demo-0 → demo-1/);
});

for (const [when, cluster] of Object.entries({
  'the cluster is paused': { spec: { paused: true } },
  'spec.primary is set': { spec: { primary: {} } },
  'the spec is invalid': {
    status: { conditions: [{ type: 'ConfigApplied', status: 'Unknown', reason: 'NotReconciled' }] },
  },
  'another operation is running': {
    status: { operations: [{ operation: 'restart-member', state: 'Running' }] },
  },
})) {
  test(`the controller decides about a local switchover when ${when}`, async (t) => {
    const { code, err, asked } = await switchOver(t, cluster);
    assert.deepEqual(asked, ['controller']);
    assert.match(err, /refused, nothing was changed. Not now/);
    assert.notEqual(code, 0);
  });
}
