import {
  authoritySecretName,
  type OperationStatus,
  proxyTlsFiles,
  TLS_FILES,
  tlsSecretName,
} from '@radondb/api';
import { type SecretTexts, secretTexts } from '@radondb/kube/clusters';
import { STATE_KEYS } from '../../../certificates/certificates.ts';
import { contentDigest } from '../../../content-digest.ts';
import { podFacts } from '../facts/pods.ts';
import type { Observation } from '../observation.ts';

/** Which members have loaded the current certificates. Only scheduled pods count. */
export interface TlsState {
  /** Empty while the Secret does not exist. */
  readonly authority: SecretTexts;
  /** Members and proxy pods that have not loaded the current certificates, or do not answer. */
  readonly behind: readonly string[];
  /** A sentence on a member whose mysqld rejects the current certificates, so waiting is useless. */
  readonly refusal: string | null;
}

export const REFUSAL_REMEDY =
  "Replace the certificate or CA that the member's error log names, or correct the clock of its node.";

export function tlsStateOf(observation: Observation, members: readonly string[]): TlsState {
  const cluster = observation.cluster.metadata.name;
  const authority = secretTexts(observation, authoritySecretName(cluster)) ?? {};
  const files = secretTexts(observation, tlsSecretName(cluster)) ?? {};
  const pods = podFacts(observation, members).filter((it) => it.isPlaced && !it.isTerminating);
  const reportOf = (name: string) => observation.reports.get(name) ?? null;
  const behind = pods.filter(
    ({ name }) => reportOf(name)?.tls?.revision !== (files[TLS_FILES.revision] ?? ''),
  );
  const refusals = pods.flatMap(({ name }) => {
    const refused = reportOf(name)?.tls?.refused;
    if (refused === undefined || refused.revision !== files[TLS_FILES.revision]) return [];
    return [`The mysqld of ${name} rejects the new certificates: ${refused.cause}.`];
  });
  return {
    authority,
    refusal: refusals[0] ?? null,
    behind: [...behind.map(({ name }) => name), ...proxiesBehind(observation)],
  };
}

/** What the Secret `NAME-proxy` should hold. Null until the proxy's certificate is issued. */
export function proxySecretTexts(observation: Observation): SecretTexts | null {
  const { name } = observation.cluster.metadata;
  const files = proxyTlsFiles(
    secretTexts(observation, authoritySecretName(name)) ?? {},
    secretTexts(observation, tlsSecretName(name)) ?? {},
  );
  return files && { ...files, [TLS_FILES.revision]: contentDigest(files) };
}

function proxiesBehind(observation: Observation): readonly string[] {
  return [...(observation.proxy?.revisions ?? [])]
    .filter(([, loaded]) => loaded !== proxySecretTexts(observation)?.[TLS_FILES.revision])
    .map(([pod]) => pod);
}

/** An ID can be used again once its record has been forgotten. */
export function rotationIdOf({ id, startedAt }: OperationStatus): string {
  return `${id} ${startedAt}`;
}

/** Null unless two CAs are trusted. */
export function rotationProgress({ authority, behind }: TlsState, nowMs: number): string | null {
  const members = behind.join(', ') || 'the members';
  if (authority['old.crt'] !== undefined)
    return `Step 2 of 3: waiting for ${members} to use a certificate of the new CA.`;
  if (authority['next.crt'] === undefined) return null;
  const promoteAt = authority[STATE_KEYS.promoteAt] ?? '';
  return behind.length === 0 && nowMs < Date.parse(promoteAt)
    ? `Step 1 of 3: the CA bundle has both CAs. Clients must load it before ${promoteAt}.`
    : `Step 1 of 3: waiting for ${members} to trust the new CA.`;
}
