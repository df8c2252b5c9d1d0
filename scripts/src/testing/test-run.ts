import { randomUUID } from 'node:crypto';
import { join, resolve } from 'node:path';
import { commitsSince, currentCommit } from './commits.ts';
import { readAttempts, saveAttempt } from './result-files.ts';
import type { TestRunOptions } from './test-run-options.ts';
import {
  type Attempt,
  formatScope,
  formatVerdict,
  hasPassed,
  type Scope,
  type Verdict,
  verdictOf,
} from './verdict.ts';

const NO_COMMIT = 'an unknown commit';

export type Finished = Pick<Attempt, 'name' | 'outcome' | 'durationMs'> & {
  readonly output: string;
};

/** A run that replaces its own process passes this on. */
export type RunStart = { readonly commit: string; readonly seed: number; readonly atMs: number };

/** One run of test files or scenarios, and the results of earlier runs. */
export type TestRun = {
  readonly start: RunStart;
  /** The folder with all results. */
  readonly folder: string;
  /** The folder of this run. */
  readonly run: string;
  readonly scope: Scope;
  readonly heading: string;
  verdict(name: string): Verdict;
  /** False if the run resumes and this has passed. */
  needs(name: string): boolean;
  hasTime(): boolean;
  record(finished: Finished): Promise<void>;
  /** What the counts of this run do not tell about the selected names. */
  remarks(names: readonly string[], notRun: number): string;
};

export async function openTestRun(
  root: string,
  options: TestRunOptions,
  from?: RunStart,
): Promise<TestRun> {
  const { resumes, since, variables } = options;
  const start = from ?? (await startOf(root, options));
  const { commit, seed } = start;
  const folder = resolve(root, options.folder ?? '.build/test-results');
  const time = new Date(start.atMs).toISOString().replaceAll(/[-:]|\.\d+/g, '');
  const run = join(folder, `${time}-${randomUUID().slice(0, 8)}`);
  const own = { commits: [commit], seed, variables };
  const scope = since === undefined ? own : { ...own, commits: await commitsSince(root, since) };
  const attempts =
    commit === NO_COMMIT
      ? []
      : await readAttempts(folder).catch((error: unknown): Attempt[] => {
          if (resumes) throw error;
          process.stderr.write(`Earlier results are ignored. ${String(error)}\n`);
          return [];
        });
  const verdict = (name: string): Verdict => verdictOf(name, attempts, scope);
  const warning = scope.commits.includes(commit)
    ? ''
    : 'The tree has uncommitted changes, so --since will not count the results of this run.\n';
  let count = 0;
  let isEdited = false;
  return {
    ...{ start, folder, run, scope, verdict },
    heading: `Testing ${formatScope(own)}. Results and logs: ${run}\n${warning}`,
    needs: (name) => !resumes || !hasPassed(verdict(name)),
    hasTime: () => Date.now() - start.atMs < options.budgetMs,
    async record({ name, outcome, durationMs, output }) {
      // Processes and images keep the code that they started with, so an edit affects all the rest.
      if (!isEdited && commit !== (await currentCommit(root).catch(() => NO_COMMIT))) {
        isEdited = true;
        process.stderr.write(
          'The tree has changed (see git status). Later results will not count.\n',
        );
      }
      count += 1;
      const attempt: Attempt = {
        ...{ name, outcome, seed, variables },
        commit: isEdited ? `${commit}+edited` : commit,
        durationMs: Math.round(durationMs),
        endedAt: new Date().toISOString(),
        log: `${count}-${name.replaceAll(/\W+/g, '-').slice(0, 150)}.log`,
      };
      await saveAttempt(run, attempt, output);
      attempts.push({ ...attempt, log: join(run, attempt.log) });
    },
    remarks(names, notRun) {
      const flaky = names.map(verdict).filter(({ state }) => state === 'flaky');
      const lines = flaky.map(formatVerdict);
      if (isEdited)
        lines.push(
          'The tree changed during the run. The results after that count for no commit.\n',
        );
      if (notRun > 0)
        lines.push(`INCOMPLETE: ${notRun} not run. Continue with --resume --seed ${seed}.\n`);
      return lines.join('');
    },
  };
}

async function startOf(root: string, { resumes, seed }: TestRunOptions): Promise<RunStart> {
  const commit = await currentCommit(root).catch((cause: unknown) => {
    if (!resumes) return NO_COMMIT;
    throw new Error(`Saved results can be used only in a Git checkout. ${String(cause)}`, {
      cause,
    });
  });
  return { commit, seed, atMs: Date.now() };
}
