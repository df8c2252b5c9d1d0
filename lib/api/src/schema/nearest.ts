/**
 * Suggests the candidate with the smallest edit distance from a misspelled name. Returns undefined
 * if more than about a third of the name would have to change.
 */
export function nearest(name: string, candidates: Iterable<string>): string | undefined {
  const wanted = normalize(name);
  let best: string | undefined;
  let bestDistance = Math.max(1, Math.floor(wanted.length / 3)) + 1;
  for (const candidate of candidates) {
    const other = normalizedCandidate(candidate);
    if (Math.abs(other.length - wanted.length) >= bestDistance) continue;
    const distance = editDistance(wanted, other, bestDistance);
    if (distance < bestDistance) {
      best = candidate;
      bestDistance = distance;
    }
  }
  return best;
}

/** This cache is bounded, because the candidates are a few hundred fixed names. */
const normalizedCandidates = new Map<string, string>();

function normalizedCandidate(name: string): string {
  return normalizedCandidates.getOrInsertComputed(name, normalize);
}

/** Case and separators are the most common mistakes, so they do not count as edits. */
function normalize(name: string): string {
  return name.toLowerCase().replaceAll(/[-_.\s]/g, '');
}

/**
 * Counts insertions, deletions, replacements and swaps of adjacent characters (optimal string
 * alignment). It may stop early and return `limit` for a larger distance.
 */
function editDistance(a: string, b: string, limit: number): number {
  let beforeLast: number[] = [];
  let last = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i += 1) {
    const row = [i];
    let least = i;
    for (let j = 1; j <= b.length; j += 1) {
      const replaced = (last[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1);
      let cost = Math.min(replaced, (last[j] ?? 0) + 1, (row[j - 1] ?? 0) + 1);
      if (i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1]) {
        cost = Math.min(cost, (beforeLast[j - 2] ?? 0) + 1);
      }
      row.push(cost);
      if (cost < least) least = cost;
    }
    // A swap uses the row before the last, so stop only when this row exceeds the limit.
    if (least > limit) return limit;
    beforeLast = last;
    last = row;
  }
  return last[b.length] ?? 0;
}
