import assert from 'node:assert/strict';
import { test } from 'node:test';
import { saveAppliedSpec } from '../src/cluster/applied.ts';
import { upgradeWarnings } from '../src/cluster/upgrade-warnings.ts';
import { dataFolderLayout } from '../src/data-folder/layout.ts';
import { temporaryFolder } from './temporary-folder.ts';

const aCluster = (mysql) => ({
  apiVersion: 'radondb.com/v1',
  kind: 'MysqlCluster',
  metadata: { name: 'demo' },
  spec: { mysql },
});

test('only a file that upgrades a cluster gets the warning about foreign keys', async (t) => {
  const layout = dataFolderLayout(temporaryFolder(t));
  const warning = async (mysql) => String(await upgradeWarnings(layout, [aCluster(mysql)]));
  assert.equal(await warning({ version: '9.7' }), '');
  await saveAppliedSpec(layout, aCluster({ version: '8.4' }));
  assert.equal(await warning({}), '');
  assert.match(await warning({ version: '9.7' }), /^demo: .*innodb_native_foreign_keys/);
});
