/** Neither a node drain nor a reinstall upgrades MySQL 8.4 for good. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  withoutBothSeries as skip,
  startOnOldSeries,
} from '../../../support/cluster/upgraded-demo.ts';

const CLUSTERS = '/apis/radondb.com/v1/namespaces/default/mysqlclusters';
const BUDGET = '/apis/policy/v1/namespaces/default/poddisruptionbudgets/demo';

test('a held upgrade allows no eviction, and its retained volumes refuse 9.7', {
  skip,
}, async (t) => {
  const { demo, api, get, patch, until, writer } = await startOnOldSeries(t, {}, { replicas: 1 });
  await patch({ mysql: { version: '9.7', image: null }, upgrade: { holdBeforePrimary: true } });
  await until('the hold', (it) => it.upgrade?.phase === 'Held');
  assert.equal((await api('GET', BUDGET)).spec.maxUnavailable, 0);
  await writer.stop();

  await api('DELETE', `${CLUSTERS}/demo`);
  const spec = { replicas: 1, mysql: { version: '9.7' } };
  await api('POST', CLUSTERS, {
    apiVersion: 'radondb.com/v1',
    kind: 'MysqlCluster',
    metadata: { name: 'demo' },
    spec,
  });
  await demo.eventually('the refusal', async () =>
    /retained volumes have data of MySQL 8.4/.test(
      JSON.stringify((await get('mysqlclusters/demo')).status),
    ),
  );
  const pods = async () => (await api('GET', '/api/v1/namespaces/default/pods')).items;
  await demo.eventually('the former pod to go', async () => (await pods()).length === 0);
  await patch({ mysql: { version: '8.4', image: null } });
  await until('the member', (it) => it.readyMembers === '1/1' && it.primary);
  assert.match(await demo.sql('SELECT @@version'), /^8\.4/);
  writer.assertStored(await demo.sql('SELECT n FROM app.steady'));
});
