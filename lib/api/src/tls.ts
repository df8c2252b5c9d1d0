/** The names of the objects and files that hold the certificates of a cluster. */
import type { TlsSpec } from './v1/tls.ts';

/** Keys of the Secret `NAME-tls`, beside `MEMBER.crt` and `MEMBER.key`. */
export const TLS_FILES = Object.freeze({
  /** The operator's CAs. Raft and the agents' API trust nothing else. */
  ca: 'ca.crt',
  /** What a MySQL client must trust: the operator's CAs and those of `spec.tls`. */
  mysqlCa: 'mysql-ca.crt',
  /** Present only while mysqld has a certificate from a user's Secret or from cert-manager. */
  serverCertificate: 'server.crt',
  serverKey: 'server.key',
  /** A digest of the other keys. Each agent reports the one that it has loaded. */
  revision: 'revision',
});

/** The certificate `proxy/NAME`, in the Secrets `NAME-ca` and `NAME-proxy`. */
export const PROXY_FILES = Object.freeze({ certificate: 'proxy.crt', key: 'proxy.key' });

/** On the metrics port of a proxy: the `revision` of the Secret that it has loaded. */
export const PROXY_REVISION_PATH = '/tls-revision';

type Texts = Readonly<Record<string, string | undefined>>;

/**
 * All that a proxy gets of the Secrets `NAME-ca` and `NAME-tls`. `server.crt` is what it presents
 * to clients. Null until its certificate is issued.
 */
export function proxyTlsFiles(authority: Texts, tls: Texts) {
  const [certificate, key] = [authority[PROXY_FILES.certificate], authority[PROXY_FILES.key]];
  const ca = tls[TLS_FILES.ca];
  if (certificate === undefined || key === undefined || ca === undefined) return null;
  return {
    [TLS_FILES.ca]: ca,
    [PROXY_FILES.certificate]: certificate,
    [PROXY_FILES.key]: key,
    [TLS_FILES.mysqlCa]: tls[TLS_FILES.mysqlCa] ?? ca,
    [TLS_FILES.serverCertificate]: tls[TLS_FILES.serverCertificate] ?? certificate,
    [TLS_FILES.serverKey]: tls[TLS_FILES.serverKey] ?? key,
  };
}

/** The key of the Secret `NAME-ca` that holds the CAs of the other site. No member trusts them. */
export const PEER_CA_FILE = 'peer-ca.crt';

/**
 * The bundle that applications verify the server with.
 * @param read a key of the Secret `NAME-tls` or `NAME-ca`
 */
export function clientBundle(
  read: (secret: 'tls' | 'authority', key: string) => string | null | undefined,
): string | null {
  const own = read('tls', TLS_FILES.mysqlCa) ?? read('tls', TLS_FILES.ca) ?? null;
  return own === null ? null : own + (read('authority', PEER_CA_FILE) ?? '');
}

/** The ConfigMap whose `ca.crt` applications mount. */
export function caBundleName(cluster: string): string {
  return `${cluster}-ca-bundle`;
}

/** The name of cert-manager's Certificate, and of the Secret that it writes. */
export function certManagerName(cluster: string): string {
  return `${cluster}-server-certificate`;
}

/** The Secret that mysqld's certificate comes from; null if the operator issues it. */
export function serverSecretName(cluster: string, tls: TlsSpec | undefined): string | null {
  return tls?.secretName ?? (tls?.certManager === undefined ? null : certManagerName(cluster));
}
