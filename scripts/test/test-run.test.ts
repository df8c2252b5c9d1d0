import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseArguments } from '../src/testing/arguments.ts';
import { shardOfFiles } from '../src/testing/shards.ts';
import { testRunOptions } from '../src/testing/test-run-options.ts';
import { listTestFiles, ROOT, runsAlone } from '../src/testing/tiers.ts';
import {
  type Attempt,
  formatReport,
  type Scope,
  type Verdict,
  verdictOf,
} from '../src/testing/verdict.ts';

const SCOPE: Scope = { commits: ['old', 'new'], seed: 1, variables: '' };
const FAILED = { outcome: 'failed' } as const;
const SKIPPED = { outcome: 'skipped' } as const;

/** The attempts end in the given order, and are read in the opposite one. */
function after(...parts: Partial<Attempt>[]): Verdict {
  const attempts = parts.map(
    (part, index): Attempt => ({
      name: 'a',
      outcome: 'passed',
      commit: 'new',
      seed: 1,
      variables: '',
      durationMs: 1500,
      endedAt: new Date(index).toISOString(),
      log: `${index}.log`,
      ...part,
    }),
  );
  return verdictOf('a', attempts.toReversed(), SCOPE);
}

test('a pass after a failure is flaky only on the same commit', () => {
  assert.equal(after(FAILED, {}, {}).state, 'flaky');
  assert.equal(after({ ...FAILED, commit: 'old' }, {}).state, 'passed');
  assert.equal(after(SKIPPED, {}).state, 'passed');
});

test('neither an earlier pass, a pass of older code nor a skip hides a failure', () => {
  assert.equal(after({}, FAILED).state, 'failed');
  assert.equal(after(FAILED, { commit: 'old' }).state, 'failed');
  assert.equal(after(FAILED, SKIPPED).state, 'failed');
});

test('skips, other trees, other seeds and other settings do not count', () => {
  const variables = 'RADONDB_TEST_SYNC_MS=2';
  for (const part of [
    SKIPPED,
    { name: 'b' },
    { commit: 'new+dirty.1' },
    { seed: 2 },
    { variables },
  ])
    assert.equal(after(part).state, 'not run', JSON.stringify(part));
});

test('the report names the commit, the log of a failure, and a result that does not count', () => {
  assert.equal(
    formatReport([after({ seed: 2 }), after(FAILED, {}), after({ commit: 'old' })], SCOPE),
    `passed  old     1.5 s  a
flaky   new     1.5 s  a (log of the failure: 0.log)
not run a (passed on new with seed 2)

On old to new with seed 1: 1 passed, 1 flaky, 0 failed, 1 not run
`,
  );
});

test('shards contain each file once, in any order of input, and share the clusters evenly', async () => {
  const files = await listTestFiles(ROOT, 'long');
  for (const count of [1, 3, 8, 20]) {
    const split = (all: string[]): string[][] =>
      Array.from({ length: count }, (_, index) => shardOfFiles(all, { index: index + 1, count }));
    const shards = split(files);
    assert.deepEqual(shards.flat().toSorted(), files.toSorted());
    assert.deepEqual(split(files.toReversed()), shards);
    const clusters = shards.map((shard) => shard.filter(runsAlone).length);
    assert.ok(Math.max(...clusters) - Math.min(...clusters) <= 1);
  }
});

test('the seed is fixed unless the option or the variable gives another', () => {
  const env = {
    RADONDB_TEST_SEED: '7',
    RADONDB_TEST_SYNC_MS: '2',
    RADONDB_TEST_SETTINGS: 'x',
    A: 'b',
  };
  assert.equal(testRunOptions({}, {}).seed, 1);
  assert.equal(testRunOptions({}, env).seed, 7);
  assert.equal(testRunOptions({ seed: '8' }, env).seed, 8);
  assert.ok(new Set([1, 2, 3].map(() => testRunOptions({ seed: 'random' }, env).seed)).size > 1);
  assert.equal(testRunOptions({}, env).variables, 'RADONDB_TEST_SETTINGS=x RADONDB_TEST_SYNC_MS=2');
});

test('invalid options are refused with the reason', () => {
  assert.equal(testRunOptions({ budget: '1.5h' }, {}).budgetMs, 5_400_000);
  const invalid = {
    shard: ['0/8', '9/8', '3', '1/0', ''],
    budget: ['10', '0m', '-1m', '1d'],
    seed: ['0', '1.5', 'x', '2147483648'],
    results: [''],
  };
  for (const [name, values] of Object.entries(invalid))
    for (const value of values)
      assert.throws(() => parseArguments([`--${name}=${value}`]), new RegExp(`--${name} .*must`));
  assert.throws(() => parseArguments(['--shard']), /argument missing/);
  assert.throws(() => parseArguments(['--since', 'HEAD']), /needs --resume/);
  assert.throws(() => parseArguments(['--resume', '--seed', 'random']), /has no results/);
});
