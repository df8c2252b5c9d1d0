import { join } from 'node:path';
import { type FileResult, runProgram, runTestFile, SharedProcess } from './test-process.ts';
import type { SkippedTest } from './test-record.ts';
import type { TestRun } from './test-run.ts';
import { CHAOS_MAIN, runsAlone, TIER_SETTINGS, type TierName } from './tiers.ts';
import type { Attempt } from './verdict.ts';

/** What became of a tier. `skipped`: not one of its files was run. */
export type TierResult =
  | {
      readonly tier: TierName;
      readonly ran: true;
      readonly files: readonly FileResult[];
      /** How many files were not started, because the time budget was spent. */
      readonly notRun: number;
      readonly durationMs: number;
    }
  | {
      readonly tier: TierName;
      readonly ran: false;
      readonly outcome: 'skipped' | 'failed';
      readonly reason: string;
      /** How many files that concerns. */
      readonly fileCount: number;
    };

export type RunTierOptions = {
  readonly root: string;
  readonly tier: TierName;
  readonly files: readonly string[];
  readonly isVerbose: boolean;
  /** A skipped test fails, unless its reason starts with `optional:`. */
  readonly failsOnSkip: boolean;
  readonly testRun: Pick<TestRun, 'hasTime' | 'record' | 'run'>;
  readonly print: (text: string) => void;
  readonly signal: AbortSignal;
};

/** Runs a tier's files, as many at once as the tier allows, and prints a line for each. */
export async function runTier(options: RunTierOptions): Promise<TierResult> {
  const { tier, testRun, signal, print } = options;
  const settings = TIER_SETTINGS[tier];
  const startedAt = performance.now();
  const results: FileResult[] = [];
  const work = async (queue: string[]) => {
    await using shared = settings.sharesProcesses ? new SharedProcess() : null;
    for (let file = queue.shift(); file !== undefined; file = queue.shift()) {
      if (signal.aborted || !testRun.hasTime()) return;
      const ended = await runOne(options, file, settings.fileTimeoutMs, shared);
      // An interrupted file has neither passed nor failed.
      if (signal.aborted) return;
      const [outcome, output] = [outcomeOf(ended), describeFile(ended, true)];
      await testRun.record({ name: file, outcome, durationMs: ended.durationMs, output });
      const result = options.failsOnSkip ? failRequiredSkips(ended) : ended;
      results.push(result);
      print(describeFile(result, options.isVerbose));
    }
  };
  const together = options.files.filter((file) => !runsAlone(file));
  await Promise.all(Array.from({ length: settings.concurrency }, () => work(together)));
  await work(options.files.filter(runsAlone));
  signal.throwIfAborted();
  const files = results.toSorted((left, right) => (left.file < right.file ? -1 : 1));
  const notRun = options.files.length - files.length;
  return { tier, ran: true, files, notRun, durationMs: performance.now() - startedAt };
}

async function runOne(
  options: RunTierOptions,
  file: string,
  timeoutMs: number,
  shared: SharedProcess | null,
): Promise<FileResult> {
  const { root, signal, print } = options;
  const process = { root, file, timeoutMs, signal };
  if (file === CHAOS_MAIN) {
    // Minutes long, and its own lines are what a person watches.
    return await runProgram({ ...process, args: ['--short'], onOutput: print });
  }
  return await (shared?.run(process) ??
    runTestFile(process, join(options.testRun.run, `${file}.logs`)));
}

function isRequired({ reason }: SkippedTest): boolean {
  return !reason.startsWith('optional:');
}

function outcomeOf(result: FileResult): Attempt['outcome'] {
  if (result.failed > 0) return 'failed';
  return result.skipped.some(isRequired) ? 'skipped' : 'passed';
}

function failRequiredSkips(result: FileResult): FileResult {
  const required = result.skipped.filter(isRequired);
  const failures = required.map(({ name, reason }) => ({
    name,
    error: `a required test was skipped: ${reason}`,
  }));
  return {
    ...result,
    failed: result.failed + failures.length,
    failures: [...result.failures, ...failures],
    skipped: result.skipped.filter((test) => !required.includes(test)),
  };
}

/** One line for a file that passed; everything it printed when it did not. */
export function describeFile(result: FileResult, isVerbose: boolean): string {
  const isGood = result.failed === 0;
  const skipped = result.skipped.length > 0 ? `, ${result.skipped.length} skipped` : '';
  const failed = isGood ? '' : `, ${result.failed} failed`;
  const time = `${Math.round(result.durationMs)} ms`;
  const head = `${isGood ? 'ok  ' : 'FAIL'} ${result.file}: ${result.passed} passed${failed}${skipped} (${time})\n`;
  const problems = result.problems.map((problem) => `     ${problem}\n`).join('');
  return isGood && !isVerbose ? head : `${head}${problems}${result.output}\n`;
}
