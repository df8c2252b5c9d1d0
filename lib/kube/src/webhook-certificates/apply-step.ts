import { issueAuthority, issueLeaf, type KeyAndCertificate } from '../x509/issue.ts';
import { readCertificate } from '../x509/pem.ts';
import type { CertificateStep, CertificateWishes } from './decide.ts';
import { SECRET_KEYS, type SecretData } from './secret-data.ts';
import { BACKDATED_MS } from './times.ts';

/** A step that changes the Secret. */
export type SecretStep = Exclude<CertificateStep, { do: 'trust' | 'wait' }>;

/** Returns the Secret's complete data after a step, so that each step is one atomic write. */
export async function secretAfter(
  step: SecretStep,
  before: SecretData,
  nowMs: number,
  wishes: CertificateWishes,
): Promise<SecretData> {
  const now = new Date(nowMs).toISOString();
  const lifetimeMs = wishes.times.authorityLifetimeMs;
  switch (step.do) {
    case 'start': {
      const authority = await newAuthority(nowMs, lifetimeMs);
      return {
        ...(await withLeaf(authority, nowMs, wishes)),
        // Keep trusting the old CA, because pods serve its leaf until they load the new one.
        ...previous(before[SECRET_KEYS.authority], now),
      };
    }
    case 'renew-leaf': {
      const authority = {
        certificate: before[SECRET_KEYS.authority] ?? '',
        key: before[SECRET_KEYS.authorityKey] ?? '',
      };
      return { ...before, ...(await withLeaf(authority, nowMs, wishes)) };
    }
    case 'make-next-authority': {
      const next = await newAuthority(nowMs, lifetimeMs);
      return {
        ...without(before, SECRET_KEYS.nextTrustedSince),
        [SECRET_KEYS.nextAuthority]: next.certificate,
        [SECRET_KEYS.nextAuthorityKey]: next.key,
      };
    }
    case 'note-next-trusted':
      return { ...before, [SECRET_KEYS.nextTrustedSince]: now };
    case 'forget-next-trusted':
      return without(before, SECRET_KEYS.nextTrustedSince);
    case 'switch-authority': {
      const next = {
        certificate: before[SECRET_KEYS.nextAuthority] ?? '',
        key: before[SECRET_KEYS.nextAuthorityKey] ?? '',
      };
      return {
        ...(await withLeaf(next, nowMs, wishes)),
        ...previous(before[SECRET_KEYS.authority], now),
      };
    }
    case 'drop-previous':
      return without(before, SECRET_KEYS.previousAuthority, SECRET_KEYS.servedSince);
  }
}

async function withLeaf(
  authority: KeyAndCertificate,
  nowMs: number,
  { names, times }: CertificateWishes,
): Promise<SecretData> {
  const latestMs = readCertificate(authority.certificate)?.validToDate.getTime() ?? nowMs;
  const lifetimeMs = times.leafLifetimeMs;
  const leaf = await issueLeaf(authority, names[0] ?? 'webhook', names, {
    validity: {
      notBeforeMs: nowMs - BACKDATED_MS,
      notAfterMs: Math.min(nowMs + lifetimeMs, latestMs),
    },
    isServerOnly: true,
  });
  return {
    [SECRET_KEYS.authority]: authority.certificate,
    [SECRET_KEYS.authorityKey]: authority.key,
    [SECRET_KEYS.certificate]: leaf.certificate,
    [SECRET_KEYS.key]: leaf.key,
  };
}

function previous(certificate: string | undefined, now: string): SecretData {
  return certificate === undefined || readCertificate(certificate) === undefined
    ? {}
    : { [SECRET_KEYS.previousAuthority]: certificate, [SECRET_KEYS.servedSince]: now };
}

function without(data: SecretData, ...keys: readonly string[]): SecretData {
  return Object.fromEntries(Object.entries(data).filter(([key]) => !keys.includes(key)));
}

/** The name includes the time to make it unique, because verifiers look up a CA by name. */
async function newAuthority(nowMs: number, lifetimeMs: number): Promise<KeyAndCertificate> {
  const name = `RadonDB MySQL webhook authority ${new Date(nowMs).toISOString()}`;
  return await issueAuthority(name, {
    notBeforeMs: nowMs - BACKDATED_MS,
    notAfterMs: nowMs + lifetimeMs,
  });
}
