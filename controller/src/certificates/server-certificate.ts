/** Reads and checks the certificate that a user or cert-manager provides for mysqld. */
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { duplexPair } from 'node:stream';
import { connect, createSecureContext, TLSSocket } from 'node:tls';
import { isSignedBy } from '@radondb/kube/x509';

/** Normalized PEM texts, so that nothing else from the Secret is ever published. */
export interface ServerCertificate {
  /** The leaf, then its intermediate CAs. */
  readonly certificate: string;
  readonly key: string;
  /** With the intermediate CAs, because mysqld verifies its own certificate against this alone. */
  readonly ca: string;
  /** The earliest expiry in the chain (RFC 3339). */
  readonly expires: string;
}

export interface CertificateProblem {
  readonly reason:
    | 'CertificateSecretNotFound'
    | 'CertificateExpired'
    | 'CertificateKeyMismatch'
    | 'CertificateNameMissing'
    | 'CertificateInvalid';
  /** Continues the sentence "The Secret NAME ...". */
  readonly message: string;
  /** The CAs of client certificates, if `ca.crt` is readable. */
  readonly ca?: string;
}

/** Members must have stopped using a certificate when it expires, or they cannot replicate. */
const EXPIRY_MARGIN_MS = 180_000;
const MAX_KIB = 64;
const MAX_CHAIN = 8;
const BLOCK = /-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g;

class Unusable extends Error {
  readonly reason: CertificateProblem['reason'];

  constructor(message: string, reason: CertificateProblem['reason'] = 'CertificateInvalid') {
    super(message);
    this.reason = reason;
  }
}

/** @param names the DNS names and IP addresses that it must be valid for */
export async function checkServerCertificate(
  secret: Readonly<Record<string, string>>,
  names: readonly string[],
  nowMs: number,
): Promise<ServerCertificate | CertificateProblem> {
  try {
    const read = readServerCertificate(secret, names, nowMs);
    await handshake(read).catch((error: Error) => {
      throw new Unusable(`has a certificate that fails a TLS handshake: ${error.message}`);
    });
    return read;
  } catch (error) {
    const cas = clientCasOf(secret);
    if (error instanceof Unusable) return { reason: error.reason, message: error.message, ...cas };
    // OpenSSL parses some fields, such as the public key, only when they are used.
    return { reason: 'CertificateInvalid', message: `cannot be used: ${String(error)}`, ...cas };
  }
}

/** The certificates of a normalized bundle. */
export function splitBundle(bundle: string | undefined): readonly string[] {
  return (bundle?.match(BLOCK) ?? []).map((block) => `${block}\n`);
}

export function mergeBundles(first: string, second: string): string {
  return [...new Set(splitBundle(first + second))].join('');
}

export function isExpiring(expires: string, nowMs: number): boolean {
  return nowMs >= Date.parse(expires) - EXPIRY_MARGIN_MS;
}

/**
 * Whether OpenSSL verifies the certificate with a bundle that contains its CAs. It tries only the
 * first valid CA of a name, unless key identifiers tell the CAs apart.
 */
export function isVerifiedBy(
  { certificate, ca }: Pick<ServerCertificate, 'certificate' | 'ca'>,
  bundle: string,
  nowMs: number,
): boolean {
  if (bundle.startsWith(ca)) return true;
  const all = splitBundle(bundle).map((it) => new X509Certificate(it));
  const valid = all.filter((it) => nowMs < it.validToDate.getTime());
  let last = new X509Certificate(certificate);
  for (let depth = 0; depth < MAX_CHAIN; depth += 1) {
    // checkIssued also requires the key usage keyCertSign, which OpenSSL's search ignores.
    const issuer = valid.find(
      (it) =>
        last.checkIssued(it) ||
        (last.issuer === it.subject && isSelfSigned(it) && !it.checkIssued(it)),
    );
    if (issuer === undefined || !last.verify(issuer.publicKey)) return false;
    if (isSelfSigned(issuer)) return !isSelfSigned(last) || issuer.raw.equals(last.raw);
    last = issuer;
  }
  return false;
}

function isSelfSigned(it: X509Certificate): boolean {
  return it.verify(it.publicKey);
}

/** `ca.crt`, and the intermediate CAs of `tls.crt` that lead to it. */
function clientCasOf(secret: Readonly<Record<string, string>>): { ca?: string } {
  let cas: readonly X509Certificate[] = [];
  try {
    const trusted = certificatesOf(secret, 'ca.crt');
    if (trusted.filter(isSelfSigned).length > 0) cas = trusted;
    const given = certificatesOf(secret, 'tls.crt').filter((it) => it.ca);
    cas = [...cas, ...given.flatMap((it) => chainOf(it, given, trusted))];
  } catch {
    // What was read before the damage counts. The caller reports the first problem of the Secret.
  }
  return cas.length === 0 ? {} : { ca: mergeBundles(cas.join(''), '') };
}

function readServerCertificate(
  secret: Readonly<Record<string, string>>,
  names: readonly string[],
  nowMs: number,
): ServerCertificate {
  const given = certificatesOf(secret, 'tls.crt');
  const key = keyOf(secret);
  const trusted = certificatesOf(secret, 'ca.crt');
  const leaf = given.find((it) => it.checkPrivateKey(key));
  if (leaf === undefined)
    throw new Unusable('has a tls.key that does not match tls.crt', 'CertificateKeyMismatch');
  const chain = chainOf(leaf, given, trusted);
  for (const it of chain) checkValidity(it, it === leaf ? 'a certificate' : 'a CA', nowMs);
  const missing = names.filter((name) => !covers(leaf, name));
  if (missing.length > 0) {
    const message = `has a certificate that is not valid for ${missing.join(', ')}`;
    throw new Unusable(message, 'CertificateNameMissing');
  }
  const certificate = [leaf, ...chain.slice(1, -1)].join('');
  const own = (chain.length > 1 ? chain.slice(1) : chain).join('');
  const all = mergeBundles(trusted.join(''), own);
  return {
    certificate,
    key: key.export({ type: 'pkcs8', format: 'pem' }).toString(),
    ca: isVerifiedBy({ certificate, ca: own }, all, nowMs) ? all : mergeBundles(own, all),
    expires: new Date(Math.min(...chain.map((it) => it.validToDate.getTime()))).toISOString(),
  };
}

/** Accepts a byte order mark, any line ending and indented lines. */
function textOf(secret: Readonly<Record<string, string>>, file: string): string {
  const text = secret[file] ?? '';
  if (text === '') throw new Unusable(`has no ${file}`);
  if (text.length > MAX_KIB * 1024) throw new Unusable(`has a ${file} of more than ${MAX_KIB} KiB`);
  const lines = text.split(/[\r\n]+/).map((line) => line.trim());
  return `${lines.filter((line) => line !== '').join('\n')}\n`;
}

function certificatesOf(secret: Readonly<Record<string, string>>, file: string): X509Certificate[] {
  const text = textOf(secret, file);
  const blocks = splitBundle(text);
  if (blocks.length === 0)
    throw new Unusable(`has a ${file} that is not a certificate in PEM format`);
  try {
    return blocks.map((block) => new X509Certificate(block));
  } catch {
    throw new Unusable(`has a damaged certificate in ${file}`);
  }
}

function keyOf(secret: Readonly<Record<string, string>>): KeyObject {
  const text = textOf(secret, 'tls.key');
  if (text.includes('ENCRYPTED'))
    throw new Unusable('has a tls.key with a passphrase; remove it with openssl pkey');
  try {
    return createPrivateKey(text);
  } catch {
    throw new Unusable('has a tls.key that is not a private key in PEM format');
  }
}

/** From the leaf to a self-signed CA of `trusted`. MySQL accepts no other trust anchor. */
function chainOf(
  leaf: X509Certificate,
  given: readonly X509Certificate[],
  trusted: readonly X509Certificate[],
): readonly X509Certificate[] {
  // A renewed CA can stand beside its expired predecessor.
  const latestFirst = (a: X509Certificate, b: X509Certificate): number =>
    b.validToDate.getTime() - a.validToDate.getTime();
  const roots = trusted.filter(isSelfSigned).toSorted(latestFirst);
  const others = [...given, ...trusted].filter((it) => !isSelfSigned(it)).toSorted(latestFirst);
  const chain = [leaf];
  for (let last = leaf; chain.length <= MAX_CHAIN; chain.push(last)) {
    if (roots.some((root) => root.raw.equals(last.raw))) return chain;
    const issuer = [...roots, ...others].find((it) => isSignedBy(last, it));
    if (issuer === undefined) break;
    last = issuer;
  }
  throw new Unusable(
    'has a certificate that does not lead to a root CA in ca.crt; add the root CA to ca.crt and any intermediate CAs to tls.crt',
  );
}

function checkValidity(certificate: X509Certificate, what: string, nowMs: number): void {
  const { validFromDate, validToDate } = certificate;
  if (nowMs >= validToDate.getTime() - EXPIRY_MARGIN_MS) {
    const tense = nowMs >= validToDate.getTime() ? 'expired' : 'expires';
    const message = `has ${what} that ${tense} at ${validToDate.toISOString()}`;
    throw new Unusable(message, 'CertificateExpired');
  }
  if (nowMs < validFromDate.getTime())
    throw new Unusable(`has ${what} that is not valid before ${validFromDate.toISOString()}`);
}

export function isValidFor({ certificate }: ServerCertificate, name: string): boolean {
  return covers(new X509Certificate(certificate), name);
}

function covers(leaf: X509Certificate, name: string): boolean {
  if (isIP(name) !== 0) return leaf.checkIP(name) !== undefined;
  return leaf.checkHost(name.replace('*', 'any-name'), { subject: 'never' }) !== undefined;
}

/** In memory. It finds what else a replica would reject: key usage, weak keys, name constraints. */
async function handshake({ certificate, key, ca }: ServerCertificate): Promise<void> {
  const secureContext = createSecureContext({ cert: certificate, key });
  const [near, far] = duplexPair();
  const server = new TLSSocket(far, { isServer: true, secureContext });
  const client = connect({ socket: near, ca, checkServerIdentity: () => undefined });
  try {
    await new Promise((resolve, reject) => {
      server.on('error', reject);
      client.on('error', reject).on('secureConnect', resolve);
    });
  } finally {
    client.destroy();
    server.destroy();
  }
}
