/** Copies a cluster's Secrets to files, which commands can read while the API server is stopped. */
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { TlsMaterial } from '@radondb/agent-client';
import { clientBundle, clientCnf, proxyTlsFiles, TLS_FILES } from '@radondb/api';
import { type KubeObject, secretData } from '@radondb/kube';
import { LOOPBACK } from '@radondb/runtime/command';
import { readText } from '@radondb/runtime/files';
import type { ClusterLayout } from '../data-folder/layout.ts';
import { writeFileAtomic } from '../files/write-file-atomic.ts';
import type { TlsFiles } from '../pki/pki.ts';
import type { ApplicationCredentials } from './credentials.ts';

/** The parts of the Secrets `NAME-credentials`, `NAME-ca` and `NAME-tls`. */
export interface ClusterSecrets {
  readonly application: ApplicationCredentials;
  /** For the agents' API. */
  readonly caPem: string;
  /** For MySQL connections. It can include a user's CA and that of the other site. */
  readonly mysqlCaPem: string;
  readonly operator: { readonly certPem: string; readonly keyPem: string };
  /** The certificates with which the endpoints terminate TLS. Null without `spec.routing.proxy`. */
  readonly proxy: TlsMaterial | null;
}

/** Returns null while a Secret is missing or incomplete. */
export function readClusterSecrets(secrets: {
  readonly credentials: KubeObject | undefined;
  readonly authority: KubeObject | undefined;
  readonly tls: KubeObject | undefined;
}): ClusterSecrets | null {
  const credentials = secretData(secrets.credentials);
  const authority = secretData(secrets.authority);
  const { username: user, password, database } = credentials;
  const { 'operator.crt': certPem, 'operator.key': keyPem } = authority;
  const caPem = secretData(secrets.tls)[TLS_FILES.ca];
  if (user === undefined || password === undefined) return null;
  if (certPem === undefined || keyPem === undefined || caPem === undefined) return null;
  const proxy = proxyTlsFiles(authority, secretData(secrets.tls));
  return {
    application: { user, password, database: database || null },
    caPem,
    mysqlCaPem: clientBundle((secret, key) => secretData(secrets[secret])[key]) ?? '',
    operator: { certPem, keyPem },
    proxy: proxy && {
      ca: Buffer.from(proxy[TLS_FILES.mysqlCa]),
      cert: Buffer.from(proxy[TLS_FILES.serverCertificate]),
      key: Buffer.from(proxy[TLS_FILES.serverKey]),
    },
  };
}

/**
 * Writes the files. Keys and passwords are readable only by their owner.
 * @returns the operator's TLS files
 */
export async function saveClusterSecrets(
  files: ClusterLayout,
  secrets: ClusterSecrets,
  primaryPort: number,
): Promise<TlsFiles> {
  const { application, caPem, mysqlCaPem, operator } = secrets;
  const folder = join(files.root, 'operator');
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const tls = {
    caFile: join(folder, 'ca.crt'),
    certFile: join(folder, 'tls.crt'),
    keyFile: join(folder, 'tls.key'),
  };
  await writeIfChanged(tls.caFile, caPem);
  await writeIfChanged(files.caFile, mysqlCaPem);
  await writeIfChanged(tls.keyFile, operator.keyPem, 0o600);
  await writeIfChanged(tls.certFile, operator.certPem);
  const login = { ...application, host: LOOPBACK, port: primaryPort, caFile: files.caFile };
  await writeIfChanged(files.clientFile, clientCnf(login), 0o600);
  await writeIfChanged(files.credentialsFile, `${JSON.stringify(application, null, 2)}\n`, 0o600);
  return tls;
}

/** This runs for every change to the cluster, and `radondb status` lags until it has finished. */
async function writeIfChanged(path: string, text: string, mode = 0o644): Promise<void> {
  if ((await readText(path)) !== text) await writeFileAtomic(path, text, { mode });
}
