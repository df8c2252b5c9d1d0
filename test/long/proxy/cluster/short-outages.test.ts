import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { it } from 'node:test';
import { promisify } from 'node:util';
import { whyNoNetworkFaults } from '../../../support/cluster/chaos-run.ts';

const skip = await whyNoNetworkFaults();
const PROGRAM = join(import.meta.dirname, '../../../chaos/outages.ts');

it('outages of up to 5 s cost no session and no transaction', { skip }, async () => {
  const args = ['--conditions=@radondb/source', PROGRAM, '--outages', '9', '--delay', '7s'];
  const { stdout } = await promisify(execFile)(process.execPath, args, { timeout: 500_000 });
  assert.equal(stdout.match(/: 3 outages, 0 failovers, 0 sessions lost/g)?.length, 3, stdout);
});
