import type { Credentials } from './credentials.ts';

export const LOOPBACK = '127.0.0.1';

/**
 * The arguments of a single-node etcd. Clients use a Unix socket in a private folder, which avoids
 * port conflicts and keeps other users away from the Secrets. If `durable` is false, fsync is
 * disabled.
 */
export function etcdArguments(parts: {
  readonly dataDir: string;
  readonly socket: string;
  readonly durable: boolean;
}): string[] {
  // etcd requires these URLs, but it has no peers and its clients use the socket.
  const unusedUrl = `http://${LOOPBACK}:0`;
  return [
    '--name=etcd',
    `--data-dir=${parts.dataDir}`,
    `--listen-client-urls=unix://${parts.socket}`,
    `--advertise-client-urls=${unusedUrl}`,
    `--listen-peer-urls=${unusedUrl}`,
    `--initial-advertise-peer-urls=${unusedUrl}`,
    `--initial-cluster=etcd=${unusedUrl}`,
    ...(parts.durable ? [] : ['--unsafe-no-fsync']),
    '--log-level=warn',
  ];
}

/** Configures kube-apiserver with RBAC, service accounts and the default admission plugins. */
export function apiServerArguments(parts: {
  readonly files: Credentials['files'];
  readonly etcdSocket: string;
  readonly port: number;
  /** The CIDR range of cluster IPs. */
  readonly serviceNetwork: string;
}): string[] {
  const { files } = parts;
  return [
    `--etcd-servers=unix://${parts.etcdSocket}`,
    `--bind-address=${LOOPBACK}`,
    `--secure-port=${parts.port}`,
    `--advertise-address=${LOOPBACK}`,
    // A loopback address is not a valid endpoint of the Service `kubernetes`.
    '--endpoint-reconciler-type=none',
    `--service-cluster-ip-range=${parts.serviceNetwork}`,
    `--tls-cert-file=${files.certificate}`,
    `--tls-private-key-file=${files.key}`,
    `--client-ca-file=${files.ca}`,
    `--token-auth-file=${files.tokens}`,
    '--authorization-mode=RBAC',
    `--service-account-key-file=${files.serviceAccountKey}`,
    `--service-account-signing-key-file=${files.serviceAccountKey}`,
    '--service-account-issuer=https://kubernetes.default.svc',
    '--allow-privileged=true',
    '--shutdown-delay-duration=0s',
    '--profiling=false',
  ];
}

/** The controllers that deletions and service accounts depend on. */
const CONTROLLERS = [
  'garbage-collector-controller',
  'namespace-controller',
  'persistentvolumeclaim-protection-controller',
  'root-ca-certificate-publisher-controller',
  'serviceaccount-controller',
];

/** Configures kube-controller-manager to run only `CONTROLLERS` and to open no port. */
export function controllerManagerArguments(parts: {
  readonly kubeconfig: string;
  readonly caFile: string;
}): string[] {
  return [
    `--kubeconfig=${parts.kubeconfig}`,
    `--controllers=${CONTROLLERS.join(',')}`,
    `--root-ca-file=${parts.caFile}`,
    '--leader-elect=false',
    '--secure-port=0',
    '--profiling=false',
  ];
}
