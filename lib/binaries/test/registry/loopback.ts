/** A registry on loopback with Docker Hub's tokens, image index and separate blob store. */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import { buffer } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { gzipSync } from 'node:zlib';
import { pack } from 'tar-stream';
import { thisArchitecture } from '../../src/mysqld/platform.ts';
import { NEEDED_PLUGINS } from '../../src/mysqld/plugins.ts';

export const ARCH = thisArchitecture();
export const LOADER = `usr/${ARCH.name === 'arm64' ? 'lib' : 'lib64'}/${ARCH.loader}`;

/** Each entry is a tar header with an optional `text`. */
export async function aLayer(...entries): Promise<Buffer> {
  const archive = pack();
  for (const { text = '', ...header } of entries) archive.entry(header, text);
  archive.finalize();
  return gzipSync(await buffer(archive));
}

/** The official layout, with a script in place of the loader. */
export async function aServerLayer(version: string): Promise<Buffer> {
  return await aLayer(
    { name: LOADER, mode: 0o755, text: `#!/bin/sh\necho mysqld Ver ${version}` },
    { name: 'usr/bin/mysql' },
    { name: `usr/share/mysql-${version.slice(0, 3)}/english/errmsg.sys` },
    ...NEEDED_PLUGINS.map((name) => ({ name: `usr/lib64/mysql/plugin/${name}` })),
  );
}

export async function serve(t: TestContext, handle: http.RequestListener, tls?: object) {
  const server = tls === undefined ? http.createServer(handle) : https.createServer(tls, handle);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return { server, origin: `${tls ? 'https' : 'http'}://127.0.0.1:${server.address().port}` };
}

export async function aRegistry(t: TestContext, layers: readonly Buffer[], tls?: object) {
  const contents = new Map<string, Buffer>();
  const add = (type: string, content: Buffer | object) => {
    const bytes = Buffer.isBuffer(content) ? content : Buffer.from(JSON.stringify(content));
    const digest = `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
    contents.set(digest, bytes);
    return { mediaType: `application/vnd.oci.image.${type}`, digest, size: bytes.length };
  };
  const manifest = (os: string, architecture: string, own: readonly Buffer[]) => ({
    ...add('manifest.v1+json', { layers: own.map((it) => add('layer.v1.tar+gzip', it)) }),
    platform: { os, architecture },
  });
  const manifests = [
    manifest('unknown', 'unknown', []),
    manifest('linux', 's390x', []),
    manifest('linux', ARCH.name, layers),
  ];
  const { digest } = add('index.v1+json', { manifests });
  const requests: string[] = [];
  /** Each of these answers one request for a blob in place of the store. */
  const faults: ((response: http.ServerResponse) => void)[] = [];
  const blobs: http.RequestListener = ({ url, headers }, response) => {
    if (headers.authorization !== undefined) response.writeHead(400).end();
    else if (faults.length > 0) faults.shift()(response);
    else response.end(contents.get(url.slice(1)));
  };
  const store = await serve(t, blobs, tls);
  let token = 0;
  const api: http.RequestListener = ({ url, headers }, response) => {
    requests.push(url);
    if (decodeURIComponent(url) === '/token?service=hub&scope=repository:library/mysql:pull')
      return response.end(JSON.stringify({ token: `t${token}` }));
    const challenge = { 'www-authenticate': `Bearer realm="${origin}/token",service="hub"` };
    if (headers.authorization !== `Bearer t${token}`)
      return response.writeHead(401, challenge).end();
    const [, kind, name] = /^\/v2\/library\/mysql\/(\w+)\/(.+)$/.exec(url) ?? [];
    const content = contents.get(name === 'latest' ? digest : name);
    if (content === undefined) return response.writeHead(404).end();
    if (kind === 'manifests') return response.end(content);
    // The token expires during each download.
    token += 1;
    return response.writeHead(307, { location: `${store.origin}/${name}` }).end();
  };
  const { origin } = await serve(t, api, tls);
  const repository = `${origin}/library/mysql`;
  return {
    repository,
    image: `${repository}@${digest}`,
    digest,
    manifests,
    contents,
    requests,
    faults,
  };
}
