import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import { join } from 'node:path';
import type { EventLog } from '@radondb/runtime';
import { LOOPBACK } from '@radondb/runtime/command';
import { readText } from '@radondb/runtime/files';
import { listen } from '@radondb/runtime/http';
import { writeFileAtomic } from '../files/write-file-atomic.ts';
import { renderKubeconfig } from '../kube/kubeconfig.ts';
import { openPki } from '../pki/pki.ts';
import type { UserInfo } from './admission/request.ts';
import { createApp } from './http/app.ts';
import { Tokens } from './http/authenticate.ts';
import { Journal } from './journal/journal.ts';
import { Registry } from './kinds/registry.ts';
import type { Api } from './lifecycle/context.ts';
import { CrdController } from './lifecycle/crd-controller.ts';
import { expireEvents } from './lifecycle/event-expiry.ts';
import { GarbageCollector } from './lifecycle/garbage-collector.ts';
import { makeInitialNamespaces, NamespaceController } from './lifecycle/namespace-controller.ts';
import { Store, type StoreOptions } from './store/store.ts';

export interface ApiServerOptions {
  /** The folder for objects, certificates and the kubeconfig. It is created if necessary. */
  readonly dataDir: string;
  /** Defaults to any free port. */
  readonly port?: number;
  readonly log: EventLog;
  /** Aborting it closes the server. */
  readonly signal: AbortSignal;
  /** Returns milliseconds since the epoch. Defaults to `Date.now`. */
  readonly now?: () => number;
  readonly store?: StoreOptions;
  /** The first three octets of every cluster IP. Defaults to `127.96.0`. */
  readonly serviceNetwork?: string;
}

export interface ApiServer {
  /** `https://127.0.0.1:PORT` */
  readonly url: string;
  /** The kubeconfig and `token` authenticate as the administrator. */
  readonly kubeconfigPath: string;
  readonly caPem: string;
  readonly token: string;
  /** Issues a token for another user, such as a service account. */
  issueToken(user: UserInfo): string;
  /** Resolves when a journal write fails. The server then rejects writes until it is restarted. */
  readonly failed: Promise<Error>;
  close(): Promise<void>;
}

const KEEP_ALIVE_MS = 120_000;
const ADMINISTRATOR: UserInfo = { username: 'kubernetes-admin', groups: ['system:masters'] };

/**
 * Serves the objects in `dataDir` as a Kubernetes API, on loopback over TLS.
 * @throws DataRefusedError if the objects on disk are corrupt
 */
export async function startApiServer(options: ApiServerOptions): Promise<ApiServer> {
  const { dataDir, log, port = 0, now = Date.now } = options;
  const pki = await openPki(join(dataDir, 'pki'));
  const tls = await pki.member('api-server');
  const caPem = await readFile(tls.caFile, 'utf8');
  const tokens = new Tokens(await openTokenKey(join(dataDir, 'token.key')));
  const { journal, content } = await Journal.open(join(dataDir, 'objects'));
  const store = new Store(journal, content, options.store);
  await using started = new AsyncDisposableStack();
  started.defer(() => store.close());
  const { serviceNetwork = '127.96.0' } = options;
  const api: Api = { store, registry: new Registry(), now, serviceNetwork };
  await makeInitialNamespaces(api);
  const failed = (key: string, error: unknown) =>
    log.warn({ key, error }, 'controller failed, will try again');
  const crds = new CrdController(api, failed);
  const collector = new GarbageCollector(api, failed);
  const namespaces = new NamespaceController(api, failed);
  started.defer(async () => {
    await Promise.all([crds.close(), collector.close(), namespaces.close()]);
  });
  started.defer(expireEvents(api, failed));
  const closing = new AbortController();
  const app = createApp({ api, tokens, log, signal: closing.signal });
  const [key, cert] = await Promise.all([readFile(tls.keyFile), readFile(tls.certFile)]);
  const server = createServer({ key, cert, minVersion: 'TLSv1.2' }, app);
  // Exceed the clients' idle timeout, or the server could close a connection as it is reused.
  server.keepAliveTimeout = KEEP_ALIVE_MS;
  const url = `https://${LOOPBACK}:${await listen(server, { host: LOOPBACK, port })}`;
  started.defer(() => {
    closing.abort();
    server.close();
    server.closeAllConnections();
  });
  const token = tokens.issue(ADMINISTRATOR);
  const kubeconfigPath = join(dataDir, 'kubeconfig');
  const kubeconfig = renderKubeconfig({ url, caPem }, { token });
  await writeFileAtomic(kubeconfigPath, kubeconfig, { mode: 0o600 });
  log.info({ url }, 'API server started');

  const running = started.move();
  let closed: Promise<void> | null = null;
  const close = async () => {
    options.signal.removeEventListener('abort', onAbort);
    await running.disposeAsync();
    log.info({ url }, 'API server stopped');
  };
  const closeOnce = () => (closed ??= close());
  const onAbort = () => {
    closeOnce().catch((error: unknown) => log.warn({ error }, 'API server did not stop cleanly'));
  };
  options.signal.addEventListener('abort', onAbort, { once: true });
  if (options.signal.aborted) onAbort();
  return {
    url,
    kubeconfigPath,
    caPem,
    token,
    issueToken: (user) => tokens.issue(user),
    failed: store.failed,
    close: closeOnce,
  };
}

async function openTokenKey(path: string): Promise<Buffer> {
  const known = await readText(path);
  if (known !== null) return Buffer.from(known, 'hex');
  const made = randomBytes(32);
  await writeFileAtomic(path, made.toString('hex'), { mode: 0o600 });
  return made;
}
