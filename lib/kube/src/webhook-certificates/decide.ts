/**
 * Decides the next step for the webhook's certificates from the time, the Secret and the CA bundles
 * of the webhook configurations. Every step is safe to repeat or to interrupt. The authority is the
 * CA, and the leaf is the serving certificate that it signs.
 *
 * The served leaf stays trusted throughout a CA rotation:
 * 1. The next CA is added to the bundles.
 * 2. After `trustSettleMs`, it becomes the current CA and signs a new leaf.
 * 3. After `serveSettleMs`, the previous CA is removed from the bundles.
 */
import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import {
  bundleFingerprints,
  isSignedBy,
  type ReadCertificate,
  readCertificate,
  readPair,
} from '../x509/pem.ts';
import { SECRET_KEYS, type SecretData } from './secret-data.ts';
import type { CertificateTimes } from './times.ts';

export type CertificateStep =
  /** Issues a new CA and leaf, because the existing ones are missing or unusable. */
  | { readonly do: 'start'; readonly why: string }
  /** Writes the bundle into the webhook configurations whose bundle differs. */
  | { readonly do: 'trust'; readonly bundle: string; readonly configurations: readonly string[] }
  /** Issues the next CA, and keeps the current one. */
  | { readonly do: 'make-next-authority'; readonly why: string }
  /** Reverts `note-next-trusted`, because the bundle of a configuration has been changed. */
  | { readonly do: 'forget-next-trusted' }
  /** Records in the Secret the time since which all configurations trust the next CA. */
  | { readonly do: 'note-next-trusted' }
  /** Makes the next CA the current one, and issues a leaf from it. */
  | { readonly do: 'switch-authority' }
  /** Issues a new leaf from the current CA. */
  | { readonly do: 'renew-leaf'; readonly why: string }
  /** Removes the previous CA, whose leaf is no longer served. */
  | { readonly do: 'drop-previous' }
  | { readonly do: 'wait'; readonly untilMs: number };

export interface CertificateState {
  /** Null when there is no Secret. */
  readonly secret: SecretData | null;
  /** What each webhook configuration holds as caBundle (PEM; empty when it has none). */
  readonly bundles: readonly { readonly name: string; readonly bundle: string }[];
}

export interface CertificateWishes {
  /** The DNS names and IP addresses for which the leaf must be valid. */
  readonly names: readonly string[];
  readonly times: CertificateTimes;
}

/** @param nowMs milliseconds since 1970 */
export function decideCertificateStep(
  nowMs: number,
  state: CertificateState,
  wishes: CertificateWishes,
): CertificateStep {
  const secret = state.secret ?? {};
  const authority = readCertificate(secret[SECRET_KEYS.authority]);
  if (authority === undefined) {
    const why = state.secret === null ? 'there is no Secret' : 'the Secret has no authority';
    return { do: 'start', why };
  }
  if (nowMs >= authority.validToDate.getTime()) {
    return { do: 'start', why: 'the authority has expired' };
  }
  if (nowMs < authority.validFromDate.getTime()) {
    return { do: 'start', why: 'the authority is not valid yet' };
  }
  // A CA without its key cannot sign, but its leaf stays valid until it is replaced.
  const signer = readPair(secret[SECRET_KEYS.authority], secret[SECRET_KEYS.authorityKey]);
  const leaf = readPair(secret[SECRET_KEYS.certificate], secret[SECRET_KEYS.key]);
  const why = whyUnusable(nowMs, leaf, authority, wishes.names);
  if (leaf === undefined || why !== undefined) {
    return { do: signer === undefined ? 'start' : 'renew-leaf', why: why ?? 'there is no leaf' };
  }
  const trust = trustStep(secret, authority, state);
  if (trust !== undefined) return trust;
  const renewLeafAtMs = signer === undefined ? Number.POSITIVE_INFINITY : renewAtMs(leaf, wishes);
  if (nowMs >= renewLeafAtMs) return { do: 'renew-leaf', why: 'it is due for renewal' };
  const step = authorityStep(nowMs, secret, signer, wishes);
  return step.do === 'wait' ? { do: 'wait', untilMs: Math.min(step.untilMs, renewLeafAtMs) } : step;
}

/** The PEM bundle of the current, next and previous CAs. */
export function trustedBundle(secret: SecretData): string {
  const { authority, nextAuthority, previousAuthority } = SECRET_KEYS;
  return [authority, nextAuthority, previousAuthority]
    .map((key) => secret[key])
    .filter((pem): pem is string => readCertificate(pem) !== undefined)
    .map((pem) => `${pem.trim()}\n`)
    .join('');
}

function whyUnusable(
  nowMs: number,
  leaf: ReadCertificate | undefined,
  authority: X509Certificate,
  names: readonly string[],
): string | undefined {
  if (leaf === undefined) return 'there is no usable leaf';
  if (!isSignedBy(leaf.x509, authority)) return 'the leaf is not signed by this authority';
  if (nowMs >= leaf.notAfterMs) return 'the leaf has expired';
  if (nowMs < leaf.notBeforeMs) return 'the leaf is not valid yet';
  const missing = names.filter((name) => !isValidFor(leaf.x509, name));
  return missing.length === 0 ? undefined : `the leaf is not valid for ${missing.join(', ')}`;
}

function isValidFor(leaf: X509Certificate, name: string): boolean {
  return (isIP(name) === 0 ? leaf.checkHost(name) : leaf.checkIP(name)) !== undefined;
}

/** Repairs bundles that differ, for example after a manifest was applied without caBundle. */
function trustStep(
  secret: SecretData,
  authority: X509Certificate,
  { bundles }: CertificateState,
): CertificateStep | undefined {
  const bundle = trustedBundle(secret);
  const wanted = bundleFingerprints(bundle) ?? new Set([authority.fingerprint256]);
  const configurations = bundles
    .filter(
      (held) => wanted.symmetricDifference(bundleFingerprints(held.bundle) ?? new Set()).size > 0,
    )
    .map(({ name }) => name);
  if (configurations.length === 0) return undefined;
  return secret[SECRET_KEYS.nextTrustedSince] === undefined
    ? { do: 'trust', bundle, configurations }
    : { do: 'forget-next-trusted' };
}

function authorityStep(
  nowMs: number,
  secret: SecretData,
  signer: ReadCertificate | undefined,
  wishes: CertificateWishes,
): CertificateStep {
  if (secret[SECRET_KEYS.previousAuthority] !== undefined) {
    const servedSinceMs = parsePastTime(secret[SECRET_KEYS.servedSince], nowMs) ?? 0;
    const dropAtMs = servedSinceMs + wishes.times.serveSettleMs;
    return nowMs >= dropAtMs ? { do: 'drop-previous' } : { do: 'wait', untilMs: dropAtMs };
  }
  if (secret[SECRET_KEYS.nextAuthority] !== undefined) {
    return nextAuthorityStep(nowMs, secret, wishes.times);
  }
  if (signer === undefined) return { do: 'make-next-authority', why: 'its key is lost' };
  const renewAuthorityAtMs = renewAtMs(signer, wishes);
  return nowMs >= renewAuthorityAtMs
    ? { do: 'make-next-authority', why: 'it is due for renewal' }
    : { do: 'wait', untilMs: renewAuthorityAtMs };
}

/** Runs after `trustStep`, so every configuration already trusts the next CA. */
function nextAuthorityStep(
  nowMs: number,
  secret: SecretData,
  times: CertificateTimes,
): CertificateStep {
  const next = readPair(secret[SECRET_KEYS.nextAuthority], secret[SECRET_KEYS.nextAuthorityKey]);
  if (next === undefined || nowMs < next.notBeforeMs || nowMs >= next.notAfterMs) {
    return { do: 'make-next-authority', why: 'the next authority is invalid or has expired' };
  }
  const sinceMs = parsePastTime(secret[SECRET_KEYS.nextTrustedSince], nowMs);
  if (sinceMs === undefined) return { do: 'note-next-trusted' };
  const switchAtMs = sinceMs + times.trustSettleMs;
  return nowMs >= switchAtMs ? { do: 'switch-authority' } : { do: 'wait', untilMs: switchAtMs };
}

function renewAtMs(certificate: ReadCertificate, { times }: CertificateWishes): number {
  const lifetimeMs = certificate.notAfterMs - certificate.notBeforeMs;
  return certificate.notBeforeMs + lifetimeMs * times.renewAfter;
}

/** Ignores a future time, which a wrong clock wrote. Waiting for it could take years. */
function parsePastTime(text: string | undefined, nowMs: number): number | undefined {
  const moment = text === undefined ? Number.NaN : Date.parse(text);
  return Number.isFinite(moment) && moment <= nowMs ? moment : undefined;
}
