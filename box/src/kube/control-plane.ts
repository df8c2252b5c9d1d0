/** A real Kubernetes API: etcd and kube-apiserver as processes of this machine, and no nodes. */

import { randomInt } from 'node:crypto';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { issueLeaf } from '@radondb/kube/x509';
import { isFreePort } from '../ports/free-port.ts';
import {
  apiServerArguments,
  controllerManagerArguments,
  etcdArguments,
  LOOPBACK,
} from './arguments.ts';
import { isApiServerReady, isEtcdHealthy } from './ask.ts';
import { type Credentials, openCredentials, type TokenUser } from './credentials.ts';
import { type Identity, renderKubeconfig } from './identity-kubeconfig.ts';
import { type KubeProcess, startProcess } from './kube-process.ts';

/** Paths of the programs. */
export interface ControlPlanePrograms {
  readonly etcd: string;
  readonly kubeApiServer: string;
  /** Only for `startControllers`. */
  readonly kubeControllerManager?: string;
}

/** A running control plane. Whoever started it stops it. */
export interface ControlPlane {
  /** `https://127.0.0.1:PORT`, the same after a restart. */
  readonly url: string;
  readonly caPem: string;
  /** Where everything of it is: data, keys, logs. */
  readonly directory: string;
  readonly adminKubeconfigPath: string;
  /** The bearer token of `admin`, who is in `system:masters`. */
  readonly token: string;
  /** The bearer tokens of `users`, by name. */
  readonly tokens: Readonly<Record<string, string>>;
  /** null after `killApiServer`. SIGSTOP makes it silent, SIGCONT lets it go on. */
  readonly apiServerPid: number | null;
  readonly etcdPid: number;
  /**
   * Writes a kubeconfig and gives its path. `user` gets a client certificate with that name and no
   * groups; `token` is one of `tokens` or a service account's (`kubectl create token`).
   */
  kubeconfigFor(who: { readonly user: string } | { readonly token: string }): Promise<string>;
  /** SIGKILL: clients see broken connections at once, then refused ones. */
  killApiServer(): Promise<void>;
  /** Ends it when it runs, starts it on the same port with the same data, settles when it is ready. */
  restartApiServer(): Promise<void>;
  /**
   * Starts the controllers that the API server relies on: owners, namespaces, service accounts. They look for kinds every half a minute:
   * start them when the definitions are there.
   */
  startControllers(): Promise<void>;
  /** Resolves with the name of the first program that ended without being asked. */
  readonly failed: Promise<string>;
  /** Ends everything and removes the folder, unless it was given. */
  stop(): Promise<void>;
}

export interface ControlPlaneOptions {
  /** Ends a start; whatever was started is gone then. */
  readonly signal: AbortSignal;
  readonly programs: ControlPlanePrograms;
  /** A folder to keep and to start from again; default a temporary one. Short: a socket is in it. */
  readonly dataDir?: string;
  /** Who else has a token from the start. */
  readonly users?: readonly TokenUser[];
  /** Of the API; default: a free one. */
  readonly port?: number;
  /** Default `10.96.0.0/16`. */
  readonly serviceNetwork?: string;
  /** Whether what was written outlives a power cut; default false. */
  readonly durable?: boolean;
  /** Arguments of kube-apiserver that come last and so win. */
  readonly apiServerArgs?: readonly string[];
}

// Seconds on an idle machine; a loaded one may need longer and is not to fail.
const READY_WITHIN_MS = 90_000;
const ETCD_GRACE_MS = 3_000;
const API_SERVER = 'kube-apiserver';
const SERVICE_NETWORK = '10.96.0.0/16';
/** The kernel's limit for a socket's path, less its closing NUL, on the strictest system. */
const SOCKET_PATH_BYTES = 103;

const [FIRST_PORT, LAST_PORT, PORT_TRIES] = [20_000, 32_000, 100];

/** @throws Error with a log's end when a program does not start */
export async function startControlPlane(options: ControlPlaneOptions): Promise<ControlPlane> {
  const { signal, programs, durable = false } = options;
  const isOurs = options.dataDir === undefined;
  const directory = options.dataDir ?? (await mkdtemp(join(tmpdir(), 'radondb-kube-')));
  const removeOurs = async () => {
    if (isOurs) await rm(directory, { recursive: true, force: true, maxRetries: 3 });
  };
  let etcd: KubeProcess | null = null;
  try {
    const socket = socketIn(directory);
    const credentials = await openCredentials(join(directory, 'pki'), options.users ?? []);
    etcd = await startEtcd({ directory, socket, programs, signal, durable });
    const server = await startApiServer({ directory, socket, credentials, options });
    return await assemble({ directory, programs, credentials, etcd, server, removeOurs });
  } catch (error) {
    await etcd?.end('SIGKILL');
    await removeOurs();
    throw error;
  }
}

type Server = {
  readonly url: string;
  process: KubeProcess | null;
  readonly start: (signal: AbortSignal) => Promise<KubeProcess>;
};

async function assemble(parts: {
  readonly directory: string;
  readonly programs: ControlPlanePrograms;
  readonly credentials: Credentials;
  readonly etcd: KubeProcess;
  readonly server: Server;
  readonly removeOurs: () => Promise<void>;
}): Promise<ControlPlane> {
  const { directory, credentials, etcd, server } = parts;
  const { authority, adminToken: token } = credentials;
  const { url } = server;
  const caPem = authority.certificate;
  const stopped = new AbortController();
  let manager: KubeProcess | null = null;
  let failed = (_name: string): void => {};
  const firstFailure = new Promise<string>((resolve) => {
    failed = resolve;
  });
  const watch = (it: KubeProcess): void => {
    void it.ended.then(() => {
      const isAsked = stopped.signal.aborted || (it.name === API_SERVER && server.process !== it);
      if (!isAsked) failed(it.name);
    });
  };
  watch(etcd);
  if (server.process !== null) watch(server.process);
  let count = 0;
  const writeKubeconfig = async (identity: Identity) => {
    count += 1;
    const path = join(directory, `kubeconfig-${count}.json`);
    await writeFile(path, renderKubeconfig({ url, caPem }, identity), { mode: 0o600 });
    return path;
  };
  const killApiServer = async () => {
    const { process } = server;
    server.process = null;
    await process?.end('SIGKILL');
  };
  return {
    url,
    caPem,
    token,
    tokens: credentials.tokens,
    directory,
    adminKubeconfigPath: await writeKubeconfig({ token }),
    failed: firstFailure,
    etcdPid: etcd.pid,
    get apiServerPid() {
      return server.process?.pid ?? null;
    },
    kubeconfigFor: async (who) =>
      await writeKubeconfig('token' in who ? who : await issueLeaf(authority, who.user, [])),
    killApiServer,
    restartApiServer: async () => {
      await killApiServer();
      server.process = await server.start(stopped.signal);
      watch(server.process);
    },
    startControllers: async () => {
      const file = parts.programs.kubeControllerManager;
      if (file === undefined) throw new Error('the program kube-controller-manager was not given');
      manager = await startProcess({
        ...{ name: 'kube-controller-manager', file },
        args: controllerManagerArguments({
          kubeconfig: await writeKubeconfig({ token }),
          caFile: credentials.files.ca,
        }),
        logFile: join(directory, 'kube-controller-manager.log'),
      });
      watch(manager);
    },
    stop: async () => {
      stopped.abort(new Error('the control plane was stopped'));
      await manager?.end('SIGKILL');
      // Asked, it would wait for its watches to end; all it knows is in etcd.
      await killApiServer();
      await etcd.end('SIGTERM', ETCD_GRACE_MS);
      await parts.removeOurs();
    },
  };
}

async function startEtcd(parts: {
  readonly directory: string;
  readonly socket: string;
  readonly programs: ControlPlanePrograms;
  readonly durable: boolean;
  readonly signal: AbortSignal;
}): Promise<KubeProcess> {
  const { directory, socket, durable, signal } = parts;
  const dataDir = join(directory, 'etcd');
  await mkdir(dataDir, { recursive: true, mode: 0o700 });
  // One that was killed leaves its socket, and the next could not listen.
  await rm(socket, { force: true });
  const etcd = await startProcess({
    name: 'etcd',
    file: parts.programs.etcd,
    args: etcdArguments({ dataDir, socket, durable }),
    logFile: join(directory, 'etcd.log'),
  });
  await readyOrEnded(etcd, () => isEtcdHealthy(socket), signal);
  return etcd;
}

async function startApiServer(parts: {
  readonly directory: string;
  readonly socket: string;
  readonly credentials: Credentials;
  readonly options: ControlPlaneOptions;
}): Promise<Server> {
  const { directory, credentials, options } = parts;
  const { port = await freePort(), serviceNetwork = SERVICE_NETWORK } = options;
  const url = `https://${LOOPBACK}:${port}`;
  const { files, authority, adminToken: token } = credentials;
  const args = apiServerArguments({ files, etcdSocket: parts.socket, port, serviceNetwork });
  const start = async (signal: AbortSignal) => {
    const started = await startProcess({
      name: API_SERVER,
      file: options.programs.kubeApiServer,
      args: [...args, ...(options.apiServerArgs ?? [])],
      logFile: join(directory, 'kube-apiserver.log'),
    });
    const caPem = authority.certificate;
    await readyOrEnded(started, () => isApiServerReady({ url, caPem, token }), signal);
    return started;
  };
  return { url, start, process: await start(options.signal) };
}

/** Waits until the program is ready; one that does not get there is ended. */
async function readyOrEnded(
  started: KubeProcess,
  isReady: () => Promise<boolean>,
  signal: AbortSignal,
): Promise<void> {
  try {
    await started.waitUntil(isReady, READY_WITHIN_MS, signal);
  } catch (error) {
    await started.end('SIGKILL');
    throw error;
  }
}

function socketIn(directory: string): string {
  const path = join(directory, 'etcd.sock');
  if (Buffer.byteLength(path) <= SOCKET_PATH_BYTES) return path;
  throw new Error(`${path} is too long for a socket: choose a dataDir with a shorter path`);
}

/**
 * A free port below the ones that the kernel gives to connections: while the API server is down, one of
 * its clients' own connections could take its port, or even connect to itself.
 */
async function freePort(): Promise<number> {
  for (let tries = 0; tries < PORT_TRIES; tries += 1) {
    const port = randomInt(FIRST_PORT, LAST_PORT);
    if (await isFreePort(port)) return port;
  }
  throw new Error(`no free port found from ${FIRST_PORT} to ${LAST_PORT}`);
}
