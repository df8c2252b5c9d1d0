/** A seeded sample of test/regression. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { seededRandom } from '../../../checker/random.ts';
import { PATHS } from '../../../regression/paths.ts';
import { problemsOf, runBatch } from '../../../regression/run.ts';
import { testFiles } from '../../../regression/suite.ts';
import { serverOfSeries } from '../../../support/mysql/mysql-series.ts';
import { testSeed } from '../../../support/seed.ts';

const FILES = 40;
const { skip } = await serverOfSeries('9.7');

it("every path copies what MySQL's regression tests leave behind", { skip }, async () => {
  const seed = testSeed();
  const files = seededRandom(seed)
    .shuffle((await testFiles()).files)
    .slice(0, FILES);
  const report = await runBatch(files, [...PATHS], seed);
  assert.deepEqual(problemsOf(report), []);
  assert.ok(report.workload.succeeded > report.workload.statements / 2);
  assert.ok(report.results.restore.compared > FILES);
});
