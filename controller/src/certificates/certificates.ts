/**
 * The certificates of a cluster. The Secret of the authority holds all state, and the members'
 * Secret is derived from it, apart from the members' own certificates.
 */
import { randomBytes } from 'node:crypto';
import { PROXY_FILES, TLS_FILES } from '@radondb/api';
import type { SecretTexts } from '@radondb/kube/clusters';
import {
  AUTHORITY_LIFETIME_MS,
  issueAuthority,
  issueLeaf,
  type KeyAndCertificate,
  validFor,
} from '@radondb/kube/x509';
import { Turn } from '@radondb/runtime';
import { contentDigest } from '../content-digest.ts';
import { type AuthorityStep, type CertificateDecision, decideCertificates } from './decide.ts';
import { readCertificate } from './facts.ts';
import { type ClusterNames, memberLeaf, OPERATOR_LEAF, proxyLeaf } from './names.ts';
import { servedCertificate, serverTrust } from './server-step.ts';

export const LEAF_LIFETIME_MS = 365 * 24 * 60 * 60 * 1_000;

export interface CertificateSecrets {
  /**
   * `ca.crt`, `ca.key`, `operator.crt` and `operator.key`; during a rotation `next.crt` and
   * `next.key`, or `old.crt`; `STATE_KEYS`; `PROXY_FILES`; `PEER_CA_FILE`; and the keys of
   * `server-step.ts`.
   */
  readonly authority: SecretTexts;
  /** `TLS_FILES`, and `NAME.crt` and `NAME.key` of each member. */
  readonly members: SecretTexts;
}

export const STATE_KEYS = Object.freeze({
  /** `spec.tls` as last applied. It stays in force while the cluster is paused or stalled. */
  settings: 'settings.json',
  /** The last requested rotation that has begun. */
  rotation: 'rotation',
  /** When the next CA may begin to sign (RFC 3339). */
  promoteAt: 'next.after',
  /** Part of the pods' revision. It never changes, so that certificates restart nothing. */
  podRevision: 'pod-revision',
});

export interface Cluster extends ClusterNames {
  readonly members: readonly string[];
}

export interface Rotation {
  readonly id: string;
  /** How long both CAs are published before the new one signs. */
  readonly overlapMs: number;
}

export function planCertificates(
  cluster: Cluster,
  { authority, members }: CertificateSecrets,
  now: {
    readonly ms: number;
    /** Every member has loaded the members' Secret as it is now. */
    readonly isSettled: boolean;
    readonly rotation?: Rotation | undefined;
  },
): CertificateDecision {
  const signer = authority['ca.key'] === undefined ? undefined : authority['ca.crt'];
  const facts = (texts: SecretTexts, file: string) =>
    texts[`${file}.key`] === undefined ? null : readCertificate(texts[`${file}.crt`], signer);
  return decideCertificates({
    nowMs: now.ms,
    isSettled: now.isSettled,
    authority: readCertificate(signer, signer),
    hasNext: authority['next.crt'] !== undefined,
    isNextEarly: now.ms < (facts(authority, 'next')?.notBeforeMs ?? now.ms),
    hasOld: authority['old.crt'] !== undefined,
    promoteAtMs: Date.parse(authority[STATE_KEYS.promoteAt] ?? '') || 0,
    rotation: now.rotation?.id === authority[STATE_KEYS.rotation] ? undefined : now.rotation,
    bundleIsCurrent: isDerived({ authority, members }),
    leaves: [
      { leaf: OPERATOR_LEAF, facts: facts(authority, 'operator') },
      ...(cluster.proxy ? [{ leaf: proxyLeaf(cluster), facts: facts(authority, 'proxy') }] : []),
      ...cluster.members.map((member) => ({
        leaf: memberLeaf(cluster, member),
        facts: facts(members, member),
      })),
    ],
  });
}

interface RenewalOptions {
  /** Further keys of the authority's Secret. An empty text removes a key. */
  readonly changes?: SecretTexts;
  readonly signal?: AbortSignal;
}

const renewals = new Turn();

/**
 * Returns the new content of both Secrets. Clusters take turns, because encoding certificates for
 * many of them at once keeps the event loop too busy to renew the controller's lease.
 */
export async function renewCertificates(
  cluster: Cluster,
  secrets: CertificateSecrets,
  decision: CertificateDecision,
  nowMs: number,
  more: RenewalOptions = {},
): Promise<CertificateSecrets> {
  return await renewals.take(() => renew(cluster, secrets, decision, nowMs, more));
}

async function renew(
  cluster: Cluster,
  secrets: CertificateSecrets,
  decision: CertificateDecision,
  nowMs: number,
  more: RenewalOptions,
): Promise<CertificateSecrets> {
  more.signal?.throwIfAborted();
  const { rotation } = decision;
  const authority: Record<string, string> = {
    ...secrets.authority,
    ...more.changes,
    ...(!cluster.proxy && { [PROXY_FILES.certificate]: '', [PROXY_FILES.key]: '' }),
    ...(await authorityChanges(cluster, secrets.authority, decision.authority, nowMs)),
    ...(rotation?.id !== undefined && { [STATE_KEYS.rotation]: rotation.id }),
    ...(rotation && { [STATE_KEYS.promoteAt]: new Date(rotation.promoteAtMs).toISOString() }),
  };
  const kept = new Set(cluster.members.flatMap((it) => [`${it}.crt`, `${it}.key`]));
  const leaves = Object.fromEntries(
    Object.entries(secrets.members).filter(([key]) => kept.has(key)),
  );
  const signer: KeyAndCertificate = {
    key: authority['ca.key'] ?? '',
    certificate: authority['ca.crt'] ?? '',
  };
  for (const leaf of decision.leaves) {
    const { key, certificate } = await issueLeaf(signer, leaf.commonName, leaf.names, {
      validity: validFor(LEAF_LIFETIME_MS, nowMs),
    });
    const [kind, name] = leaf.commonName.split('/');
    const [into, file] = kind === 'member' ? [leaves, name] : [authority, kind];
    into[`${file}.key`] = key;
    into[`${file}.crt`] = certificate;
  }
  const files = withoutEmpty({ ...leaves, ...sharedFiles(authority) });
  authority[STATE_KEYS.podRevision] ??= certificatesDigest(secrets.members);
  return {
    authority: withoutEmpty(authority),
    members: { ...files, [TLS_FILES.revision]: contentDigest(files) },
  };
}

/** The value of `STATE_KEYS.podRevision` where none is stored yet. Existing pods depend on it. */
export function certificatesDigest(members: SecretTexts): string {
  const [first] = Object.keys(members)
    .filter((file) => file.endsWith('-0.crt'))
    .sort();
  return contentDigest([members['ca.crt'], members[first ?? '']]);
}

function isDerived({ authority, members }: CertificateSecrets): boolean {
  const { [TLS_FILES.revision]: revision, ...files } = members;
  return (
    Object.entries(sharedFiles(authority)).every(([key, text]) => (members[key] ?? '') === text) &&
    revision === contentDigest(files)
  );
}

function sharedFiles(authority: SecretTexts): SecretTexts {
  const ours = ['ca.crt', 'next.crt', 'old.crt']
    .map((file) => authority[file]?.trim() ?? '')
    .filter((pem) => pem !== '')
    .join('\n');
  const served = servedCertificate(authority);
  return {
    [TLS_FILES.ca]: ours,
    [TLS_FILES.mysqlCa]: `${ours}\n${serverTrust(authority)}`,
    [TLS_FILES.serverCertificate]: served?.certificate ?? '',
    [TLS_FILES.serverKey]: served?.key ?? '',
  };
}

function withoutEmpty(texts: SecretTexts): SecretTexts {
  return Object.fromEntries(Object.entries(texts).filter(([, text]) => text !== ''));
}

async function authorityChanges(
  { namespace, name }: Cluster,
  authority: SecretTexts,
  step: AuthorityStep,
  nowMs: number,
): Promise<SecretTexts> {
  // Verifiers look a CA up by its name, and try only the first one that they find.
  const commonName = `${`${namespace}/${name}`.slice(0, 55)} ${randomBytes(4).toString('hex')}`;
  const issue = () => issueAuthority(commonName, validFor(AUTHORITY_LIFETIME_MS, nowMs));
  const noNext = { 'next.crt': '', 'next.key': '', [STATE_KEYS.promoteAt]: '' };
  switch (step) {
    case 'keep':
      return {};
    case 'make': {
      const { certificate, key } = await issue();
      return { ...noNext, 'old.crt': '', 'ca.crt': certificate, 'ca.key': key };
    }
    case 'add-next': {
      const { certificate, key } = await issue();
      return { 'next.crt': certificate, 'next.key': key };
    }
    case 'promote-next':
      return {
        ...noNext,
        'ca.crt': authority['next.crt'] ?? '',
        'ca.key': authority['next.key'] ?? '',
        'old.crt': authority['ca.crt'] ?? '',
      };
    case 'drop-old':
      return { 'old.crt': '' };
  }
}
