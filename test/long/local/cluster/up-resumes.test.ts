/** `radondb up` on a data folder that has been stopped. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { manifest, Site } from '../../../support/sites/site.ts';

const runtime = new DemoCluster({}, { settings: 'default' });
const config = { lower_case_table_names: 1 };
const spec = { replicas: 1, tls: { mode: 'required' }, mysql: { version: '9.7', config } };
const site = new Site('demo', { runtime, spec });
const specs = async () =>
  (await site.list('mysqlclusters')).map(({ metadata, spec }) => [metadata.name, spec]);

async function resume(): Promise<void> {
  const stored = await specs();
  await runtime.ok('down');
  await runtime.ok('up', '--detach', '--timeout', '220s');
  assert.deepEqual(await specs(), stored);
}

before(() => site.up());
after(() => runtime.close());

test('without a file, it keeps the spec and what was changed through the API', async () => {
  await site.change({ mysql: { config: { max_connections: 77 } } });
  await resume();
  await runtime.eventually(
    'the setting',
    async () => (await runtime.sql('SELECT @@max_connections')) === '77',
  );
  assert.equal(await runtime.sql('SELECT @@require_secure_transport'), '1');
});

test('a file cannot drop a fixed setting, and keeps the series that it omits', async () => {
  const stored = await specs();
  const { mysqldPid } = (await runtime.member('demo-0')).local;
  site.spec = { ...spec, mysql: { version: '9.7' } };
  await assert.rejects(site.up(), /lower_case_table_names.*Nothing was changed/s);
  site.spec = { ...spec, mysql: { config } };
  await site.up();
  assert.deepEqual(await specs(), stored);
  assert.equal((await runtime.member('demo-0')).local.mysqldPid, mysqldPid);
});

test('it waits for a cluster that no file names, and not for a hibernated one', async () => {
  await runtime.ok('scale', 'demo', '0');
  await resume();
  await site.create(manifest('MysqlCluster', 'other', { replicas: 1 }));
  await resume();
  assert.match(await runtime.ok('mysql', 'other', '--', '-e', 'SELECT 6 * 7'), /42/);
});
