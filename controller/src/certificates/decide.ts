/**
 * Decides which certificates of a cluster to issue. Pure.
 *
 * A CA is replaced in three steps, each after all members have loaded the previous one: the next CA
 * is trusted, then it signs, and then the old one is dropped.
 */
import { LOOPBACK_ADDRESSES } from '@radondb/kube/x509';
import { type CertificateFacts, listed } from './facts.ts';
import type { Leaf } from './names.ts';

export type AuthorityStep =
  /** Create a CA, because there is no usable one. */
  | 'make'
  /** Create the next CA, and trust it in addition to the current one. */
  | 'add-next'
  /** Sign with the next CA from now on. */
  | 'promote-next'
  /** Stop trusting the old CA, whose certificates are no longer in use. */
  | 'drop-old'
  | 'keep';

export interface CertificateDecision {
  readonly authority: AuthorityStep;
  /** Leaves to issue, by the authority that signs after that step. */
  readonly leaves: readonly Leaf[];
  /** The members' Secret must be derived again from the authority's Secret. */
  readonly writeBundle: boolean;
  /** A rotation begins, or a request takes over an automatic one. `id` is absent if automatic. */
  readonly rotation?: { readonly id?: string; readonly promoteAtMs: number };
}

export interface CertificateState {
  readonly nowMs: number;
  readonly authority: CertificateFacts | null;
  readonly hasNext: boolean;
  /** A clock that was ahead has issued the next CA. */
  readonly isNextEarly: boolean;
  readonly hasOld: boolean;
  /** The next CA must not sign before this time. */
  readonly promoteAtMs: number;
  /** A request that has not begun yet. */
  readonly rotation: { readonly id: string; readonly overlapMs: number } | undefined;
  readonly bundleIsCurrent: boolean;
  /** Every required certificate. `facts` is null if it is missing or unreadable. */
  readonly leaves: readonly { readonly leaf: Leaf; readonly facts: CertificateFacts | null }[];
  /** Every member has loaded the current content of the Secrets. */
  readonly isSettled: boolean;
}

/** Renewed when less than a third of the lifetime is left. */
const RENEW_AT = 1 / 3;
/** In an automatic rotation, clients have this long to load the bundle with both CAs. */
const AUTOMATIC_OVERLAP_MS = 30 * 24 * 3_600_000;

export function decideCertificates(state: CertificateState): CertificateDecision {
  const authority = authorityStep(state);
  // All are renewed together, so that the members reload them only once.
  const isRenewal = state.leaves.some(
    ({ leaf, facts }) => facts !== null && isDue(leaf, facts, state.nowMs),
  );
  const all = authority === 'make' || authority === 'promote-next' || isRenewal;
  const leaves = state.leaves
    .filter(({ leaf, facts }) => all || isDue(leaf, facts, state.nowMs))
    .map(({ leaf }) => leaf);
  const writeBundle = authority !== 'keep' || !state.bundleIsCurrent;
  const rotation = rotationOf(state, authority);
  return { authority, leaves, writeBundle, ...(rotation && { rotation }) };
}

function rotationOf(state: CertificateState, step: AuthorityStep): CertificateDecision['rotation'] {
  const { rotation, nowMs, authority, hasNext } = state;
  if (step !== 'add-next' && !(step === 'keep' && hasNext)) return undefined;
  const halfOfRestMs = ((authority?.notAfterMs ?? nowMs) - nowMs) / 2;
  const promoteAtMs = nowMs + Math.min(rotation?.overlapMs ?? AUTOMATIC_OVERLAP_MS, halfOfRestMs);
  if (rotation !== undefined) return { id: rotation.id, promoteAtMs };
  return step === 'add-next' ? { promoteAtMs } : undefined;
}

export function isUpToDate(decision: CertificateDecision): boolean {
  const { authority, leaves, writeBundle, rotation } = decision;
  return authority === 'keep' && leaves.length === 0 && !writeBundle && rotation === undefined;
}

function authorityStep(state: CertificateState): AuthorityStep {
  const { authority, nowMs, hasNext, hasOld, isSettled, bundleIsCurrent } = state;
  if (authority === null || nowMs < authority.notBeforeMs || nowMs >= authority.notAfterMs)
    return 'make';
  if (state.isNextEarly) return 'add-next';
  const isLoadedByAll = isSettled && bundleIsCurrent;
  const isRequested = state.rotation !== undefined;
  if (hasNext)
    return isLoadedByAll && !isRequested && nowMs >= state.promoteAtMs ? 'promote-next' : 'keep';
  if (hasOld) {
    const all = state.leaves.every(({ facts }) => facts?.isCurrent === true);
    return isLoadedByAll && all ? 'drop-old' : 'keep';
  }
  return isRequested || isOld(authority, nowMs) ? 'add-next' : 'keep';
}

function isDue(leaf: Leaf, facts: CertificateFacts | null, nowMs: number): boolean {
  if (facts === null || !facts.isCurrent || isOld(facts, nowMs)) return true;
  if (nowMs < facts.notBeforeMs || facts.commonName !== leaf.commonName) return true;
  return facts.names !== listed([...leaf.names, ...LOOPBACK_ADDRESSES]);
}

function isOld({ notBeforeMs, notAfterMs }: CertificateFacts, nowMs: number): boolean {
  return notAfterMs - nowMs < (notAfterMs - notBeforeMs) * RENEW_AT;
}
