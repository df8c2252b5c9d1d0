import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer as createHttpServer } from 'node:http';
import { createServer } from 'node:https';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { PortForward } from '@kubernetes/client-node';
import { ApiUnreachableError, isNotFound } from '../src/client/api-error.ts';
import { createKubeClient } from '../src/client/kube-client.ts';
import {
  connectByKubeconfig,
  type KubeconfigOptions,
} from '../src/client/kubeconfig-connection.ts';
import { createTransport } from '../src/client/transport.ts';
import { NAMESPACES } from '../src/resources.ts';
import { issueAuthority, issueLeaf } from '../src/x509/issue.ts';

interface Parts {
  readonly cluster?: Record<string, unknown>;
  readonly user?: Record<string, unknown>;
}

function kubeconfig(server: string, { cluster = {}, user = {} }: Parts): string {
  const name = 'test';
  return JSON.stringify({
    'current-context': name,
    clusters: [{ name, cluster: { server, ...cluster } }],
    users: [{ name, user }],
    contexts: [{ name, context: { cluster: name, user: name } }],
  });
}

describe('a connection by kubeconfig', () => {
  let directory: string;
  let url: string;
  let caPem: string;
  /** The received Authorization headers. */
  const authorizations: (string | undefined)[] = [];
  let last: { servername: unknown; headers: NodeJS.Dict<string[]> };
  let identity: { key: string; cert: string };
  let accepts: (authorization: string | undefined) => boolean = () => true;
  let server: ReturnType<typeof createServer>;
  const { signal } = new AbortController();

  before(async () => {
    directory = await mkdtemp(join(tmpdir(), 'kubeconfig-'));
    const authority = await issueAuthority('test');
    const { key, certificate: cert } = await issueLeaf(authority, '127.0.0.1', ['10.1.2.3']);
    identity = { key, cert };
    caPem = authority.certificate;
    server = createServer({ key, cert }, (request, response) => {
      const { authorization } = request.headers;
      authorizations.push(authorization);
      last = { servername: request.socket.servername, headers: request.headersDistinct };
      response.statusCode = accepts(authorization) ? 404 : 401;
      response.end('{"kind":"Status"}');
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  });
  after(async () => {
    server.closeAllConnections();
    server.close();
    await rm(directory, { recursive: true });
  });

  /** Makes a request to check the credentials that it sends. A 404 counts as success. */
  const ask = async (transport: ReturnType<typeof createTransport>): Promise<void> => {
    const client = createKubeClient({ transport });
    await assert.rejects(client.get(NAMESPACES, { name: 'a' }, { signal }), isNotFound);
  };

  it('verifies the server with the CA and sends a token', async () => {
    const cluster = { 'certificate-authority-data': Buffer.from(caPem).toString('base64') };
    const text = kubeconfig(url, { cluster, user: { token: 'secret-token' } });
    const transport = createTransport(await connectByKubeconfig({ kind: 'text', text }));
    await ask(transport);
    assert.equal(authorizations.at(-1), 'Bearer secret-token');
    transport.close();
    const blind = kubeconfig(url, { user: { token: 'secret-token' } });
    const untrusting = createTransport(await connectByKubeconfig({ kind: 'text', text: blind }));
    const client = createKubeClient({ transport: untrusting });
    const seen = authorizations.length;
    await assert.rejects(client.get(NAMESPACES, { name: 'a' }, { signal }), (error: unknown) => {
      assert.ok(error instanceof ApiUnreachableError);
      assert.doesNotMatch(String(error), /secret-token/);
      return true;
    });
    assert.equal(authorizations.length, seen, 'the token was not shown to a stranger');
    untrusting.close();
  });

  it('reads files beside the kubeconfig, and a new token when the old one is refused', async () => {
    await writeFile(join(directory, 'ca.crt'), caPem);
    const tokenFile = join(directory, 'token');
    await writeFile(tokenFile, 'first\n');
    const path = join(directory, 'config');
    const authProvider = { 'auth-provider': { name: 'tokenFile', config: { tokenFile } } };
    const cluster = { 'certificate-authority': 'ca.crt' };
    await writeFile(path, kubeconfig(url, { cluster, user: authProvider }));
    const transport = createTransport(await connectByKubeconfig({ kind: 'file', path }));
    await ask(transport);
    assert.equal(authorizations.at(-1), 'Bearer first');
    await writeFile(tokenFile, 'second\n');
    accepts = (authorization) => authorization === 'Bearer second';
    await ask(transport);
    assert.deepEqual(authorizations.slice(-2), ['Bearer first', 'Bearer second']);
    accepts = () => true;
    transport.close();
  });

  it('runs a credential plugin', async () => {
    const credential = {
      apiVersion: 'client.authentication.k8s.io/v1',
      kind: 'ExecCredential',
      status: { token: 'from-plugin' },
    };
    const exec = {
      apiVersion: credential.apiVersion,
      command: process.execPath,
      args: ['-e', `process.stdout.write(${JSON.stringify(JSON.stringify(credential))})`],
    };
    const cluster = { 'insecure-skip-tls-verify': true };
    const text = kubeconfig(url, { cluster, user: { exec } });
    const transport = createTransport(await connectByKubeconfig({ kind: 'text', text }));
    await ask(transport);
    assert.equal(authorizations.at(-1), 'Bearer from-plugin');
    transport.close();
  });

  it('reads tokenFile, and again when it changes', async () => {
    const tokenFile = join(directory, 'renewed');
    await writeFile(tokenFile, 'one\n');
    const path = join(directory, 'with-token-file');
    const cluster = { 'insecure-skip-tls-verify': true };
    const user = { tokenFile: 'renewed', token: 'stale' };
    await writeFile(path, kubeconfig(url, { cluster, user }));
    let now = 0;
    const source = { kind: 'file', path } as const;
    const transport = createTransport(await connectByKubeconfig(source, { now: () => now }));
    await ask(transport);
    await writeFile(tokenFile, 'two\n');
    now += 60_000;
    await ask(transport);
    assert.deepEqual(authorizations.slice(-2), ['Bearer one', 'Bearer two']);
    transport.close();
  });

  it('exempts only an interactive login from the timeout', async () => {
    const credential = '{"status":{"token":"signed-in"}}';
    const wait = `setTimeout(() => process.stdout.write('${credential}'), 3_000)`;
    const exec = { command: process.execPath, args: ['-e', wait] };
    const cluster = { 'insecure-skip-tls-verify': true };
    const source = { kind: 'text', text: kubeconfig(url, { cluster, user: { exec } }) } as const;
    const get = async (options: KubeconfigOptions): Promise<void> => {
      const transport = createTransport(await connectByKubeconfig(source, options));
      const client = createKubeClient({ transport });
      try {
        await client.get(NAMESPACES, { name: 'a' }, { signal, timeoutMs: 2_500 });
      } finally {
        transport.close();
      }
    };
    await assert.rejects(get({}), { name: 'ApiUnreachableError', code: 'TIMEOUT' });
    await assert.rejects(get({ person: { canAnswer: false } }), isNotFound);
    assert.equal(authorizations.at(-1), 'Bearer signed-in');
  });

  it('uses the proxy from the environment, except for hosts in NO_PROXY', async () => {
    const asked: (string | undefined)[] = [];
    const proxy = createHttpServer();
    proxy.on('connect', (request, client: Socket) => {
      asked.push(request.url);
      const { port } = server.address() as AddressInfo;
      const upstream = connect(port, '127.0.0.1', () => {
        client.write('HTTP/1.1 200 OK\r\n\r\n');
        upstream.pipe(client).pipe(upstream);
      });
      for (const socket of [upstream, client]) socket.on('error', () => socket.destroy());
    });
    await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve));
    const HTTPS_PROXY = `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
    const cluster = { 'insecure-skip-tls-verify': true };
    const text = kubeconfig('https://api.example:6443', { cluster, user: { token: 't' } });
    const env = { HTTPS_PROXY };
    const transport = createTransport(await connectByKubeconfig({ kind: 'text', text }, { env }));
    await ask(transport);
    assert.deepEqual(asked, ['api.example:6443']);
    transport.close();
    proxy.close();
    proxy.closeAllConnections();
  });

  /** Makes a request and opens a port-forward, which uses other code, and checks each. */
  async function askBothWays(text: string, check: () => void): Promise<void> {
    const connection = await connectByKubeconfig({ kind: 'text', text });
    const transport = createTransport(connection);
    await ask(transport).finally(() => transport.close());
    check();
    const forwarded = new PortForward(connection.config).portForward(
      'a',
      'b',
      [1],
      null,
      null,
      null,
    );
    await assert.rejects(forwarded, ({ message }) => /response: 404/.test(message));
    check();
  }

  it('verifies the server by an IP address in tls-server-name, and sends no SNI', async () => {
    const named = (name: string) =>
      kubeconfig(url.replace('127.0.0.1', 'localhost'), {
        cluster: { 'certificate-authority-data': btoa(caPem), 'tls-server-name': name },
      });
    await askBothWays(named('10.1.2.3'), () => assert.equal(last.servername, false));
    const wrong = await connectByKubeconfig({ kind: 'text', text: named('10.1.2.4') });
    const client = createKubeClient({ transport: createTransport(wrong) });
    const got = client.get(NAMESPACES, { name: 'a' }, { signal });
    await assert.rejects(got, { code: 'ERR_TLS_CERT_ALTNAME_INVALID' });
    const forwarded = new PortForward(wrong.config).portForward('a', 'b', [1], null, null, null);
    await assert.rejects(forwarded, ({ message }) => /10\.1\.2\.4 is not in/.test(message));
  });

  it('uses an HTTPS proxy that has only an IP address', async (t) => {
    const [asked, trusted] = [[], getCACertificates()];
    const proxy = createServer(identity).on('connect', (request, client: Socket) => {
      asked.push(`${request.url} ${atob(request.headers['proxy-authorization'].slice(6))}`);
      const upstream = connect(Number(new URL(url).port), '127.0.0.1', () => {
        client.write('HTTP/1.1 200 OK\r\n\r\n');
        upstream.pipe(client).pipe(upstream);
      });
      for (const socket of [upstream, client]) socket.on('error', () => socket.destroy());
    });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    setDefaultCACertificates([caPem]);
    t.after(() => {
      setDefaultCACertificates(trusted);
      proxy.close().closeAllConnections();
    });
    const cluster = {
      'certificate-authority-data': btoa(caPem),
      'tls-server-name': '10.1.2.3',
      'proxy-url': `https://me:p%40ss@127.0.0.1:${(proxy.address() as AddressInfo).port}`,
    };
    await askBothWays(kubeconfig(url, { cluster }), () =>
      assert.deepEqual(asked.splice(0), [`${new URL(url).host} me:p@ss`]),
    );
  });

  it('impersonates a user with groups, a UID and extra fields', async () => {
    const user = {
      ...{ as: 'zoë', 'as-uid': '7', 'as-groups': ['a, b', '运维'] },
      'as-user-extra': { 'example.com/scopes(1)': ['read', 'write'] },
    };
    const cluster = { 'insecure-skip-tls-verify': true };
    await askBothWays(kubeconfig(url, { cluster, user }), () => {
      const sent = Object.entries(last.headers)
        .filter(([name]) => name.startsWith('impersonate-'))
        .map(([name, values]) => [name, values.map((it) => String(Buffer.from(it, 'latin1')))]);
      assert.deepEqual(Object.fromEntries(sent), {
        'impersonate-user': ['zoë'],
        'impersonate-uid': ['7'],
        'impersonate-group': ['a, b', '运维'],
        'impersonate-extra-example.com%2fscopes%281%29': ['read', 'write'],
      });
    });
  });

  it('says what is wrong with a kubeconfig, and where', async () => {
    const broken = join(directory, 'broken');
    await writeFile(broken, ': not: yaml: {');
    await assert.rejects(
      connectByKubeconfig({ kind: 'file', path: broken }),
      /broken is not a kubeconfig/,
    );
    const text = kubeconfig('http://127.0.0.1:1', {});
    await assert.rejects(connectByKubeconfig({ kind: 'text', text }), /insecure-skip-tls-verify/);
    const other = { kind: 'text', text, context: 'none' } as const;
    await assert.rejects(connectByKubeconfig(other), /context none/);
  });
});
