/** Which S3 stores an optional restore takes for empty. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withSource } from '@radondb/backup/restore';
import { startsEmpty } from '../../../agent/src/features/backup/restore/empty-start.ts';
import { startMinio, withoutMinio } from '../../support/backup/minio.ts';

test('only a bucket that can be listed counts as empty', { skip: withoutMinio }, async (t) => {
  const minio = await startMinio();
  t.after(() => minio.stop());
  const access = { volumeDir: undefined, signal: t.signal };
  const sourceOf = ({ bucket = minio.bucket, secret = minio.credentials.secretAccessKey }) => ({
    store: { s3: { ...minio.settings.s3, bucket, credentialsSecret: 'keys' } },
    credentials: {
      AWS_ACCESS_KEY_ID: minio.credentials.accessKeyId,
      AWS_SECRET_ACCESS_KEY: secret,
    },
    namespace: 'shop',
    name: 'db',
  });
  const check = (changes = {}) => {
    const request = { source: sourceOf(changes), bootstrap: { mayStartEmpty: true } };
    return withSource(request.source, access, (store) => startsEmpty(store, request, access));
  };
  const put = (key) => withSource(sourceOf({}), access, (it) => it.put(key, Buffer.from('x')));

  await put('shop/db2/c/binlog/segment');
  assert.equal(await check(), true);
  await assert.rejects(check({ bucket: 'missing' }), { code: 'STORE_MISCONFIGURED' });
  await assert.rejects(check({ secret: 'wrong' }), { code: 'STORE_CREDENTIALS' });
  await put('shop/db/c/binlog/segment');
  assert.equal(await check(), false);
  await minio.kill();
  await assert.rejects(check(), { code: 'STORE_UNAVAILABLE' });
});
