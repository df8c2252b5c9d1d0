/** `backup list --store` and `backup delete --store` on a versioned bucket of MinIO. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openStore } from '@radondb/backup/store';
import { runCli } from '../../../cli/test/run-cli.ts';
import { aJob, aManifest, idOf, storeBackup } from '../../../lib/backup/test/backups/a-backup.ts';
import { enableVersioning } from '../../../lib/backup/test/backups/versioning.ts';
import { startMinio, withoutMinio } from '../../support/backup/minio.ts';

test('backups are listed and deleted without a cluster', { skip: withoutMinio }, async (t) => {
  const minio = await startMinio();
  t.after(() => minio.stop());
  const store = await openStore({ s3: { ...minio.settings.s3, prefix: 'mysql' } }, minio.mounts);
  t.after(() => store.close());
  await store.delete('absent');
  assert.equal(store.keepsVersions, false);
  await enableVersioning(minio);
  const job = { ...(await aJob(t)), store };
  for (const last of [1, 2]) await storeBackup(t, job, aManifest(last, 3 - last));
  await store.put('probe', new Uint8Array());
  await store.delete('probe');
  assert.equal(store.keepsVersions, true);

  delete process.env['AWS_PROFILE'];
  process.env['AWS_ACCESS_KEY_ID'] = minio.credentials.accessKeyId;
  process.env['AWS_SECRET_ACCESS_KEY'] = minio.credentials.secretAccessKey;
  const env = { AWS_ENDPOINT_URL: minio.endpoint };
  const run = (...args) =>
    runCli(['backup', ...args, '--store', store.description], env, { isPlugin: true });
  const ids = async () => (await run('list')).out.match(/\d{8}T\d{6}Z-\d+/g);
  assert.deepEqual(await ids(), [idOf(1), idOf(2)]);
  assert.match((await run('delete', idOf(1), '--yes')).out, /^Deleted backup .* of shop\/demo/);
  assert.deepEqual(await ids(), [idOf(2)]);
  process.env['AWS_SECRET_ACCESS_KEY'] = 'mistyped';
  assert.match((await run('list')).err, /the secret access key is wrong/);
});
