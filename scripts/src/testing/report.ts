/** `npm run test:report`: prints the saved results, and runs no test. */
import { existsSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { runCommand } from '@radondb/binaries';
import { applyFilters } from './arguments.ts';
import { shardOfFiles } from './shards.ts';
import { openTestRun } from './test-run.ts';
import { type Shard, TEST_RUN_OPTIONS, testRunOptions } from './test-run-options.ts';
import { listTestFiles, ROOT, TIER_NAMES } from './tiers.ts';
import { exitCodeOf, formatReport } from './verdict.ts';

const TIERS = [...TIER_NAMES, 'e2e'] as const;
const DEFAULT_TIERS = ['long', 'e2e'] as const;
const USAGE = `npm run test:report -- [${TIERS.join('|')} …] [part of a name …] [--since COMMIT] [--shard I/N] [--seed N] [--results FOLDER]\n`;

async function main(): Promise<number> {
  const { since, shard, seed, results } = TEST_RUN_OPTIONS;
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: { since, shard, seed, results, help: { type: 'boolean' } },
  });
  if (values.help === true) {
    process.stdout.write(USAGE);
    return 0;
  }
  const options = testRunOptions({ ...values, resume: true }, process.env);
  const testRun = await openTestRun(ROOT, options);
  if (options.folder !== undefined && !existsSync(testRun.folder))
    throw new Error(`The folder ${testRun.folder} does not exist.`);
  const named = TIERS.filter((tier) => positionals.includes(tier));
  const filters = positionals.filter((word) => !named.some((tier) => tier === word));
  const unnamed = filters.length > 0 ? TIERS : DEFAULT_TIERS;
  const names = await Promise.all(
    (named.length > 0 ? named : unnamed).map(async (tier) =>
      tier === 'e2e'
        ? await listScenarios(filters, options.shard)
        : shardOfFiles(applyFilters(await listTestFiles(ROOT, tier), filters), options.shard),
    ),
  );
  const verdicts = names.flat().map((name) => testRun.verdict(name));
  if (verdicts.length === 0) throw new Error('No test file or scenario matches the arguments.');
  if (!testRun.scope.commits.includes(testRun.start.commit))
    process.stderr.write('The tree has uncommitted changes, which these results do not cover.\n');
  process.stdout.write(formatReport(verdicts, testRun.scope));
  const count = (state: string): number => verdicts.filter((it) => it.state === state).length;
  return exitCodeOf(count('failed'), count('not run'));
}

async function listScenarios(filters: readonly string[], shard: Shard): Promise<string[]> {
  const { code, stdout, stderr } = await runCommand(
    { file: process.execPath, args: ['--conditions=@radondb/source', 'test/e2e/main.ts'] },
    { args: ['--list', `--shard=${shard.index}/${shard.count}`, ...filters], cwd: ROOT },
  );
  if (code !== 0) throw new Error(`Cannot list the end-to-end scenarios: ${stderr}`);
  return stdout.split('\n').filter(Boolean);
}

try {
  process.exitCode = await main();
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 1;
}
