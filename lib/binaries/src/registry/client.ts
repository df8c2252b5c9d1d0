/** Reads a public image through the OCI distribution protocol, and verifies what it reads. */
import { createHash, type Hash } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { httpGet, type Transport } from './http-get.ts';
import type { ImageReference } from './reference.ts';

const MANIFEST_TYPES = [
  'application/vnd.oci.image.index.v1+json',
  'application/vnd.oci.image.manifest.v1+json',
  'application/vnd.docker.distribution.manifest.list.v2+json',
  'application/vnd.docker.distribution.manifest.v2+json',
].join(', ');

const STATUS_HINTS: Readonly<Record<number, string>> = {
  401: ' (the image must be readable without a login)',
  429: ' (the pull rate limit is reached)',
};

export type Descriptor = {
  readonly mediaType: string;
  readonly digest: string;
  readonly size: number;
  readonly platform?: { readonly os: string; readonly architecture: string };
};

type Manifest = { readonly manifests?: Descriptor[]; readonly layers?: Descriptor[] };

export class RegistryClient {
  readonly #image: ImageReference;
  readonly #transport: Transport;
  readonly #headers: Record<string, string> = { accept: MANIFEST_TYPES };

  constructor(image: ImageReference, transport: Transport) {
    this.#image = image;
    this.#transport = transport;
  }

  /** The layers of a tag or digest for Linux on one architecture, lowest first. */
  async layers(version: string, architecture: string): Promise<Descriptor[]> {
    let manifest = await this.#manifest(version);
    if (Array.isArray(manifest.manifests)) {
      const own = manifest.manifests.find(
        ({ platform }) => platform?.os === 'linux' && platform.architecture === architecture,
      );
      if (own === undefined) throw new Error(`The image is not built for linux/${architecture}`);
      manifest = await this.#manifest(own.digest);
    }
    if (!Array.isArray(manifest.layers)) throw new Error('The image manifest lists no layers');
    return manifest.layers;
  }

  /** The file may be used only if this resolves. */
  async download(blob: Descriptor, file: string, onBytes: (done: number) => void): Promise<void> {
    const hash = createHash('sha256');
    async function* measure(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
      let done = 0;
      for await (const chunk of chunks) {
        done += chunk.length;
        if (done > blob.size) throw new Error(`${blob.digest} is larger than its manifest says`);
        hash.update(chunk);
        onBytes(done);
        yield chunk;
      }
    }
    await pipeline(await this.#get(`blobs/${blob.digest}`), measure, createWriteStream(file));
    requireDigest(hash, blob.digest);
  }

  async #manifest(version: string): Promise<Manifest> {
    const bytes = await buffer(await this.#get(`manifests/${version}`));
    // A tag has no colon.
    if (version.includes(':')) requireDigest(createHash('sha256').update(bytes), version);
    return parseObject(bytes, 'image manifest');
  }

  /** Tokens expire within minutes, so any request may need a new one. */
  async #get(path: string): Promise<IncomingMessage> {
    const url = new URL(`/v2/${this.#image.repository}/${path}`, this.#image.origin);
    const response = await httpGet(url, this.#headers, this.#transport);
    const challenge = response.headers['www-authenticate'] ?? '';
    if (response.statusCode !== 401 || !/^Bearer /i.test(challenge))
      return requireSuccess(response, url);
    response.destroy();
    this.#headers['authorization'] = `Bearer ${await this.#token(challenge)}`;
    return requireSuccess(await httpGet(url, this.#headers, this.#transport), url);
  }

  async #token(challenge: string): Promise<string> {
    const url = URL.parse(/\brealm="([^"]*)"/i.exec(challenge)?.[1] ?? '');
    if (url === null) throw new Error('The registry requires a token but names no token service');
    const service = /\bservice="([^"]*)"/i.exec(challenge)?.[1];
    if (service !== undefined) url.searchParams.set('service', service);
    url.searchParams.set('scope', `repository:${this.#image.repository}:pull`);
    const response = requireSuccess(await httpGet(url, {}, this.#transport), url);
    const body = parseObject(await buffer(response), 'response of the token service');
    const token = body['token'] ?? body['access_token'];
    if (typeof token !== 'string') throw new Error(`${url.host} returned no token`);
    return token;
  }
}

function requireSuccess(response: IncomingMessage, url: URL): IncomingMessage {
  const status = response.statusCode ?? 0;
  if (status === 200) return response;
  response.destroy();
  throw new Error(
    `${url.host}${url.pathname} returned HTTP ${status}${STATUS_HINTS[status] ?? ''}`,
  );
}

function requireDigest(hash: Hash, expected: string): void {
  const actual = `sha256:${hash.digest('hex')}`;
  if (actual !== expected) throw new Error(`Expected the digest ${expected}, but got ${actual}`);
}

function parseObject(bytes: Buffer, what: string): Record<string, unknown> {
  try {
    return { ...(JSON.parse(bytes.toString()) as object) };
  } catch (cause) {
    throw new Error(`The ${what} is not JSON`, { cause });
  }
}
