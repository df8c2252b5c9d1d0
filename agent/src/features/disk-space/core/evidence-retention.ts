/** Decides which directories of `evidence/` are removed. */

/** The time that a user has to copy evidence after a failover. */
const MIN_AGE_MS = 86_400_000;
const MAX_REMOVABLE = 100;

export interface SavedEvidence {
  readonly name: string;
  readonly bytes: number;
  readonly savedAtMs: number;
  /** It is known to hold no acknowledged write. Anything else may be the only copy of one. */
  readonly isRemovable: boolean;
  readonly gtids?: string | undefined;
}

/** Oldest first, until the rest is within the limits. */
export function evidenceToRemove(
  all: readonly SavedEvidence[],
  maxBytes: number,
  nowMs: number,
): readonly SavedEvidence[] {
  const removable = all.filter((it) => it.isRemovable).sort((a, b) => a.savedAtMs - b.savedAtMs);
  const removed: SavedEvidence[] = [];
  let bytes = evidenceBytes(all);
  for (const oldest of removable) {
    const fits = bytes <= maxBytes && removable.length - removed.length <= MAX_REMOVABLE;
    if (fits || nowMs - oldest.savedAtMs < MIN_AGE_MS) break;
    removed.push(oldest);
    bytes -= oldest.bytes;
  }
  return removed;
}

export function evidenceBytes(all: readonly SavedEvidence[]): number {
  return all.reduce((sum, { bytes }) => sum + bytes, 0);
}
