import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { issueAuthority, issueLeaf, type KeyAndCertificate } from '@radondb/kube/x509';
import { DataRefusedError } from '@radondb/runtime/command';
import { readText } from '@radondb/runtime/files';
import { writeFileAtomic } from '../files/write-file-atomic.ts';

/** The paths of PEM files, as in AgentConfig.tls or mysqld's ssl_ca, ssl_cert and ssl_key. */
export interface TlsFiles {
  readonly caFile: string;
  readonly certFile: string;
  readonly keyFile: string;
}

/** The common name of the local user's certificate, which has the operator role at the agents. */
export const OPERATOR = 'operator/local';

/** Issues certificates from the CA of a data folder. Keys are readable only by their owner. */
export interface Pki {
  member(name: string): Promise<TlsFiles>;
  operator(): Promise<TlsFiles>;
}

/** Reads or creates the CA of a data folder. */
export async function openPki(folder: string): Promise<Pki> {
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const caFile = join(folder, 'ca.crt');
  const authority = await readOrIssue(caFile, join(folder, 'ca.key'), () =>
    issueAuthority('RadonDB MySQL, local authority'),
  );
  const leaf = async (file: string, commonName: string, names: string[]): Promise<TlsFiles> => {
    const certFile = join(folder, `${file}.crt`);
    const keyFile = join(folder, `${file}.key`);
    await readOrIssue(certFile, keyFile, () => issueLeaf(authority, commonName, names));
    return { caFile, certFile, keyFile };
  };
  return {
    // Member names end in `-N`, so their files cannot collide with those of `operator`.
    member: (name) => leaf(name, `member/${name}`, ['localhost', name]),
    operator: () => leaf('operator', OPERATOR, ['localhost']),
  };
}

/** Writes the key first, so that a crash cannot leave a certificate without its key. */
async function readOrIssue(
  certFile: string,
  keyFile: string,
  make: () => Promise<KeyAndCertificate>,
): Promise<KeyAndCertificate> {
  const [certificate, key] = await Promise.all([readText(certFile), readText(keyFile)]);
  if (certificate !== null && key !== null) return { certificate, key };
  if (certificate !== null) {
    throw new DataRefusedError(`${keyFile} is missing, and ${certFile} is useless without it`);
  }
  const made = await make();
  await writeFileAtomic(keyFile, made.key, { mode: 0o600 });
  await writeFileAtomic(certFile, made.certificate);
  return made;
}
