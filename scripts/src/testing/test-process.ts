import { mkdtempDisposable, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Ended, ProcessGroup, type WatchOptions } from './process-group.ts';
import type { SharedProcessRequest } from './shared-process-main.ts';
import {
  countRecords,
  type FailedTest,
  parseRecords,
  type SkippedTest,
  type TestCounts,
} from './test-record.ts';

export type FileResult = {
  readonly file: string;
  readonly passed: number;
  readonly failed: number;
  /** The failing tests among those, with what they threw. */
  readonly failures: readonly FailedTest[];
  readonly skipped: readonly SkippedTest[];
  readonly durationMs: number;
  /** What went wrong besides a failing test; each counts as one failure in `failed`. */
  readonly problems: readonly string[];
  readonly output: string;
};

export type TestProcessOptions = WatchOptions & {
  /** The repository's root; also the working directory. */
  readonly root: string;
  readonly file: string;
};

const SHARED_MAIN = fileURLToPath(new URL('shared-process-main.ts', import.meta.url));
const REPORTER = fileURLToPath(new URL('event-reporter.ts', import.meta.url));

/**
 * Runs one test file in a process group of its own and counts what its tests did.
 * @param logs the folder to which its clusters copy their logs, which is kept only after a failure
 */
export async function runTestFile(options: TestProcessOptions, logs: string): Promise<FileResult> {
  const result = await countTests(options, (records) => {
    const args = [
      `--import=${import.meta.resolve('./file-leaks.ts')}`,
      '--test-reporter=spec',
      '--test-reporter-destination=stdout',
      `--test-reporter=${REPORTER}`,
      `--test-reporter-destination=${records}`,
      options.file,
    ];
    const variables = { RADONDB_KEEP_LOGS: logs };
    return new ProcessGroup(options.root, args, { variables }).watch(options);
  });
  if (result.failed === 0) await rm(logs, { recursive: true, force: true });
  return result;
}

/** Runs test files one after another in one process, and starts another when that has ended. */
export class SharedProcess {
  #group: ProcessGroup | undefined;
  #files: string[] = [];

  async run(options: TestProcessOptions): Promise<FileResult> {
    if (this.#group === undefined || this.#group.hasEnded) {
      this.#group = new ProcessGroup(options.root, [SHARED_MAIN], { hasChannel: true });
      this.#files = [];
    }
    const [group, { file }] = [this.#group, options];
    const result = await countTests(options, (records) =>
      group.watch(options, JSON.stringify({ file, records } satisfies SharedProcessRequest)),
    );
    const earlier = this.#files.join(' ');
    this.#files.push(file);
    if (result.failed === 0 || earlier === '') return result;
    return { ...result, output: `${result.output}earlier files in this process: ${earlier}\n` };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#group?.close();
  }
}

async function countTests(
  options: TestProcessOptions,
  run: (records: string) => Promise<Ended>,
): Promise<FileResult> {
  await using dir = await mkdtempDisposable(join(tmpdir(), 'radondb-tests-'));
  const startedAt = performance.now();
  const records = join(dir.path, 'records');
  const ended = await run(records);
  const counts = countRecords(parseRecords(await readFile(records, 'utf8').catch(() => '')));
  const problems = problemsOf(ended, counts, options.timeoutMs);
  return {
    file: options.file,
    passed: counts.passed,
    failed: counts.failed.length + problems.length,
    failures: counts.failed,
    skipped: counts.skipped,
    durationMs: performance.now() - startedAt,
    problems,
    output: ended.output,
  };
}

/** Runs a program whose exit code is its only result: it counts as one test. */
export async function runProgram(
  options: TestProcessOptions & { readonly args: readonly string[] },
): Promise<FileResult> {
  const startedAt = performance.now();
  const ended = await new ProcessGroup(options.root, [options.file, ...options.args]).watch(
    options,
  );
  const late = ended.isLate ? [lateMessage(options.timeoutMs)] : [];
  const isPassed = ended.code === 0 && !ended.isLate;
  return {
    file: options.file,
    passed: isPassed ? 1 : 0,
    failed: isPassed ? 0 : 1,
    failures: [],
    skipped: [],
    durationMs: performance.now() - startedAt,
    problems: isPassed ? [] : [...late, `it ended with ${ended.code ?? 'a signal'}`],
    output: ended.output,
  };
}

function problemsOf(ended: Ended, counts: TestCounts, timeoutMs: number): string[] {
  if (ended.isLate) return [lateMessage(timeoutMs)];
  if (ended.code !== 0 && counts.failed.length === 0)
    return [`it ended with ${ended.code ?? 'a signal'}`];
  const isEmpty = counts.passed + counts.failed.length + counts.skipped.length === 0;
  return isEmpty ? ['there is not one test in it'] : [];
}

function lateMessage(timeoutMs: number): string {
  return `it took longer than ${timeoutMs / 1000} s and was killed`;
}
