/**
 * Changes the certificate of mysqld without breaking replication. Replicas verify it, so its CA is
 * first trusted by all members, then the certificate is served, and then the previous CA is
 * dropped. The state is kept in the Secret of the authority. Pure.
 */
import { EXPIRY_MARGIN_MS, type ServerCertificate, splitBundle } from './server-certificate.ts';

type SecretTexts = Readonly<Record<string, string>>;

export type ServerStep = 'keep' | 'trust' | 'serve' | 'drop-trust';

/** Null: the operator's certificates. `last-good`: the user's Secret cannot be used now. */
export type WantedServer = ServerCertificate | null | 'last-good';

const KEYS = {
  certificate: 'server.crt',
  key: 'server.key',
  ca: 'server-ca.crt',
  expires: 'server.expires',
} as const;
const TRUST = 'server-trust.crt';

export function servedCertificate(authority: SecretTexts): ServerCertificate | null {
  const read = (field: keyof typeof KEYS): string => authority[KEYS[field]] ?? '';
  if (read('certificate') === '') return null;
  return {
    certificate: read('certificate'),
    key: read('key'),
    ca: read('ca'),
    expires: read('expires'),
  };
}

/** The CAs that MySQL connections trust beside the operator's. */
export function serverTrust(authority: SecretTexts): string {
  return authority[TRUST] ?? '';
}

/** An expired certificate would stop replication, so the operator's own takes its place. */
export function targetOf(
  authority: SecretTexts,
  wanted: WantedServer,
  nowMs: number,
): ServerCertificate | null {
  const target = wanted === 'last-good' ? servedCertificate(authority) : wanted;
  return target !== null && nowMs < Date.parse(target.expires) - EXPIRY_MARGIN_MS ? target : null;
}

/** @param isSettled every member has loaded the Secret as it is now */
export function decideServer(
  authority: SecretTexts,
  target: ServerCertificate | null,
  isSettled: boolean,
): ServerStep {
  const served = servedCertificate(authority);
  const trusted = splitBundle(authority[TRUST]);
  const needed = splitBundle(target?.ca);
  if (needed.some((ca) => !trusted.includes(ca))) return 'trust';
  if (target?.certificate !== served?.certificate || target?.ca !== served?.ca) {
    const isTrustedByAll = target === null || target.ca === served?.ca || isSettled;
    return isTrustedByAll ? 'serve' : 'keep';
  }
  return isSettled && trusted.some((ca) => !needed.includes(ca)) ? 'drop-trust' : 'keep';
}

/** The keys of the authority's Secret that change. An empty text removes a key. */
export function serverChanges(
  authority: SecretTexts,
  target: ServerCertificate | null,
  step: ServerStep,
): SecretTexts {
  switch (step) {
    case 'keep':
      return {};
    case 'trust':
      return { [TRUST]: [...new Set(splitBundle(serverTrust(authority) + target?.ca))].join('') };
    case 'serve':
      return {
        [KEYS.certificate]: target?.certificate ?? '',
        [KEYS.key]: target?.key ?? '',
        [KEYS.ca]: target?.ca ?? '',
        [KEYS.expires]: target?.expires ?? '',
      };
    case 'drop-trust':
      return { [TRUST]: target?.ca ?? '' };
  }
}
