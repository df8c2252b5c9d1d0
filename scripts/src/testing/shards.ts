import type { Shard } from './test-run-options.ts';
import { runsAlone } from './tiers.ts';

/** An estimate: a file with a cluster takes longer than another, and nothing runs beside it. */
const CLUSTER_WEIGHT = 5;

/** Gives each item, heaviest first, to the lightest shard, and returns one shard in the given order. */
export function shardOf<T>(items: readonly T[], shard: Shard, weightOf: (item: T) => number): T[] {
  const loads = Array.from({ length: shard.count }, () => 0);
  const own = new Set<T>();
  for (const item of items.toSorted((left, right) => weightOf(right) - weightOf(left))) {
    const least = Math.min(...loads);
    const lightest = loads.indexOf(least);
    loads[lightest] = least + weightOf(item);
    if (lightest === shard.index - 1) own.add(item);
  }
  return items.filter((item) => own.has(item));
}

/** Depends only on the paths. Related files have similar names and times, and are spread evenly. */
export function shardOfFiles(files: readonly string[], shard: Shard): string[] {
  return shardOf(files.toSorted(), shard, (file) => (runsAlone(file) ? CLUSTER_WEIGHT : 1));
}
