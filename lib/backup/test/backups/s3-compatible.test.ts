/** How S3-compatible services differ, played by a server on loopback. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { test } from 'node:test';
import { openStore } from '../../src/store/open-store.ts';
import { inChunks } from './chunks.ts';

process.env['AWS_EC2_METADATA_DISABLED'] = 'true';
const credentials = { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'secret' };
const BYTES = 8 * 1024 ** 2 + 1;

async function aStore(t, answer, options = {}) {
  const server = createServer((request, response) => {
    const { searchParams } = new URL(request.url, 'http://store');
    request.resume().on('end', () => answer(request.method, searchParams, response));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const s3 = { bucket: 'bucket', endpoint: `http://127.0.0.1:${server.address().port}` };
  const store = await openStore({ s3 }, { credentials }, options);
  t.after(() => {
    store.close();
    server.close().closeAllConnections();
  });
  return store;
}

const xml = (name, content) => `<${name}>${content}</${name}>`;
const refuse = (response, status, code) =>
  response.writeHead(status).end(xml('Error', xml('Code', code)));
const keysOf = async (objects) => (await Array.fromAsync(objects)).map(({ key }) => key);

/** Pages of two, by `marker` alone. Like Amazon S3, it sends NextMarker only with a delimiter. */
const listingV1 = (keys) => (_method, query, response) => {
  const isFolders = query.has('delimiter');
  const rest = keys.filter((key) => key > (query.get('marker') ?? ''));
  const page = rest.slice(0, 2);
  const entries = page.map((key) =>
    isFolders ? xml('CommonPrefixes', xml('Prefix', key)) : xml('Contents', xml('Key', key)),
  );
  const next = isFolders ? xml('NextMarker', page.at(-1)) : '';
  response.end(
    xml('ListBucketResult', xml('IsTruncated', rest.length > 2) + next + entries.join('')),
  );
};

test('a store without ListObjectsV2 is listed to the end', async (t) => {
  const keys = ['a/1', 'a/2', 'a/3', 'a/4', 'a/5'];
  const store = await aStore(t, listingV1(keys));
  assert.deepEqual(await keysOf(store.list('a/')), keys);
  assert.deepEqual(await keysOf(store.list('a/', { startAfter: 'a/1' })), keys.slice(1));
  const short = await aStore(t, listingV1(keys.slice(0, 2)));
  assert.deepEqual(await keysOf(short.list('a/', { startAfter: 'a/1' })), ['a/2']);
  const folders = await aStore(t, listingV1(['a/', 'b/', 'c/']));
  assert.deepEqual(await folders.folders(''), ['a', 'b', 'c']);
});

test('a listing that cannot be continued is an error', async (t) => {
  const list = listingV1(['a/1', 'a/2', 'a/3']);
  const store = await aStore(t, (method, _query, response) =>
    list(method, new URLSearchParams(), response),
  );
  await assert.rejects(keysOf(store.list('a/')), {
    code: 'STORE_MISCONFIGURED',
    message: /does not continue a truncated listing/,
  });
});

test('an object that is known to be a little larger than a part takes one request', async (t) => {
  const methods = [];
  const store = await aStore(t, (method, _query, response) => {
    methods.push(method);
    response.end();
  });
  await store.put('a', inChunks(Buffer.alloc(BYTES), 65_536), { maxBytes: BYTES });
  assert.deepEqual(methods, ['PUT']);
});

/** @param complete answers the nth request to complete the upload */
function multipart(storedBytes, complete) {
  let completions = 0;
  return (method, query, response) => {
    if (method === 'HEAD') response.writeHead(200, { 'content-length': storedBytes }).end();
    else if (query.has('uploads'))
      response.end(xml('InitiateMultipartUploadResult', xml('UploadId', 'u')));
    else if (method !== 'POST') response.writeHead(200, { etag: 'part' }).end();
    else complete(++completions, response);
  };
}
const upload = (store) => store.put('a', inChunks(Buffer.alloc(BYTES)));
const losingTheAnswer = (nth, response) =>
  nth === 1 ? response.destroy() : refuse(response, 404, 'NoSuchUpload');

test('an upload succeeds if only the answer to its completion was lost', async (t) => {
  await upload(await aStore(t, multipart(BYTES, losingTheAnswer)));
  const aborted = { code: 'STORE_UNAVAILABLE', message: /the upload was aborted/ };
  await assert.rejects(upload(await aStore(t, multipart(BYTES - 1, losingTheAnswer))), aborted);
  // The object is an older one, because no request can have completed this upload.
  const gone = (_nth, response) => refuse(response, 404, 'NoSuchUpload');
  await assert.rejects(upload(await aStore(t, multipart(BYTES, gone))), aborted);
});

test('a completion may take longer than other requests', async (t) => {
  const done = xml('CompleteMultipartUploadResult', xml('ETag', 'whole'));
  const slow = (_nth, response) => setTimeout(() => response.end(done), 1_500);
  await upload(await aStore(t, multipart(0, slow), { idleTimeoutMs: 1_000 }));
});

test('a delete shows whether the bucket keeps versions', async (t) => {
  let headers = {};
  const store = await aStore(t, (_method, _query, response) =>
    response.writeHead(204, headers).end(),
  );
  const keeps = async (version) => {
    headers = version ? { 'x-amz-delete-marker': 'true', 'x-amz-version-id': version } : {};
    await store.delete('a');
    return store.keepsVersions;
  };
  // The version is "null" while versioning is suspended.
  assert.deepEqual([await keeps(), await keeps('v1'), await keeps('null')], [false, true, false]);
});

test('bucket locks and a refusal of path style are named', async (t) => {
  const cases = [
    [409, 'ObjectLockedByBucketPolicy', 'STORE_DENIED', /a retention lock protects the object/],
    [409, 'FileImmutable', 'STORE_DENIED', /a retention lock protects the object/],
    [403, 'SecondLevelDomainForbidden', 'STORE_MISCONFIGURED', /s3.pathStyle: false/],
  ];
  for (const [status, name, code, message] of cases) {
    const store = await aStore(t, (_method, _query, response) => refuse(response, status, name));
    await assert.rejects(store.delete('a'), { code, message });
  }
});

/** Reads `abcdef`. The first response breaks after `ab`, and `resume` answers the later requests. */
async function resumedDownload(t, resume, length = { 'content-length': 6 }) {
  let first = null;
  const store = await aStore(t, (_method, _query, response) => {
    const { range } = response.req.headers;
    if (range !== undefined) return resume(Number(/\d+/.exec(range)), response);
    first = response.writeHead(200, { ...length, etag: 'v1' });
    first.write('ab');
  });
  let text = '';
  for await (const chunk of store.get('a')) {
    text += chunk;
    first.destroy();
  }
  return text;
}

test('a resumed download continues until it has the length of the object', async (t) => {
  const twoBytes = (from, response) => response.writeHead(206).end('abcdef'.slice(from, from + 2));
  assert.equal(await resumedDownload(t, twoBytes), 'abcdef');
});

test('a resumed download fails if the store ignores the range', async (t) => {
  const whole = (_from, response) => response.end('abcdef');
  await assert.rejects(resumedDownload(t, whole), /ignored the range/);
  await assert.rejects(resumedDownload(t, whole, {}), /ignored the range/);
  const mislabeled = (_from, response) => response.writeHead(206).end('abcdef');
  await assert.rejects(resumedDownload(t, mislabeled), /more than the object's 6 bytes/);
});

test('a download needs no Content-Length', async (t) => {
  const store = await aStore(t, (_method, _query, response) => response.writeHead(200).end('ab'));
  assert.equal((await Array.fromAsync(store.get('a'))).join(''), 'ab');
});
