import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { skip } from '../../../support/cluster/pods-run.ts';
import { serverOfSeries } from '../../../support/mysql/mysql-series.ts';

for (const series of ['8.4', '9.7'] as const)
  test(`the steps of the kind job pass on the test nodes with MySQL ${series}`, {
    skip: skip || (await serverOfSeries(series)).skip,
  }, async (t) => {
    const program = join(import.meta.dirname, '../../../e2e/kind-steps.ts');
    const args = ['--conditions=@radondb/source', program, series];
    const { stdout } = await promisify(execFile)(process.execPath, args, { timeout: 880_000 });
    t.diagnostic(stdout);
  });
