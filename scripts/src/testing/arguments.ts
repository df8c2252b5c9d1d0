import { parseArgs } from 'node:util';
import {
  TEST_RUN_OPTIONS,
  TEST_RUN_USAGE,
  type TestRunOptions,
  testRunOptions,
} from './test-run-options.ts';
import { TIER_NAMES, type TierName, USUAL_TIERS } from './tiers.ts';

export type RunTestsArguments = {
  readonly tiers: readonly TierName[];
  /** A file runs when its path contains one of them; empty: all files. */
  readonly filters: readonly string[];
  /** Print the output of files that pass as well. */
  readonly isVerbose: boolean;
  /** Print the selected files instead of running them. */
  readonly lists: boolean;
  readonly testRun: TestRunOptions;
};

export const USAGE = `npm test -- [${TIER_NAMES.join('|')} …] [part of a path …] [--verbose] [--list] ${TEST_RUN_USAGE}`;
const OPTIONS = {
  ...TEST_RUN_OPTIONS,
  verbose: { type: 'boolean' },
  list: { type: 'boolean' },
} as const;

/** Tiers first or in between, everything else filters. @throws Error for an unknown option. */
export function parseArguments(
  args: readonly string[],
  env: NodeJS.ProcessEnv = {},
): RunTestsArguments {
  const config = { args: [...args], options: OPTIONS, allowPositionals: true } as const;
  for (const token of parseArgs({ ...config, strict: false, tokens: true }).tokens)
    if (token.kind === 'option' && !Object.hasOwn(OPTIONS, token.name))
      throw new Error(`unknown option ${token.rawName}\n${USAGE}`);
  const { values, positionals: words } = parseArgs(config);
  const named = TIER_NAMES.filter((tier) => words.includes(tier));
  const filters = words.filter((word) => !TIER_NAMES.some((tier) => tier === word));
  // Who names a file wants that file, whatever tier it is in.
  const unnamed = filters.length > 0 ? TIER_NAMES : USUAL_TIERS;
  return {
    tiers: named.length > 0 ? named : unnamed,
    filters,
    isVerbose: values.verbose === true,
    lists: values.list === true,
    testRun: testRunOptions(values, env),
  };
}

/** The files that the filters let through. */
export function applyFilters(files: readonly string[], filters: readonly string[]): string[] {
  if (filters.length === 0) return [...files];
  return files.filter((file) =>
    filters.some((filter) => file.includes(filter.replace(/^\.\//, ''))),
  );
}
