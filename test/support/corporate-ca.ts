/** A company's RSA CA with an intermediate, made by the openssl command as a user would. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** The data of a Secret for `spec.tls.secretName`. */
export function corporateCertificate(names: readonly string[], extensions: readonly string[] = []) {
  const cwd = mkdtempSync(join(tmpdir(), 'radondb-ca-'));
  const issue = (name: string, subject: string, issuer: string | null, more: readonly string[]) =>
    execFileSync(
      'openssl',
      [
        ...`req -x509 -newkey rsa:2048 -nodes -days 400 -keyout ${name}.key -out ${name}.crt`.split(
          ' ',
        ),
        ...['-subj', subject],
        ...(issuer === null ? [] : ['-CA', `${issuer}.crt`, '-CAkey', `${issuer}.key`]),
        ...more.flatMap((it) => ['-addext', it]),
      ],
      { cwd, stdio: 'pipe' },
    );
  const read = (file: string) => readFileSync(join(cwd, file), 'utf8');
  try {
    issue('root', '/CN=Example Root', null, []);
    issue('issuing', '/CN=Example Issuing CA', 'root', []);
    // The subject of a member, which must not be enough to join the cluster.
    issue('leaf', '/CN=member\\/demo-1', 'issuing', [
      'basicConstraints=CA:FALSE',
      `subjectAltName=${names.map((it) => `DNS:${it}`).join(',')}`,
      ...extensions,
    ]);
    return {
      'tls.crt': read('leaf.crt') + read('issuing.crt'),
      'tls.key': read('leaf.key'),
      'ca.crt': read('root.crt'),
    };
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

export interface PlainOptions {
  /** Signs the certificate. Without it, the certificate is self-signed. */
  readonly issuer?: { readonly 'tls.crt': string; readonly 'tls.key': string };
  readonly subject?: string;
  readonly isCa?: boolean;
  readonly hasKeyIds?: boolean;
  readonly days?: number;
}

/** By default like one of cert-manager's SelfSigned issuer, which has no key identifiers. */
export function plainCertificate(names: readonly string[], options: PlainOptions = {}) {
  const { issuer, subject = '/CN=demo-primary', isCa = false, hasKeyIds, days = 90 } = options;
  const cwd = mkdtempSync(join(tmpdir(), 'radondb-ca-'));
  const openssl = (words: string, ...more: string[]) =>
    execFileSync('openssl', [...words.split(' '), ...more], { cwd, stdio: 'pipe' }).toString();
  const extensions = [
    `basicConstraints=CA:${isCa ? 'TRUE' : 'FALSE'}`,
    `keyUsage=digitalSignature${isCa ? ',keyCertSign' : ''}`,
    `subjectKeyIdentifier=${hasKeyIds ? 'hash' : 'none'}`,
    `authorityKeyIdentifier=${hasKeyIds ? 'keyid' : 'none'}`,
    names.length > 0 ? `subjectAltName=${names.map((it) => `DNS:${it}`).join(',')}` : '',
  ];
  try {
    writeFileSync(join(cwd, 'extensions'), extensions.join('\n'));
    if (issuer) writeFileSync(join(cwd, 'issuer'), issuer['tls.crt'] + issuer['tls.key']);
    const newKey = '-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key';
    openssl(`req -new ${newKey} -out request -subj`, subject);
    const signer = issuer ? '-CA issuer -CAkey issuer' : '-key key';
    const certificate = openssl(
      `x509 -req -in request -days ${days} -extfile extensions ${signer}`,
    );
    return {
      'tls.crt': certificate,
      'tls.key': readFileSync(join(cwd, 'key'), 'utf8'),
      'ca.crt': issuer?.['tls.crt'] ?? certificate,
    };
  } finally {
    rmSync(cwd, { recursive: true });
  }
}
