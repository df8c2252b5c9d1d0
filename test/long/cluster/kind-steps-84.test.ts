import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { skip } from '../../support/pods-run.ts';

test('the steps of the kind job pass on the test nodes with MySQL 8.4', { skip }, async (t) => {
  const program = join(import.meta.dirname, '../../e2e/kind-steps.ts');
  const args = ['--conditions=@radondb/source', program, '8.4'];
  const { stdout } = await promisify(execFile)(process.execPath, args, { timeout: 880_000 });
  t.diagnostic(stdout);
});
