import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  isSignedBy,
  issueAuthority,
  issueLeaf,
  type KeyAndCertificate,
  readCertificate,
} from '@radondb/kube/x509';
import { DataRefusedError } from '@radondb/runtime/command';
import { readText } from '@radondb/runtime/files';
import { writeFileAtomic } from '../files/write-file-atomic.ts';

/** The paths of PEM files, as in AgentConfig.tls or mysqld's ssl_ca, ssl_cert and ssl_key. */
export interface TlsFiles {
  readonly caFile: string;
  readonly certFile: string;
  readonly keyFile: string;
}

const RENEW_MS = 365 * 86_400_000;

/** Issues certificates from the CA of a data folder. Keys are readable only by their owner. */
export interface Pki {
  member(name: string): Promise<TlsFiles>;
}

/** Reads or creates the CA of a data folder. */
export async function openPki(folder: string): Promise<Pki> {
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const caFile = join(folder, 'ca.crt');
  const authority = await readOrIssue(caFile, join(folder, 'ca.key'), null, () =>
    issueAuthority('RadonDB MySQL, local authority'),
  );
  return {
    async member(name) {
      const [certFile, keyFile] = [join(folder, `${name}.crt`), join(folder, `${name}.key`)];
      const issue = () => issueLeaf(authority, `member/${name}`, ['localhost', name]);
      await readOrIssue(certFile, keyFile, authority, issue);
      return { caFile, certFile, keyFile };
    },
  };
}

/** It must outlast this run, because it is read only at the start. */
function isUsable(certificate: string, issuer: KeyAndCertificate | null): boolean {
  const [own, signer] = [certificate, issuer?.certificate ?? certificate].map(readCertificate);
  if (own === undefined || signer === undefined || !isSignedBy(own, signer)) return false;
  const nowMs = Date.now();
  return own.validFromDate.getTime() <= nowMs && nowMs + RENEW_MS < own.validToDate.getTime();
}

/** Writes the key first, so that a crash cannot leave a certificate without its key. */
async function readOrIssue(
  certFile: string,
  keyFile: string,
  issuer: KeyAndCertificate | null,
  make: () => Promise<KeyAndCertificate>,
): Promise<KeyAndCertificate> {
  const [certificate, key] = await Promise.all([readText(certFile), readText(keyFile)]);
  if (certificate !== null && key !== null && isUsable(certificate, issuer))
    return { certificate, key };
  if (certificate !== null && key === null) {
    throw new DataRefusedError(`${keyFile} is missing, and ${certFile} is useless without it`);
  }
  const made = await make();
  await rm(certFile, { force: true });
  await writeFileAtomic(keyFile, made.key, { mode: 0o600 });
  await writeFileAtomic(certFile, made.certificate);
  return made;
}
