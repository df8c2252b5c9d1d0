import type { RecoveryProof } from '../v1/recovery-proof.ts';

/** For people; null until a proof has succeeded. */
export function describeProof(proof: RecoveryProof): string | null {
  const { from, until, restoreSeconds: seconds = 0, resources } = proof;
  if (until === undefined) return null;
  const time = seconds < 120 ? `${seconds} s` : `${Math.ceil(seconds / 60)} min`;
  const period =
    from === undefined ? 'a period that can no longer be restored' : `${from} to ${until}`;
  return `${period}; the last restore took ${time} (${resources})`;
}
