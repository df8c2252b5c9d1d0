/**
 * Connects with a kubeconfig or the pod's service account. client-node handles only contexts, OIDC,
 * certificates and proxies. Its typed clients are not used because they drop unknown fields, nor is
 * its informer, which stops permanently after a 5xx status.
 */
import type { RequestOptions } from 'node:https';
import { dirname } from 'node:path';
import type { KubeConfig } from '@kubernetes/client-node';
import { readInputFile } from '@radondb/runtime/files';
import type { Credentials, KubeConnection, TlsMaterial } from './connection.ts';
import { ExecPlugin, type Person } from './exec-plugin.ts';
import { type KubeconfigText, mergeKubeconfigs } from './kubeconfig-files.ts';
import { KubectlConfig } from './kubectl-config.ts';
import { proxyOf } from './proxy-of.ts';
import { TokenFile } from './token-file.ts';

export type KubeconfigSource =
  | { readonly kind: 'file'; readonly path: string; readonly context?: string }
  /** The files are merged, and the first one that sets a value wins. */
  | { readonly kind: 'files'; readonly paths: readonly string[]; readonly context?: string }
  | { readonly kind: 'text'; readonly text: string; readonly context?: string }
  /** The service account that Kubernetes mounts into the pod. */
  | { readonly kind: 'in-cluster' };

/** How long credentials are cached. A rotated token stays valid for longer than this. */
const CREDENTIALS_TTL_MS = 30_000;

export interface KubeconfigOptions {
  readonly now?: () => number;
  /** Supplies HTTPS_PROXY and NO_PROXY if the kubeconfig names no proxy. Default: empty. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** The user who can log in when a plugin prompts for it. Default: none. */
  readonly person?: Person;
}

export interface KubeconfigConnection extends KubeConnection {
  /** The underlying configuration, for protocols other than plain HTTP. */
  readonly config: KubeConfig;
}

/** @throws Error that names the file or the context and what is missing in it */
export async function connectByKubeconfig(
  source: KubeconfigSource,
  options: KubeconfigOptions = {},
): Promise<KubeconfigConnection> {
  const { now = () => performance.now() } = options;
  const text = await textOf(source);
  let config = load(source, text, options);
  const cluster = config.getCurrentCluster();
  if (cluster === null)
    throw new Error(
      `${describe(source)}: context ${config.getCurrentContext()} does not exist or names no cluster`,
    );
  // Fail early, because client-node would reject every request.
  if (cluster.server.startsWith('http:') && !cluster.skipTLSVerify)
    throw new Error(
      `${describe(source)}: cluster ${cluster.name}: server is http, which needs insecure-skip-tls-verify: true`,
    );
  let cached: { readonly at: number; readonly value: Promise<Credentials> } | null = null;
  return {
    server: new URL(cluster.server),
    isForPerson: options.person !== undefined,
    get config() {
      return config;
    },
    credentials() {
      if (cached === null || now() - cached.at >= CREDENTIALS_TTL_MS) {
        const value = credentialsOf(config);
        cached = { at: now(), value };
        // Do not cache a failure.
        value.catch(() => {
          if (cached?.value === value) cached = null;
        });
      }
      return cached.value;
    },
    refresh() {
      cached = null;
      // Reload, because the authenticators have caches of their own, which use the wall clock.
      config = load(source, text, options);
    },
  };
}

async function textOf(source: KubeconfigSource): Promise<string> {
  switch (source.kind) {
    case 'file':
      return mergeKubeconfigs([await readKubeconfig(source.path)]);
    case 'files':
      return mergeKubeconfigs(await Promise.all(source.paths.map(readKubeconfig)));
    case 'text':
      return mergeKubeconfigs([{ name: describe(source), text: source.text }]);
    case 'in-cluster':
      return '';
  }
}

async function readKubeconfig(path: string): Promise<KubeconfigText> {
  const name = `kubeconfig ${path}`;
  return { name, folder: dirname(path), text: String(await readInputFile(path)) };
}

function load(
  source: KubeconfigSource,
  text: string,
  { env = {}, person }: KubeconfigOptions,
): KubeConfig {
  const config = new KubectlConfig();
  if (source.kind === 'in-cluster') {
    config.loadFromCluster();
    return config;
  }
  try {
    config.loadFromString(text);
  } catch (error) {
    throw new Error(`${describe(source)} is not a kubeconfig`, { cause: error });
  }
  if (source.context !== undefined) config.setCurrentContext(source.context);
  const cluster = config.getCurrentCluster();
  const proxyUrl = cluster === null ? null : cluster.proxyUrl || proxyOf(cluster.server, env);
  if (cluster !== null && proxyUrl !== null)
    config.clusters = config.clusters.map((it) => (it === cluster ? { ...it, proxyUrl } : it));
  config.addAuthenticator(new ExecPlugin(person ?? null));
  config.addAuthenticator(new TokenFile());
  return config;
}

function describe(source: KubeconfigSource): string {
  switch (source.kind) {
    case 'file':
      return `kubeconfig ${source.path}`;
    case 'files':
      return `kubeconfigs ${source.paths.join(', ')}`;
    case 'text':
      return 'the given kubeconfig';
    case 'in-cluster':
      return 'the service account of this pod';
  }
}

async function credentialsOf(config: KubeConfig): Promise<Credentials> {
  const options: RequestOptions = {};
  await config.applyToHTTPSOptions(options);
  const headers: Record<string, string | string[]> = {};
  for (const [name, value] of Object.entries(options.headers ?? {}))
    if (value !== undefined)
      headers[name.toLowerCase()] = Array.isArray(value) ? value : String(value).trim();
  if (typeof options.auth === 'string' && headers['authorization'] === undefined)
    headers['authorization'] = `Basic ${Buffer.from(options.auth).toString('base64')}`;
  const usesProxy = Boolean(config.getCurrentCluster()?.proxyUrl);
  return {
    headers,
    tls: tlsOf(options),
    ...(usesProxy && typeof options.agent === 'object' ? { proxyAgent: options.agent } : {}),
  };
}

function tlsOf(options: RequestOptions): TlsMaterial {
  const { rejectUnauthorized, servername } = options;
  const { checkServerIdentity } = options as Pick<TlsMaterial, 'checkServerIdentity'>;
  const files = { ca: pem(options.ca), cert: pem(options.cert), key: pem(options.key) };
  const tls = { ...files, rejectUnauthorized, servername, checkServerIdentity };
  return Object.fromEntries(Object.entries(tls).filter(([, value]) => value !== undefined));
}

function pem(value: unknown): string | Buffer | undefined {
  return typeof value === 'string' || Buffer.isBuffer(value) ? value : undefined;
}
