/** Answers that the emulators cannot give, and workload identity, played by servers on loopback. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { setDefaultCACertificates } from 'node:tls';
import { pathToFileURL } from 'node:url';
import { openStore } from '@radondb/backup/store';
import { bundleProgram } from '@radondb/binaries/bundle';
import { aFolder, collect, inChunks } from '../../../lib/backup/test/backups/chunks.ts';
import { AGENT } from '../../../scripts/src/images/product.ts';
import { CURRENT_ROOT } from '../../compatibility/released.ts';
import { aGcsKey } from '../../support/backup/cloud-stores.ts';

const MIB = 1024 ** 2;
const X = Buffer.from('x');
const CREDENTIALS = {
  azure: { AZURE_STORAGE_SAS_TOKEN: 'sv=1&sig=very-secret' },
  gcs: { 'credentials.json': aGcsKey() },
};

/** `answer` gets the request with its whole body. */
async function serve(t, answer, tls = undefined) {
  const handle = (request, response) =>
    void collect(request).then(
      (body) => answer(Object.assign(request, { body }), response),
      () => {},
    );
  const server = tls === undefined ? createServer(handle) : createSecureServer(tls, handle);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return `${tls === undefined ? 'http' : 'https'}://127.0.0.1:${server.address().port}`;
}

function settingsOf(kind, url) {
  const azure = { account: 'account', container: 'backups', endpoint: `${url}/account` };
  return kind === 'azure' ? { azure } : { gcs: { bucket: 'backups', endpoint: url } };
}

async function open(t, kind, answer, options = {}, access = { credentials: CREDENTIALS[kind] }) {
  return await openStore(settingsOf(kind, await serve(t, answer)), access, options);
}

const json = (response, status, body) =>
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
const xml = (response, status, body, headers = {}) =>
  response.writeHead(status, { 'content-type': 'application/xml', ...headers }).end(body);
const refuse = {
  azure: (response, status, code) =>
    xml(response, status, `<Error><Code>${code}</Code><Message>No.</Message></Error>`, {
      'x-ms-error-code': code,
    }),
  gcs: (response, code, message) => json(response, code, { error: { code, message } }),
};
const accept = {
  azure: (response) => response.writeHead(201).end(),
  gcs: (response) => json(response, 200, {}),
};

for (const [kind, status, text, code, message] of [
  ['azure', 403, 'AuthenticationFailed', 'STORE_CREDENTIALS', /is wrong or has expired/],
  ['azure', 403, 'AuthorizationPermissionMismatch', 'STORE_DENIED', /Blob Data Contributor/],
  ['azure', 404, 'ContainerNotFound', 'STORE_MISCONFIGURED', /container does not exist/],
  ['azure', 409, 'BlobImmutableDueToPolicy', 'STORE_DENIED', /immutability policy/],
  ['azure', 409, 'BlobArchived', 'STORE_DENIED', /archive tier/],
  ['azure', 503, 'ServerBusy', 'STORE_UNAVAILABLE', /throttling/],
  ['gcs', 401, 'Invalid Credentials', 'STORE_CREDENTIALS', /invalid or has expired/],
  ['gcs', 403, 'a does not have storage.objects.get access', 'STORE_DENIED', /objectUser/],
  ['gcs', 403, "It is subject to bucket's retention policy", 'STORE_DENIED', /policy protects/],
  ['gcs', 403, 'It is under active Temporary hold', 'STORE_DENIED', /a hold protects/],
  ['gcs', 404, 'The specified bucket does not exist.', 'STORE_MISCONFIGURED', /: the bucket does/],
  ['gcs', 429, 'Slow down', 'STORE_UNAVAILABLE', /throttling/],
]) {
  test(`${kind}: ${status} ${text}`, async (t) => {
    const store = await open(t, kind, (_request, response) => refuse[kind](response, status, text));
    await Promise.all(
      [
        store.put('a', X),
        store.put('a', inChunks(Buffer.alloc(9 * MIB))),
        collect(store.get('a')),
        store.folders(''),
        store.delete('a'),
      ].map((call) => assert.rejects(call, { code, message })),
    );
  });
}

for (const kind of ['azure', 'gcs']) {
  test(`${kind}: a listing starts at its key, and not at the start of the folder`, async (t) => {
    const starts = [];
    const store = await open(t, kind, ({ url }, response) => {
      const query = new URL(url, 'http://127.0.0.1').searchParams;
      starts.push(query.get(kind === 'azure' ? 'startFrom' : 'startOffset'));
      if (kind === 'gcs') return json(response, 200, {});
      xml(response, 200, '<EnumerationResults><Blobs/><NextMarker/></EnumerationResults>');
    });
    assert.deepEqual(await Array.fromAsync(store.list('a/', { startAfter: 'a/5' })), []);
    assert.deepEqual(starts, ['a/5']);
  });

  test(`${kind}: a request that hangs or is canceled closes its connection`, async (t) => {
    const closed = [];
    const hang = ({ socket }) => closed.push(new Promise((done) => socket.on('close', done)));
    const store = await open(t, kind, hang, { idleTimeoutMs: 500 });
    const expected = { code: 'STORE_UNAVAILABLE', message: /timed out/ };
    const calls = [
      store.put('a', X),
      collect(store.get('a')),
      store.folders(''),
      store.delete('a'),
    ];
    await Promise.all(calls.map((call) => assert.rejects(call, expected)));
    const signal = AbortSignal.timeout(100);
    await assert.rejects(store.folders('', { signal }), { name: 'TimeoutError' });
    assert.ok(closed.length > 0);
    await Promise.all(closed);
  });

  test(`${kind}: a download continues after a reset and a stall`, async (t) => {
    const bytes = randomBytes(3 * MIB);
    const versions = [];
    const answer = ({ headers, url }, response) => {
      const from = Number(/\d+/.exec(headers['x-ms-range'] ?? headers.range ?? '0')[0]);
      versions.push(headers['if-match'] ?? /generation=(\d+)/.exec(url)?.[1]);
      const about = { etag: '7', 'x-goog-generation': '7', 'content-length': bytes.length - from };
      response.writeHead(from === 0 ? 200 : 206, about);
      if (versions.length > 2) return response.end(bytes.subarray(from));
      const isFirst = versions.length === 1;
      response.write(bytes.subarray(from, from + MIB), () => isFirst && response.destroy());
    };
    const store = await open(t, kind, answer, { idleTimeoutMs: 1_000 });
    assert.ok((await collect(store.get('a'))).equals(bytes));
    assert.deepEqual(versions, [undefined, '7', '7']);
  });

  test(`${kind}: a slow reader holds back the store, and can leave early`, async (t) => {
    let [sent, requests, closed] = [0, 0, null];
    const answer = (_request, response) => {
      requests += 1;
      closed = once(response, 'close');
      const more = () => {
        sent += 1;
        response.write(Buffer.alloc(MIB));
      };
      response.writeHead(200, { etag: '7', 'content-length': 2 ** 40 }).on('drain', more);
      more();
    };
    const store = await open(t, kind, answer, { idleTimeoutMs: 1_000 });
    let chunks = 0;
    for await (const _chunk of store.get('a')) {
      chunks += 1;
      if (chunks === 1) await sleep(1_500);
      if (chunks === 100) break;
    }
    await closed;
    assert.deepEqual([requests, sent < 64], [1, true], `${sent} MiB were sent`);
  });

  test(`${kind}: a rotated Secret is used by the next attempt`, async (t) => {
    const credentialsDir = await aFolder(t);
    const [[name, first]] = Object.entries(CREDENTIALS[kind]);
    const mount = (value) => writeFile(join(credentialsDir, name), `${value}\r\n`);
    await mount(first);
    const answer = async ({ url, headers }, response) => {
      const claims = Buffer.from(headers.authorization?.split('.')[1] ?? '', 'base64url');
      if (`${url}${claims}`.includes('rotated')) return accept[kind](response);
      await mount(kind === 'azure' ? '?sv=1&sig=rotated' : aGcsKey('rotated@project.invalid'));
      refuse[kind](response, kind === 'azure' ? 403 : 401, 'AuthenticationFailed');
    };
    const retries = [];
    const onRetry = ({ code }) => retries.push(code);
    await (await open(t, kind, answer, { onRetry }, { credentialsDir })).put('a', X);
    assert.deepEqual(retries, ['STORE_CREDENTIALS']);
  });

  test(`${kind}: the page of a proxy is not an empty listing`, async (t) => {
    const page = (_request, response) =>
      response.writeHead(200, { 'content-type': 'text/html' }).end('<html>Sign in</html>');
    await assert.rejects((await open(t, kind, page)).folders(''), { name: 'StoreError' });
  });
}

test('a wrong Secret is named, and never quoted', async (t) => {
  const external = JSON.stringify({ type: 'external_account', token_url: 'very-secret' });
  for (const [kind, credentials, message] of [
    ['azure', {}, /exactly one of the keys AZURE_STORAGE_KEY and AZURE_STORAGE_SAS_TOKEN/],
    ['azure', { AZURE_STORAGE_KEY: 'AccountKey=very-secret;' }, /is not an account key/],
    ['azure', { AZURE_STORAGE_SAS_TOKEN: 'https://a/b?sig=very-secret' }, /is not a SAS token/],
    ['azure', CREDENTIALS.azure, /unreachable/],
    ['gcs', {}, /credentials.json of the credentialsSecret is missing/],
    ['gcs', { 'credentials.json': '{very-secret' }, /not the JSON key of a service account/],
    ['gcs', { 'credentials.json': external }, /not the JSON key of a service account/],
    ['gcs', { CLOUDSDK_AUTH_ACCESS_TOKEN: 'very-secret' }, /unreachable/],
  ]) {
    const store = await open(t, kind, ({ socket }) => socket.destroy(), {}, { credentials });
    const error = await store.folders('').catch((it) => it);
    assert.match(error.message, message);
    assert.doesNotMatch(error.message, /very-secret/);
  }
});

test('azure: versioning, soft delete and a hierarchical namespace are noticed', async (t) => {
  const versioned = (_request, response) => response.writeHead(201, { 'x-ms-version-id': 1 }).end();
  const first = await open(t, 'azure', versioned);
  await first.put('a', X);
  const soft = (_request, response) =>
    response.writeHead(202, { 'x-ms-delete-type-permanent': 'false' }).end();
  const second = await open(t, 'azure', soft);
  await second.delete('a');
  assert.deepEqual([first.keepsVersions, second.keepsVersions], [true, true]);
  const folder =
    '<EnumerationResults><Blobs><Blob><Name>a</Name><Properties/><Metadata><hdi_isfolder>true</hdi_isfolder></Metadata></Blob></Blobs></EnumerationResults>';
  const third = await open(t, 'azure', (_request, response) => xml(response, 200, folder));
  await assert.rejects(Array.fromAsync(third.list('')), /hierarchical namespace/);
});

test('azure: 1 TB fits the limit of blocks, and at most three are in memory', async (t) => {
  const sizes = [];
  const answer = async ({ url, body }, response) => {
    await sleep(50);
    if (url.includes('blockid')) sizes.push(body.length);
    accept.azure(response);
  };
  async function* body() {
    for (let mib = 0; mib < 200; mib += 1) {
      assert.ok(mib <= (sizes.length + 3) * 24, `${mib} MiB were read`);
      yield Buffer.alloc(MIB);
    }
  }
  await (await open(t, 'azure', answer)).put('a', body(), { maxBytes: 2 ** 40 });
  assert.equal(Math.max(...sizes), 24 * MIB);
  assert.ok(2 ** 40 / (24 * MIB) < 50_000);
});

test('gcs: parts are repeated after a lost answer and a partial write', async (t) => {
  let [stored, parts, digest] = [Buffer.alloc(0), 0, null];
  const answer = ({ method, headers, body, socket }, response) => {
    if (method === 'POST')
      return response.writeHead(200, { location: `http://${headers.host}/s?upload_id=1` }).end();
    parts += 1;
    const [, from, total] = /(\d+)-\d+\/(.+)/.exec(headers['content-range']);
    const kept = parts === 3 ? body.subarray(0, MIB) : body;
    stored = Buffer.concat([stored, kept.subarray(stored.length - Number(from))]);
    digest = headers['x-goog-hash'];
    if (parts === 1 || parts === 5) return socket.destroy();
    if (stored.length === Number(total)) return accept.gcs(response);
    response.writeHead(308, { range: `bytes=0-${stored.length - 1}` }).end();
  };
  const bytes = randomBytes(17 * MIB);
  await (await open(t, 'gcs', answer)).put('a', inChunks(bytes));
  assert.ok(stored.equals(bytes));
  assert.deepEqual([parts, digest], [6, `md5=${createHash('md5').update(bytes).digest('base64')}`]);
});

/** It stores the first write, loses the answer, and refuses every later write. */
async function aLockedStore(t, kind, content, { isOurs = true, losesAnswer = true } = {}) {
  let isLocked = !losesAnswer;
  const answer = ({ method, url, socket }, response) => {
    if (/blockid|partNumber/.test(url))
      return response.writeHead(kind === 's3' ? 200 : 201, { etag: '1' }).end();
    if (url.includes('?uploads')) return xml(response, 200, '<R><UploadId>1</UploadId></R>');
    if (method === 'GET') {
      const stored = isOurs ? content : Buffer.alloc(content.length);
      return response.writeHead(200, { etag: '7', 'content-length': stored.length }).end(stored);
    }
    if (!isLocked) {
      isLocked = true;
      return socket.destroy();
    }
    if (kind === 'gcs') return refuse.gcs(response, 403, 'retention policy');
    refuse.azure(response, 409, kind === 's3' ? 'FileImmutable' : 'BlobImmutableDueToPolicy');
  };
  if (kind !== 's3') return await open(t, kind, answer);
  const s3 = { bucket: 'backups', region: 'here', endpoint: await serve(t, answer) };
  const credentials = { AWS_ACCESS_KEY_ID: 'a', AWS_SECRET_ACCESS_KEY: 'b' };
  const store = await openStore({ s3 }, { credentials });
  t.after(() => store.close());
  return store;
}

for (const [kind, mib] of [
  ['gcs', 1],
  ['azure', 1],
  ['azure', 9],
  ['s3', 1],
  ['s3', 9],
]) {
  test(`${kind}: a locked bucket loses the answer to a write of ${mib} MiB`, async (t) => {
    const content = randomBytes(mib * MIB);
    const put = async (options) =>
      (await aLockedStore(t, kind, content, options)).put('a', inChunks(content));
    await put();
    await assert.rejects(put({ isOurs: false }), { code: 'STORE_DENIED' });
    await assert.rejects(put({ losesAnswer: false }), { code: 'STORE_DENIED' });
  });
}

/** Workload identity exists only in pods, so it is tested with the bundles of the image. */
async function bundledOpenStore(t) {
  const folder = await aFolder(t);
  const stores = { source: 'lib/backup/src/store/index.ts', file: 'stores.mjs' };
  for (const program of [stores, ...AGENT.programs.filter(({ provides }) => provides)])
    await writeFile(join(folder, program.file), (await bundleProgram(CURRENT_ROOT, program)).code);
  return (await import(pathToFileURL(join(folder, stores.file)).href)).openStore;
}

test('gcs: workload identity takes one token from the metadata server', async (t) => {
  const seen = [];
  let isBound = false;
  const url = await serve(t, ({ url: path, headers }, response) => {
    response.setHeader('metadata-flavor', 'Google');
    if (!isBound) return response.writeHead(404).end('No such account');
    seen.push(headers.authorization ?? path);
    json(response, 200, { access_token: 'of-the-pod', expires_in: 3_600 });
  });
  // This variable takes precedence over all other ways to find the metadata server.
  process.env['GCE_METADATA_IP'] = url;
  const store = await (await bundledOpenStore(t))(settingsOf('gcs', url), {});
  const expected = { code: 'STORE_CREDENTIALS', message: /the pod has no workload identity/ };
  await assert.rejects(store.put('a', X), expected);
  isBound = true;
  for (const key of ['a', 'b']) await store.put(key, X);
  const path = '/computeMetadata/v1/instance/service-accounts/default/token';
  assert.deepEqual(seen, [path, 'Bearer of-the-pod', 'Bearer of-the-pod']);
});

test("azure: workload identity exchanges the pod's token", async (t) => {
  const folder = await aFolder(t);
  const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=a';
  const output = '-addext subjectAltName=IP:127.0.0.1 -keyout key -out cert';
  execFileSync('openssl', `${request} ${output}`.split(' '), { cwd: folder, stdio: 'ignore' });
  const [cert, key] = await Promise.all(['cert', 'key'].map((it) => readFile(join(folder, it))));
  setDefaultCACertificates([cert]);
  await writeFile(join(folder, 'token'), 'of-kubernetes');
  const seen = [];
  let isFederated = false;
  const answer = ({ url: path, headers, body }, response) => {
    const base = `${url}/tenant/oauth2/v2.0`;
    if (path.includes('openid-configuration')) {
      const endpoints = { token_endpoint: `${base}/token`, authorization_endpoint: `${base}/a` };
      return json(response, 200, { ...endpoints, issuer: `${url}/tenant/v2.0`, jwks_uri: base });
    }
    if (!isFederated)
      return json(response, 400, { error: 'invalid_client', error_description: 'AADSTS700213' });
    seen.push(headers.authorization ?? new URLSearchParams(`${body}`).get('client_assertion'));
    if (headers.authorization !== undefined) return accept.azure(response);
    json(response, 200, { token_type: 'Bearer', access_token: 'of-entra', expires_in: 3_600 });
  };
  const url = await serve(t, answer, { cert, key });
  process.env['AZURE_AUTHORITY_HOST'] = `${url}/`;
  delete process.env['AZURE_FEDERATED_TOKEN_FILE'];
  const bundled = await bundledOpenStore(t);
  const code = 'STORE_CREDENTIALS';
  await assert.rejects(bundled(settingsOf('azure', url), {}), { code, message: /needs the label/ });
  Object.assign(process.env, {
    AZURE_FEDERATED_TOKEN_FILE: join(folder, 'token'),
    AZURE_TENANT_ID: 'tenant',
    AZURE_CLIENT_ID: 'client',
  });
  const store = await bundled(settingsOf('azure', url), {});
  await assert.rejects(store.put('a', X), { code, message: /Entra ID: .*AADSTS700213/ });
  isFederated = true;
  for (const name of ['a', 'b']) await store.put(name, X);
  assert.deepEqual(seen, ['of-kubernetes', 'Bearer of-entra', 'Bearer of-entra']);
});
