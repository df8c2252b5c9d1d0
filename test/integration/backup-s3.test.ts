/** The S3 adapter against MinIO, and against a local stand-in for answers that MinIO cannot give. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomBytes, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { openStore } from '@radondb/backup/store';
import { aFolder, collect, inChunks } from '../../lib/backup/test/backups/chunks.ts';
import { testStoreContract } from '../../lib/backup/test/backups/store-contract.ts';
import { startMinio, withoutMinio } from '../support/backup/minio.ts';

const MIB = 1024 ** 2;
const options = { skip: withoutMinio };
const minio = withoutMinio ? null : await startMinio();
after(() => minio?.stop());

async function open(t, s3 = {}, access = minio.mounts, more = {}) {
  const settings = { s3: { ...minio.settings.s3, prefix: randomUUID(), ...s3 } };
  const store = await openStore(settings, access, more);
  t.after(() => store.close());
  return store;
}

async function aStandIn(t, answer, event = 'request') {
  const server = createServer().on(event, answer).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close().closeAllConnections());
  return { endpoint: `http://127.0.0.1:${server.address().port}` };
}

const keys = (id, secret) => ({
  credentials: { AWS_ACCESS_KEY_ID: id, AWS_SECRET_ACCESS_KEY: secret },
});

testStoreContract(open, options);

test('wrong credentials and a wrong bucket are named', options, async (t) => {
  const { accessKeyId, secretAccessKey } = minio.credentials;
  const cases = [
    [{}, keys('other', secretAccessKey), 'STORE_CREDENTIALS', /does not know the access key ID/],
    [{}, keys(accessKeyId, 'other'), 'STORE_CREDENTIALS', /the secret access key is wrong/],
    [
      {},
      { credentialsDir: await aFolder(t) },
      'STORE_CREDENTIALS',
      /AWS_ACCESS_KEY_ID .* is missing/,
    ],
    [
      { bucket: 'absent' },
      minio.mounts,
      'STORE_MISCONFIGURED',
      /s3:..absent.*bucket does not exist/,
    ],
  ];
  for (const [s3, access, code, message] of cases) {
    const store = await open(t, s3, access);
    await assert.rejects(store.put('a', Buffer.from('x')), { code, message });
  }
});

test('more than 1,000 objects are listed', options, async (t) => {
  const store = await open(t);
  const names = Array.from({ length: 1_020 }, (_, n) => `a/${1_000 + n}`);
  for (let at = 0; at < names.length; at += 20) {
    await Promise.all(names.slice(at, at + 20).map((key) => store.put(key, Buffer.alloc(0))));
  }
  assert.deepEqual(
    (await Array.fromAsync(store.list('a/'))).map(({ key }) => key),
    names,
  );
});

test('a store that hangs, is full or refuses deletes is named', options, async (t) => {
  const refusing = (status, code) => (request, response) =>
    request
      .resume()
      .on('end', () => response.writeHead(status).end(`<Error><Code>${code}</Code></Error>`));
  const hanging = await open(t, await aStandIn(t, () => {}), minio.mounts, { idleTimeoutMs: 200 });
  await assert.rejects(hanging.folders(''), { code: 'STORE_UNAVAILABLE', message: /timed out/ });
  const full = await open(t, await aStandIn(t, refusing(507, 'XMinioStorageFull')));
  await assert.rejects(full.put('a', inChunks(Buffer.alloc(40 * MIB))), { code: 'STORE_FULL' });
  const locked = await open(t, await aStandIn(t, refusing(403, 'AccessDenied')));
  await assert.rejects(locked.delete('a'), { code: 'STORE_DENIED', message: /^Cannot delete s3:/ });
});

test('a large upload that is rejected is not sent, and the cause is named', options, async (t) => {
  const sockets = [];
  // As real stores do, it closes the connection instead of reading a body that it has rejected.
  const rejecting = (request, response) => {
    sockets.push(request.socket);
    response
      .writeHead(403, { connection: 'close' })
      .end('<Error><Code>AccessDenied</Code></Error>');
  };
  const store = await open(t, await aStandIn(t, rejecting, 'checkContinue'));
  await assert.rejects(store.put('a', Buffer.alloc(9 * MIB)), { code: 'STORE_DENIED' });
  assert.equal(sockets.length, 1);
  assert.ok(sockets[0].bytesRead < 4096, `${sockets[0].bytesRead} bytes were sent`);
});

test('a large upload reaches a store that ignores its announcement', options, async (t) => {
  const received = [];
  const silent = async (request, response) => {
    received.push((await collect(request)).length);
    response.end();
  };
  const store = await open(t, await aStandIn(t, silent, 'checkContinue'));
  await store.put('a', Buffer.alloc(9 * MIB));
  assert.deepEqual(received, [9 * MIB]);
});

test(
  'a custom authority is trusted, and server-side encryption is requested',
  options,
  async (t) => {
    const folder = await aFolder(t);
    const request =
      'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=test';
    const output = '-addext subjectAltName=IP:127.0.0.1 -keyout key -out ca.crt';
    execFileSync('openssl', `${request} ${output}`.split(' '), { cwd: folder, stdio: 'ignore' });
    const [cert, key] = await Promise.all(
      ['ca.crt', 'key'].map((it) => readFile(join(folder, it), 'utf8')),
    );
    const env = { MINIO_KMS_SECRET_KEY: `known:${randomBytes(32).toString('base64')}` };
    const secure = await startMinio({ tls: { cert, key }, env });
    t.after(() => secure.stop());
    const { s3 } = secure.settings;
    await assert.rejects((await open(t, s3)).folders(''), /certificate is not trusted/);
    const access = { ...secure.mounts, caDir: folder };
    const bytes = randomBytes(9 * MIB);
    for (const encryption of [{ serverSideEncryption: 'AES256' }, { kmsKeyId: 'known' }]) {
      const store = await open(t, { ...s3, ...encryption }, access);
      await store.put('a', inChunks(bytes));
      assert.ok((await collect(store.get('a'))).equals(bytes));
    }
    // The first server has no key service, so its refusal shows that the header is sent.
    const plain = await open(t, { serverSideEncryption: 'AES256' });
    for (const body of [bytes, inChunks(bytes)]) await assert.rejects(plain.put('a', body), /KMS/);
  },
);

test('transfers outlast an outage and a rotation of the credentials', options, async (t) => {
  const rotated = { accessKeyId: 'rotated-key', secretAccessKey: 'rotated-secret\r\n' };
  // The Secret is updated only after the store has rejected the old key.
  const onRetry = ({ code }) =>
    code === 'STORE_CREDENTIALS' && void minio.mountCredentials(rotated);
  const store = await open(t, {}, minio.mounts, { patienceMs: 60_000, onRetry });
  const restart = async () => {
    await minio.kill();
    await minio.start({ ...rotated, secretAccessKey: 'rotated-secret' });
  };
  const bytes = randomBytes(48 * MIB);
  async function* body() {
    yield bytes.subarray(0, 33 * MIB);
    await restart();
    yield bytes.subarray(33 * MIB);
  }
  await store.put('a', body());
  const chunks = [];
  for await (const chunk of store.get('a')) if (chunks.push(chunk) === 1) await restart();
  assert.ok(Buffer.concat(chunks).equals(bytes));
  await minio.kill();
  await assert.rejects((await open(t)).folders(''), {
    code: 'STORE_UNAVAILABLE',
    message: /ECONNREFUSED/,
  });
});
