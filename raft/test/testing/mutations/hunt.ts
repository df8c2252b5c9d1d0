/** Looks for a planted bug, seed by seed. */
import type { PlantedBug } from '@radondb/raft/core';
import { simulate } from '@radondb/raft/testing';

export interface Hunt {
  /** The first seed that finds it; null when none did. */
  readonly seed: number | null;
  readonly rule: string;
}

/** Tries the seeds from 1 to `seeds`, starting at `first`. */
export function hunt(bug: PlantedBug, seeds: number, first = 1): Hunt {
  for (let tried = 0; tried < seeds; tried++) {
    const seed = ((first - 1 + tried) % seeds) + 1;
    const { violation } = simulate({ seed, bug, chaosMs: 4000 });
    if (violation !== null) return { seed, rule: violation.rule };
  }
  return { seed: null, rule: '' };
}
