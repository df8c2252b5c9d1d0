/** Issues every certificate: those of the webhook, of the members and of the local runtime. */
import { isIP } from 'node:net';
import type { CertificateExtension as Extension } from 'selfsigned';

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
  return await issue(commonName, validity, [
    { name: 'basicConstraints', cA: true, pathLenConstraint: 0, critical: true },
    { name: 'keyUsage', keyCertSign: true, cRLSign: true, critical: true },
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
  const altNames = [...names, ...(isServerOnly ? [] : ['127.0.0.1', '::1'])].map((name) =>
    isIP(name) === 0 ? ({ type: 2, value: name } as const) : ({ type: 7, ip: name } as const),
  );
  const extensions: readonly Extension[] = [
    { name: 'basicConstraints', cA: false, critical: true },
    { name: 'keyUsage', digitalSignature: true, critical: true },
    { name: 'extKeyUsage', serverAuth: true, clientAuth: !isServerOnly },
    { name: 'subjectAltName', altNames },
  ];
  return await issue(commonName, validity, extensions, authority);
}

async function issue(
  commonName: string,
  { notBeforeMs, notAfterMs }: Validity,
  extensions: readonly Extension[],
  authority?: KeyAndCertificate,
): Promise<KeyAndCertificate> {
  // Loaded when it is needed, which is every few weeks: it costs a tenth of a second and memory.
  const { generate } = await import('selfsigned');
  const made = await generate([{ name: 'commonName', value: commonName }], {
    keyType: 'ec',
    curve: 'P-256',
    algorithm: 'sha256',
    notBeforeDate: new Date(notBeforeMs),
    notAfterDate: new Date(notAfterMs),
    extensions: [...extensions],
    ...(authority && { ca: { key: authority.key, cert: authority.certificate } }),
  });
  return { key: made.private, certificate: made.cert };
}
