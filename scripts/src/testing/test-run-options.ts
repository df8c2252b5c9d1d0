/** The options that the test runner, the end-to-end scenarios and the report share. */
import { randomInt } from 'node:crypto';

/** For `parseArgs` of `node:util`. */
export const TEST_RUN_OPTIONS = {
  resume: { type: 'boolean' },
  since: { type: 'string' },
  shard: { type: 'string' },
  budget: { type: 'string' },
  seed: { type: 'string' },
  results: { type: 'string' },
} as const;

export const TEST_RUN_USAGE =
  '[--resume [--since COMMIT]] [--shard I/N] [--budget TIME] [--seed N|random] [--results FOLDER]';

export type TestRunValues = { readonly resume?: boolean } & {
  readonly [name in Exclude<keyof typeof TEST_RUN_OPTIONS, 'resume'>]?: string;
};

/** The first shard has the index 1. */
export type Shard = { readonly index: number; readonly count: number };

export type TestRunOptions = {
  readonly resumes: boolean;
  readonly since: string | undefined;
  readonly shard: Shard;
  readonly budgetMs: number;
  readonly seed: number;
  /** The values of `VARIABLES` that are set, as `NAME=VALUE` with spaces between them. */
  readonly variables: string;
  readonly folder: string | undefined;
  /** A required skip fails the run. */
  readonly isStrict: boolean;
};

const DEFAULT_SEED = '1';
const SEED_LIMIT = 2 ** 31;
const UNITS_MS: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: 3_600_000 };

/** These change what a test does, so a result counts only for the same values. */
const VARIABLES = `RADONDB_TEST_SETTINGS RADONDB_TEST_SYNC_MS RADONDB_TEST_MEGABYTES RADONDB_MYSQLD
  KUBEBUILDER_ASSETS RAFT_SUITE_DIR SEED CHECKER_SEED FC_SEED REWIND_SEED SIM_SEED SQL_SEED STORAGE_SEED
  SIM_SEEDS UPGRADE_SEEDS MUTATION_SEEDS MODEL_FROM MODEL_RUNS PROTOCOL_FROM PROTOCOL_RUNS
  ROLLOUT_RUNS STORAGE_RUNS WATCH_CUTS RUNS FAULTS SWITCHOVERS POWER_LOSS_ROUNDS E2E_DRIVERS
  RADONDB_RELEASE RADONDB_UPDATE_GOLDEN UPGRADE_FROM EXPLORE TEST_ASSET_KUBE_APISERVER
  RADONDB_TEST_DAY`.split(/\s+/);

/** @throws Error for an invalid value */
export function testRunOptions(values: TestRunValues, env: NodeJS.ProcessEnv): TestRunOptions {
  const { resume = false, since, shard, budget } = values;
  const seed = values.seed ?? (env['RADONDB_TEST_SEED'] || DEFAULT_SEED);
  if (since !== undefined && !resume) throw new Error('--since needs --resume.');
  if (resume && seed === 'random')
    throw new Error('A new random seed has no results. Give the seed that the run printed.');
  if (values.results === '') throw new Error('--results must name a folder.');
  return {
    resumes: resume,
    since,
    shard: parseShard(shard ?? '1/1'),
    budgetMs: budget === undefined ? Number.POSITIVE_INFINITY : parseBudget(budget),
    seed: parseSeed(seed),
    variables: VARIABLES.flatMap((name) => (env[name] ? `${name}=${env[name]}` : [])).join(' '),
    folder: values.results,
    isStrict: env['CI'] === 'true' || resume || shard !== undefined || budget !== undefined,
  };
}

function parseShard(text: string): Shard {
  const [, index = 0, count = 0] = /^(\d{1,3})\/(\d{1,3})$/.exec(text)?.map(Number) ?? [];
  if (index >= 1 && index <= count) return { index, count };
  throw new Error(`--shard must be I/N with 1 <= I <= N <= 999, such as 3/8, not "${text}".`);
}

function parseBudget(text: string): number {
  const [, number, unit = ''] = /^(\d+(?:\.\d+)?)([smh])$/.exec(text) ?? [];
  const ms = Number(number) * (UNITS_MS[unit] ?? 0);
  if (ms > 0) return ms;
  throw new Error(`--budget must be a positive time such as 90s, 45m or 1.5h, not "${text}".`);
}

function parseSeed(text: string): number {
  if (text === 'random') return randomInt(1, SEED_LIMIT);
  if (/^[1-9]\d*$/.test(text) && Number(text) < SEED_LIMIT) return Number(text);
  throw new Error(
    `--seed or RADONDB_TEST_SEED must be "random" or an integer from 1 to ${SEED_LIMIT - 1}, not "${text}".`,
  );
}
