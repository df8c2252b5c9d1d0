import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { skip as withoutNodes } from '../../../support/cluster/pods-run.ts';
import { skipWithout } from '../../../support/monitoring/programs.ts';

const skip = withoutNodes || (await skipWithout('prometheus-mysqld-exporter', 'chromium'));

test('in real pods, the exporter logs in and the dashboard draws the load', { skip }, async (t) => {
  const program = join(import.meta.dirname, '../../../e2e/monitoring.ts');
  const args = ['--conditions=@radondb/source', program];
  const { stdout } = await promisify(execFile)(process.execPath, args, { timeout: 580_000 });
  t.diagnostic(stdout);
});
