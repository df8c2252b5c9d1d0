/** Issues every certificate: those of the webhook, of the members and of the local runtime. */
import { createPrivateKey, generateKeyPairSync, type KeyObject, subtle } from 'node:crypto';
import { isIP } from 'node:net';
import type { Extension } from '@peculiar/x509';

/** PEM texts. */
export interface KeyAndCertificate {
  readonly key: string;
  readonly certificate: string;
}

/** Milliseconds since 1970. */
export interface Validity {
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

export const LOOPBACK_ADDRESSES: readonly string[] = ['127.0.0.1', '::1'];

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const DAY_MS = 24 * 60 * 60 * 1_000;
export const AUTHORITY_LIFETIME_MS = 10 * 365 * DAY_MS;

/** Starts a day early, because a node that keeps local time can be half a day behind. */
export function validFor(lifetimeMs: number, nowMs: number = Date.now()): Validity {
  return { notBeforeMs: nowMs - DAY_MS, notAfterMs: nowMs + lifetimeMs };
}

export async function issueAuthority(
  commonName: string,
  validity: Validity = validFor(AUTHORITY_LIFETIME_MS),
): Promise<KeyAndCertificate> {
  const { BasicConstraintsExtension, KeyUsageFlags, KeyUsagesExtension } = await library();
  return await issue(commonName, validity, [
    new BasicConstraintsExtension(true, 0, true),
    new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
  ]);
}

/**
 * Unless `isServerOnly` is set, the certificate also authenticates a client and is valid for the
 * loopback addresses. Agents need both.
 *
 * @param names DNS names and IP addresses
 */
export async function issueLeaf(
  authority: KeyAndCertificate,
  commonName: string,
  names: readonly string[],
  options: { readonly validity?: Validity; readonly isServerOnly?: boolean } = {},
): Promise<KeyAndCertificate> {
  const { validity = validFor(AUTHORITY_LIFETIME_MS), isServerOnly = false } = options;
  const x509 = await library();
  const altNames = [...names, ...(isServerOnly ? [] : LOOPBACK_ADDRESSES)].map(
    (value) => ({ type: isIP(value) === 0 ? 'dns' : 'ip', value }) as const,
  );
  const { serverAuth, clientAuth } = x509.ExtendedKeyUsage;
  const extensions = [
    new x509.BasicConstraintsExtension(false, undefined, true),
    new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
    new x509.ExtendedKeyUsageExtension(isServerOnly ? [serverAuth] : [serverAuth, clientAuth]),
    new x509.SubjectAlternativeNameExtension(altNames),
  ];
  return await issue(commonName, validity, extensions, authority);
}

/** Loaded lazily, because it costs 100 ms and memory, and is needed only every few weeks. */
async function library() {
  // @peculiar/x509 refuses to load without this polyfill.
  await import('reflect-metadata');
  return await import('@peculiar/x509');
}

async function issue(
  commonName: string,
  { notBeforeMs, notAfterMs }: Validity,
  extensions: readonly Extension[],
  authority?: KeyAndCertificate,
): Promise<KeyAndCertificate> {
  const x509 = await library();
  const pair = generateKeyPairSync('ec', { namedCurve: ALGORITHM.namedCurve });
  const subject = new x509.Name([{ CN: [commonName] }]);
  const publicKey = new x509.PublicKey(pair.publicKey.export({ type: 'spki', format: 'der' }));
  const signer = authority && new x509.X509Certificate(authority.certificate);
  const certificate = await x509.X509CertificateGenerator.create({
    subject,
    issuer: signer?.subjectName ?? subject,
    publicKey,
    signingKey: await forSigning(authority ? createPrivateKey(authority.key) : pair.privateKey),
    signingAlgorithm: ALGORITHM,
    notBefore: new Date(notBeforeMs),
    notAfter: new Date(notAfterMs),
    extensions: [
      ...extensions,
      // Strict verifiers, such as that of Python 3.13, require both key identifiers.
      await x509.SubjectKeyIdentifierExtension.create(publicKey),
      await x509.AuthorityKeyIdentifierExtension.create(signer?.publicKey ?? publicKey),
    ],
  });
  return {
    key: pair.privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
    certificate: `${certificate.toString('pem')}\n`,
  };
}

async function forSigning(key: KeyObject) {
  const der = key.export({ type: 'pkcs8', format: 'der' });
  return await subtle.importKey('pkcs8', der, ALGORITHM, false, ['sign']);
}
