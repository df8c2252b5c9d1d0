/** Decides what the saved results say about a test file or a scenario. */

export const OUTCOMES = ['passed', 'failed', 'skipped'] as const;

export type Attempt = {
  /** The path of a file, or the name of a scenario. */
  readonly name: string;
  /** `skipped`: nothing failed, but a required test did not run. */
  readonly outcome: (typeof OUTCOMES)[number];
  /** It has a suffix that starts with `+` if the tree differed from the commit. */
  readonly commit: string;
  readonly seed: number;
  readonly variables: string;
  readonly durationMs: number;
  /** In ISO 8601 and UTC. */
  readonly endedAt: string;
  readonly log: string;
};

/** Which attempts count. */
export type Scope = Pick<Attempt, 'seed' | 'variables'> & {
  /** Oldest first. */
  readonly commits: readonly string[];
};

const STATES = ['passed', 'flaky', 'failed', 'not run'] as const;

export type Verdict = {
  readonly name: string;
  readonly state: (typeof STATES)[number];
  /** The failure if there is one. For `not run`, the latest attempt, which does not count. */
  readonly attempt: Attempt | undefined;
};

/** The last attempt on the newest commit decides, so an earlier pass never hides a failure. */
export function verdictOf(name: string, attempts: readonly Attempt[], scope: Scope): Verdict {
  const own = attempts
    .filter((it) => it.name === name)
    .toSorted((left, right) => Date.parse(left.endedAt) - Date.parse(right.endedAt));
  const counted = own.filter(
    (it) => it.seed === scope.seed && it.variables === scope.variables && it.outcome !== 'skipped',
  );
  const newest = scope.commits.findLast((commit) => counted.some((it) => it.commit === commit));
  const deciding = counted.filter((it) => it.commit === newest);
  const last = deciding.at(-1);
  if (last === undefined) return { name, state: 'not run', attempt: own.at(-1) };
  const failure = deciding.findLast((it) => it.outcome === 'failed');
  if (failure === undefined) return { name, state: 'passed', attempt: last };
  return { name, state: failure === last ? 'failed' : 'flaky', attempt: failure };
}

export function hasPassed({ state }: Verdict): boolean {
  return state === 'passed' || state === 'flaky';
}

export function exitCodeOf(failed: number, notRun: number): number {
  if (failed > 0) return 1;
  return notRun > 0 ? 3 : 0;
}

export function formatScope({ commits, seed, variables }: Scope): string {
  const ends = new Set([...commits.slice(0, 1), ...commits.slice(-1)].map(abbreviate));
  return `${[...ends].join(' to ')} with seed ${seed}${variables && ` and ${variables}`}`;
}

export function formatVerdict({ name, state, attempt }: Verdict): string {
  const head = state.padEnd(8);
  if (attempt === undefined) return `${head}${name}\n`;
  const { outcome, commit, durationMs, log } = attempt;
  if (state === 'not run')
    return `${head}${name} (${outcome} on ${formatScope({ ...attempt, commits: [commit] })})\n`;
  const seconds = (durationMs / 1000).toFixed(1).padStart(7);
  const where = state === 'passed' ? '' : ` (log of the failure: ${log})`;
  return `${head}${abbreviate(commit)} ${seconds} s  ${name}${where}\n`;
}

export function formatReport(verdicts: readonly Verdict[], scope: Scope): string {
  const groups = STATES.map((state) => verdicts.filter((it) => it.state === state));
  const totals = groups.map((group, index) => `${group.length} ${STATES[index]}`).join(', ');
  return `${groups.flat().map(formatVerdict).join('')}\nOn ${formatScope(scope)}: ${totals}\n`;
}

function abbreviate(commit: string): string {
  return commit.replace(/^([0-9a-f]{8})[0-9a-f]+/, '$1');
}
