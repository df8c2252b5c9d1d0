/** A company's RSA CA with an intermediate, made by the openssl command as a user would. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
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
