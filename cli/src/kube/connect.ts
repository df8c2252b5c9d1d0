/** From kubectl's settings to a connection: `--kubeconfig`, KUBECONFIG (several files too), ~/.kube/config, a pod's service account; or this machine's own. */

import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';
import type { KubeConfig } from '@kubernetes/client-node';
import {
  createKubeClient,
  createTransport,
  type KubeClient,
  retryThrottled,
  type Transport,
} from '@radondb/kube';
import {
  connectByKubeconfig,
  type KubeconfigConnection,
  type KubeconfigSource,
} from '@radondb/kube/kubeconfig';
import { messageOf } from '@radondb/runtime';
import { commandName } from '@radondb/runtime/command';
import { type Context, dataArgument, layoutOf, quote } from '../context.ts';
import { ConnectionError } from '../exit-codes.ts';
import { requireRuntime } from '../require-runtime.ts';
import { isKube, type KubeOptions } from './kube-options.ts';

export interface KubeAccess extends Disposable {
  readonly client: KubeClient;
  readonly transport: Transport;
  /** For what is not plain HTTP: forwarded ports. */
  readonly config: KubeConfig;
  readonly namespace: string;
  /** Of each request. */
  readonly call: { readonly signal: AbortSignal; readonly timeoutMs: number };
  /** The cluster of `npm start`: it has no pods/log and no port-forward. */
  readonly isLocal: boolean;
  /** `kubectl radondb`, or `radondb`. */
  readonly command: string;
  /** What follows a cluster's name in a line that is pasted: ` -n shop`. */
  readonly place: string;
  /** The same for kubectl itself, which knows no data folder. */
  readonly kubectlPlace: string;
}

/**
 * @param maySignIn false: a plugin of the kubeconfig has nobody to ask, and no more time than a request
 * @throws ConnectionError that says what to do; NotFoundError when this machine is meant and nothing runs here
 */
export async function connectKube(
  context: Context,
  options: KubeOptions,
  maySignIn = true,
): Promise<KubeAccess> {
  const isLocal = !isKube(context, options);
  const source = isLocal ? await localSource(context, options) : sourceOf(context, options);
  let connection: KubeconfigConnection;
  try {
    connection = await connectByKubeconfig(source, {
      env: context.env,
      ...(maySignIn ? { person: { canAnswer: process.stdin.isTTY === true } } : {}),
    });
  } catch (error) {
    const why = messageOf(error);
    throw new ConnectionError(
      `${why}. Select another one with --kubeconfig and --context (see kubectl config get-contexts)`,
      { cause: error },
    );
  }
  const transport = retryThrottled(createTransport(connection));
  const { config } = connection;
  const named = config.getContextObject(config.getCurrentContext())?.namespace ?? 'default';
  const namespace = options.namespace ?? named;
  return {
    client: createKubeClient({ transport }),
    ...{ transport, namespace, isLocal },
    get config() {
      return connection.config;
    },
    call: { signal: new AbortController().signal, timeoutMs: options.requestTimeout },
    command: context.isPlugin === true ? 'kubectl radondb' : commandName(),
    ...placesOf(context, options, namespace === named),
    [Symbol.dispose]: () => transport.close(),
  };
}

function placesOf(
  context: Context,
  options: KubeOptions,
  isNamespaceOfContext: boolean,
): Pick<KubeAccess, 'place' | 'kubectlPlace'> {
  const line = (...words: readonly string[]): string =>
    words.map((word) => ` ${quote(word)}`).join('');
  const namespace = isNamespaceOfContext ? '' : line('-n', options.namespace ?? '');
  if (isKube(context, options)) {
    const place = [
      namespace,
      options.context === undefined ? '' : line('--context', options.context),
      options.kubeconfig === undefined ? '' : line('--kubeconfig', options.kubeconfig),
    ].join('');
    return { place, kubectlPlace: place };
  }
  const layout = layoutOf(context, options);
  return {
    place: `${namespace}${dataArgument(context, layout)}`,
    kubectlPlace: `${namespace}${line('--kubeconfig', layout.kubeconfig)}`,
  };
}

async function localSource(context: Context, options: KubeOptions): Promise<KubeconfigSource> {
  const layout = layoutOf(context, options);
  await requireRuntime(layout);
  return { kind: 'file', path: layout.kubeconfig };
}

function sourceOf({ env }: Context, options: KubeOptions): KubeconfigSource {
  const more = options.context === undefined ? {} : { context: options.context };
  if (options.kubeconfig !== undefined) return { kind: 'file', path: options.kubeconfig, ...more };
  const listed = (env['KUBECONFIG'] ?? '').split(delimiter).filter((path) => path !== '');
  const home = join(env['HOME'] || homedir(), '.kube/config');
  // As kubectl does: of a list, files that do not exist are left out.
  const files = (listed.length > 0 ? listed : [home]).filter(
    (path) => listed.length === 1 || existsSync(path),
  );
  const [only] = files;
  if (files.length === 1 && only !== undefined) return { kind: 'file', path: only, ...more };
  if (files.length > 1) return { kind: 'files', paths: files, ...more };
  if (env['KUBERNETES_SERVICE_HOST'] !== undefined) return { kind: 'in-cluster' };
  throw new ConnectionError(
    `There is no kubeconfig: neither --kubeconfig nor KUBECONFIG is set, and ${home} does not exist. For local clusters, run radondb without kubectl`,
  );
}
