// `npm test`. See test/README.md.

import { createProgressPrinter, findMysqld, ToolMissingError } from '@radondb/binaries';
import {
  applyFilters,
  parseArguments,
  type RunTestsArguments,
  USAGE,
} from './testing/arguments.ts';
import { formatSlowest, readTimes, saveTimes, slowestFirst } from './testing/file-times.ts';
import { endLeftovers, markDescendants } from './testing/leftovers.ts';
import { runTier, type TierResult } from './testing/run-tier.ts';
import { shardOfFiles } from './testing/shards.ts';
import { filesNotRun, formatSummary, totalsOf } from './testing/summary.ts';
import { openTestRun, type TestRun } from './testing/test-run.ts';
import {
  CHAOS_MAIN,
  listTestFiles,
  packagesWithoutTests,
  ROOT,
  TIER_NAMES,
  TIER_SETTINGS,
  type TierName,
} from './testing/tiers.ts';
import { exitCodeOf } from './testing/verdict.ts';

const print = (text: string): void => void process.stdout.write(text);

/** The environment before the runner changes it for the tests. */
const USER_ENV: NodeJS.ProcessEnv = { ...process.env };

type Selection = {
  readonly tier: TierName;
  /** The files that pass the filters. */
  readonly matching: readonly string[];
  /** Those of them that are in the shard. */
  readonly files: readonly string[];
};

async function select({ tiers, filters, testRun }: RunTestsArguments): Promise<Selection[]> {
  const selections: Selection[] = [];
  for (const tier of tiers) {
    const matching = applyFilters(await listTestFiles(ROOT, tier), filters);
    if (matching.length > 0 || filters.length === 0)
      selections.push({ tier, matching, files: shardOfFiles(matching, testRun.shard) });
  }
  return selections;
}

async function main(args: RunTestsArguments, signal: AbortSignal): Promise<number> {
  const selections = await select(args);
  if (selections.length === 0) {
    print(`no test file matches ${args.filters.join(', ')}\n`);
    return 1;
  }
  const selected = selections.flatMap(({ files }) => files);
  if (selected.length === 0 && args.testRun.shard.count > 1)
    throw new Error('This shard has no test file. Use fewer shards.');
  const testRun = await openTestRun(ROOT, args.testRun);
  if (args.lists) {
    for (const file of selected) if (testRun.needs(file)) print(`${file}\n`);
    return 0;
  }
  print(testRun.heading);
  if (args.testRun.resumes) await endLeftovers(testRun.folder, print);
  markDescendants(testRun.folder);
  process.env['RADONDB_TEST_SEED'] = String(testRun.start.seed);
  // Only the runner downloads MySQL. A test must not reach a public registry by accident.
  process.env['RADONDB_MYSQL_SOURCES'] = 'none';
  const results: TierResult[] = [];
  for (const selection of selections)
    results.push(await runOrExplain(selection, args, testRun, signal));
  const fileResults = results.flatMap((result) => (result.ran ? result.files : []));
  await saveTimes(ROOT, fileResults);
  print(formatSlowest(fileResults));
  const left = TIER_NAMES.filter((tier) => !args.tiers.includes(tier));
  if (args.filters.length === 0 && left.length > 0)
    print(`\nnot run: ${left.map((tier) => `${tier} (npm run test:${tier})`).join(', ')}\n`);
  print(testRun.remarks(selected, filesNotRun(results)));
  print(formatSummary(results));
  return exitCodeOf(totalsOf(results).failed, filesNotRun(results));
}

async function runOrExplain(
  { tier, matching, files: selected }: Selection,
  args: RunTestsArguments,
  testRun: TestRun,
  signal: AbortSignal,
): Promise<TierResult> {
  const { isStrict, resumes } = args.testRun;
  const files = slowestFirst(selected, await readTimes(ROOT)).filter((file) => testRun.needs(file));
  // Failed files come last, or one that keeps failing could use up every budget.
  const hasFailed = (file: string): number => Number(testRun.verdict(file).state === 'failed');
  if (resumes) files.sort((left, right) => hasFailed(left) - hasFailed(right));
  const earlier = resumes ? `, and ${selected.length - files.length} that passed earlier` : '';
  print(`== ${tier}: ${files.length} files${earlier}\n`);
  if (matching.length === 0) return withoutFiles(tier);
  if (tier === 'unit' && args.filters.length === 0) {
    const empty = packagesWithoutTests(matching);
    if (empty.length > 0) print(`no unit tests in: ${empty.join(', ')}\n`);
  }
  if (TIER_SETTINGS[tier].needsMysqld && files.length > 0) {
    const reason = await whyNoMysqld(signal);
    if (reason !== null) {
      print(`\n*** Cannot run the ${tier} tier: ${reason}\n\n`);
      return { tier, ran: false, outcome: 'failed', reason, fileCount: files.length };
    }
  }
  const { isVerbose } = args;
  return await runTier({
    root: ROOT,
    tier,
    files,
    isVerbose,
    failsOnSkip: isStrict,
    testRun,
    print,
    signal,
  });
}

/** A tier without files would be green for ever: it fails, but for chaos, which is one program. */
function withoutFiles(tier: TierName): TierResult {
  if (tier === 'chaos') {
    const reason = `${CHAOS_MAIN} does not exist`;
    return { tier, ran: false, outcome: 'skipped', reason, fileCount: 0 };
  }
  const reason = 'there is not one test file';
  return { tier, ran: false, outcome: 'failed', reason, fileCount: 0 };
}

async function whyNoMysqld(signal: AbortSignal): Promise<string | null> {
  using printer = createProgressPrinter(process.stdout);
  try {
    await findMysqld({ env: USER_ENV, onProgress: printer.onProgress, signal });
    return null;
  } catch (error) {
    if (error instanceof ToolMissingError) return error.message;
    throw error;
  }
}

const controller = new AbortController();
const stoppedBy: NodeJS.Signals[] = [];
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
  process.on(name, () => {
    stoppedBy.push(name);
    controller.abort(new Error(`stopped by ${name}`));
  });
}
try {
  if (process.argv.includes('--help')) print(`${USAGE}\n`);
  else
    process.exitCode = await main(
      parseArguments(process.argv.slice(2), process.env),
      controller.signal,
    );
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 1;
}
// A shell tells a stopped run from a failed one by the signal.
const [signal] = stoppedBy;
if (signal !== undefined) {
  process.removeAllListeners(signal);
  process.kill(process.pid, signal);
}
