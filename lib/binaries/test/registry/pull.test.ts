import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readdir } from 'node:fs/promises';
import { get } from 'node:http';
import { connect } from 'node:net';
import { pipeline } from 'node:stream';
import { test } from 'node:test';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import * as fc from 'fast-check';
import { pullImage } from '../../src/registry/pull.ts';
import { parseImageReference } from '../../src/registry/reference.ts';
import { aFolder } from '../builders.ts';
import { ARCH, aLayer, aRegistry, serve } from './loopback.ts';

const LAYERS = [await aLayer({ name: 'a' }), await aLayer({ name: 'b' })];

async function pull(t, name: string, part = {}): Promise<string[]> {
  const image = parseImageReference(name);
  const root = await aFolder(t);
  await pullImage({
    image,
    version: image.version,
    architecture: ARCH.name,
    env: {},
    signal: t.signal,
    work: await aFolder(t),
    root,
    onProgress: () => {},
    ...part,
  });
  return await readdir(root);
}

test('a reference is split into its parts, and a digest overrides a tag', async () => {
  assert.deepEqual(parseImageReference('docker.io/library/mysql'), {
    origin: 'https://registry-1.docker.io',
    repository: 'library/mysql',
    version: null,
  });
  for (const text of [
    '',
    'mysql',
    'a.test:99999/b',
    'a.test/../b',
    'u:p@a.test/b',
    'a.test/b@sha256:0',
  ])
    assert.equal(parseImageReference(text), null, text);
  const word = fc.stringMatching(/^[a-z][a-z0-9._-]{0,8}$/);
  const digests = fc.option(fc.stringMatching(/^sha256:[0-9a-f]{64}$/));
  await fc.assert(
    fc.property(fc.array(word, { minLength: 1 }), fc.option(word), digests, (path, tag, digest) => {
      const repository = path.join('/');
      const text = `a.test:5000/${repository}${tag ? `:${tag}` : ''}${digest ? `@${digest}` : ''}`;
      assert.deepEqual(parseImageReference(text), {
        origin: 'https://a.test:5000',
        repository,
        version: digest ?? tag,
      });
    }),
  );
});

test('an image is pulled with expiring tokens, an index and redirects', async (t) => {
  const { image, repository } = await aRegistry(t, LAYERS);
  const progress = [];
  assert.deepEqual(await pull(t, image, { onProgress: (it) => progress.push(it) }), ['a', 'b']);
  const size = Buffer.concat(LAYERS).length;
  assert.partialDeepStrictEqual(progress.at(-2), { bytesDone: size, bytesTotal: size });
  assert.deepEqual(await pull(t, `${repository}:latest`, { layerCount: 1 }), ['a']);
  await assert.rejects(pull(t, `${repository}:other`), /manifests\/other returned HTTP 404/);
  await assert.rejects(pull(t, image, { architecture: 'arm' }), /not built for linux\/arm$/);
});

test('an index, a manifest or a layer with a wrong digest is not used', async (t) => {
  const { image, contents, digest: index, manifests } = await aRegistry(t, LAYERS);
  const manifest = manifests.at(-1).digest;
  const layer = JSON.parse(contents.get(manifest).toString()).layers[0].digest;
  const root = await aFolder(t);
  for (const digest of [layer, manifest, index]) {
    // In a layer, this byte is part of gzip's timestamp, so it could still be unpacked.
    contents.set(digest, Buffer.from(contents.get(digest)).fill('x', 4, 5));
    await assert.rejects(pull(t, image, { root }), new RegExp(`Expected the digest ${digest}`));
  }
  assert.deepEqual(await readdir(root), []);
});

test('a layer is downloaded again after a cut connection or a server error', async (t) => {
  const { image, faults } = await aRegistry(t, LAYERS);
  faults.push(
    (it) => it.write('x', () => it.destroy()),
    (it) => it.writeHead(503).end(),
  );
  assert.deepEqual(await pull(t, image), ['a', 'b']);
  assert.equal(faults.length, 0);
});

test('the error names what is wrong with a server', async (t) => {
  for (const [answer, expected, idleTimeoutMs] of [
    [(it) => it.writeHead(429).end(), /rate limit/],
    [(it) => it.writeHead(401, { 'www-authenticate': 'Basic' }).end(), /without a login/],
    [(it) => it.writeHead(302, { location: '/' }).end(), /redirects more than 5 times/],
    [(it) => it.end('<html>'), /manifest is not JSON/],
    [(it) => it.end('null'), /lists no layers/],
    [(it) => it.end('{"layers":[{"mediaType":"tar+zstd"}]}'), /tar\+zstd is not supported/],
    [() => {}, /no data arrived/, 100],
    [(it) => it.write('{'), /no data arrived/, 100],
  ]) {
    const { origin } = await serve(t, (_, response) => answer(response));
    await assert.rejects(pull(t, `${origin}/a:b`, { idleTimeoutMs }), expected);
  }
});

test('HTTP_PROXY and NO_PROXY are honored', async (t) => {
  const { image, requests } = await aRegistry(t, LAYERS);
  let count = 0;
  const { origin } = await serve(t, ({ url, headers }, response) => {
    count += 1;
    get(url, { headers, agent: false }, (it) =>
      it.pipe(response.writeHead(it.statusCode, it.headers)),
    );
  });
  await pull(t, image, { env: { HTTP_PROXY: new URL(origin).host } });
  assert.equal(count, requests.length + LAYERS.length);
  count = 0;
  await pull(t, image, { env: { HTTP_PROXY: origin, NO_PROXY: '127.0.0.1' } });
  assert.equal(count, 0);
  const env = { http_proxy: origin.replace('http://', 'socks5://me:secret@') };
  await assert.rejects(pull(t, image, { env }), {
    message: 'http_proxy must be the address of an HTTP or HTTPS proxy',
  });
});

test('TLS is verified and tunneled through a proxy, whose password is not shown', async (t) => {
  const args = `req -x509 -newkey ed25519 -nodes -keyout - -subj /CN=registry -addext subjectAltName=IP:127.0.0.1`;
  const pem = execFileSync('openssl', args.split(' '), { encoding: 'utf8', stdio: 'pipe' });
  const [key, cert] = pem.split(/(?=-----BEGIN CERT)/);
  const { image, requests } = await aRegistry(t, LAYERS, { key, cert });
  await assert.rejects(pull(t, image), /self-signed certificate/);
  const trusted = getCACertificates();
  t.after(() => setDefaultCACertificates(trusted));
  setDefaultCACertificates([cert]);
  const { server, origin } = await serve(t, () => {});
  let tunnels = 0;
  server.on('connect', ({ url, headers }, socket) => {
    if (headers['proxy-authorization'] !== `Basic ${btoa('me:secret')}`)
      return socket.end('HTTP/1.1 407 Login required\r\n\r\n');
    tunnels += 1;
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    return pipeline(socket, connect(Number(url.split(':')[1]), '127.0.0.1'), socket, () => {});
  });
  const login = (password: string) => origin.replace('//', `//me:${password}@`);
  for (const name of ['HTTPS_PROXY', 'npm_config_https_proxy'])
    assert.deepEqual(await pull(t, image, { env: { [name]: login('secret') } }), ['a', 'b']);
  assert.equal(tunnels, requests.length + 2 * LAYERS.length);
  await assert.rejects(pull(t, image, { env: { https_proxy: login('mistyped') } }), {
    message: /^(?!.*mistyped).*407 Login required/s,
  });
  const downgrade = await serve(t, (_, it) => it.writeHead(302, { location: origin }).end(), {
    key,
    cert,
  });
  await assert.rejects(pull(t, `${downgrade.origin}/a:b`), /an address without TLS/);
});
