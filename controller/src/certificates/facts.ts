/** What a decision needs to know of a certificate. */
import { hash } from 'node:crypto';
import { SocketAddress } from 'node:net';
import { readCertificate as parse } from '@radondb/kube/x509';

export interface CertificateFacts {
  readonly commonName: string;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  /** DNS names and IP addresses, from `listed`. One text, since thousands of certificates are remembered. */
  readonly names: string;
  /** Whether the authority that signs now has signed it. */
  readonly isCurrent: boolean;
}

/** Reading one and checking its signature takes a quarter of a millisecond, and thousands are looked at every few seconds. */
const REMEMBERED = 20_000;
const remembered = new Map<string, CertificateFacts | null>();

/** Null when the text is no certificate: then it has to be made anew. */
export function readCertificate(
  pem: string | undefined,
  authority: string | undefined,
): CertificateFacts | null {
  const key = hash('sha256', JSON.stringify([pem, authority]), 'base64');
  const known = remembered.get(key);
  if (known !== undefined) return known;
  const facts = read(pem, authority);
  if (remembered.size >= REMEMBERED) remembered.clear();
  remembered.set(key, facts);
  return facts;
}

function read(pem: string | undefined, authority: string | undefined): CertificateFacts | null {
  const certificate = parse(pem);
  if (certificate === undefined) return null;
  const signer = parse(authority);
  return {
    commonName: /(?:^|\n)CN=([^\n]*)/.exec(certificate.subject)?.[1] ?? '',
    notBeforeMs: Date.parse(certificate.validFrom),
    notAfterMs: Date.parse(certificate.validTo),
    names: listed(
      [...(certificate.subjectAltName ?? '').matchAll(/(?:DNS|IP Address):([^,\s]+)/g)].map(
        ([, name = '']) => name,
      ),
    ),
    isCurrent: signer !== undefined && certificate.verify(signer.publicKey),
  };
}

/** The same text for the same set of names, however an IPv6 address is written. */
export function listed(names: readonly string[]): string {
  const normal = (name: string): string =>
    name.includes(':') ? new SocketAddress({ address: name, family: 'ipv6' }).address : name;
  return [...new Set(names.map(normal))].sort().join(',');
}
