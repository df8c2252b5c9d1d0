import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { test } from 'node:test';
import { dataFolderLayout } from '@radondb/local-runtime';
import { serveControl } from '../../local-runtime/src/control/server.ts';
import { fakeApi } from './fake-api.ts';
import { runCli } from './run-cli.ts';
import { stoppedCluster } from './stopped-cluster.ts';
import { temporaryFolder } from './temporary-folder.ts';

/** Runs `radondb switchover` where the agents would accept it and the controller refuses it. */
async function switchOver(t, { spec = {}, status = {}, state = 'Refused', isKube = false }) {
  const data = temporaryFolder(t);
  await stoppedCluster(data);
  const layout = dataFolderLayout(data);
  const metadata = { name: 'demo', namespace: 'default', uid: 'u', resourceVersion: '1' };
  const cluster = { apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', metadata, spec, status };
  const asked = [];
  // The status shows a switchover only at the third look after it.
  let staleLooks = 3;
  const progress = () =>
    asked.length > 0 && --staleLooks <= 0
      ? { primary: 'demo-1', epoch: 2 }
      : { primary: 'demo-0', epoch: 1 };
  const control = await serveControl(layout, {
    info: () => ({}),
    clusters: () => [{ ...cluster, status: { ...status, ...progress() } }],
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
      operations = [{ operation: 'switchover', id, state, epoch: 2, message: 'Not now.' }];
    }
    return [200, { ...cluster, status: { operations, ...(isKube && progress()) } }];
  });
  copyFileSync(kubeconfig, layout.kubeconfig);
  try {
    const place = isKube ? ['--kubeconfig', kubeconfig] : ['--data', data];
    return { ...(await runCli(['switchover', 'demo', ...place])), asked, staleLooks };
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

for (const [how, cluster] of Object.entries({
  'by the agents': {},
  'by the local controller': { spec: { primary: {} }, state: 'Done' },
  'in Kubernetes': { isKube: true, state: 'Done' },
})) {
  test(`a switchover ${how} returns when the status shows the new primary`, async (t) => {
    const { code, err, staleLooks } = await switchOver(t, cluster);
    assert.equal(code, 0, err);
    assert.equal(staleLooks, 0);
  });
}
