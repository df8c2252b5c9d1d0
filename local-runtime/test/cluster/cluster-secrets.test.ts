import assert from 'node:assert/strict';
import { readFileSync, rmSync, statSync, utimesSync } from 'node:fs';
import { test } from 'node:test';
import { saveClusterSecrets } from '../../src/cluster/cluster-secrets.ts';
import { clusterLayout, dataFolderLayout } from '../../src/data-folder/layout.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const secrets = {
  application: { user: 'app', password: 'first', database: 'app' },
  caPem: 'ca',
  mysqlCaPem: 'mysql ca',
  operator: { certPem: 'certificate', keyPem: 'key' },
  proxy: null,
};

test('only the files that have changed or are missing are written again', async (t) => {
  const files = clusterLayout(dataFolderLayout(temporaryFolder(t)), 'demo');
  const tls = await saveClusterSecrets(files, secrets, 3306);
  const paths = [...Object.values(tls), files.caFile, files.clientFile, files.credentialsFile];
  for (const path of paths) utimesSync(path, 0, 0);
  const written = () => paths.filter((path) => statSync(path).mtimeMs > 0);

  await saveClusterSecrets(files, secrets, 3306);
  assert.deepEqual(written(), []);

  rmSync(tls.keyFile);
  const application = { ...secrets.application, password: 'second' };
  await saveClusterSecrets(files, { ...secrets, application }, 3306);
  assert.deepEqual(written(), [tls.keyFile, files.clientFile, files.credentialsFile]);
  assert.match(readFileSync(files.clientFile, 'utf8'), /second/);
  for (const path of written()) assert.equal(statSync(path).mode & 0o777, 0o600);
});
