/** The binlog archive costs the same at any age. The store is in memory, and counts requests. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { assertSameCosts } from '../../../lib/backup/test/archiver/an-aged-archive.ts';
import { aFolder } from '../../../lib/backup/test/archiver/an-archive.ts';
import { bundleTo } from '../../support/install/bundle-to.ts';

const SOURCE = join(import.meta.dirname, '../../support/backup/aged-archive-process.ts');

test('a million segments cost as much as 20,000', async (t) => {
  // The agent's workers are bundled too, and have these options in a member of 1Gi.
  const program = await bundleTo(SOURCE, join(aFolder(t), 'program.mjs'));
  const measure = async (size) => {
    const args = ['--max-semi-space-size=2', '--max-old-space-size=128', program, String(size)];
    const run = promisify(execFile)(process.execPath, args, { signal: t.signal });
    return JSON.parse((await run).stdout);
  };
  const [small, large] = [await measure(20_000), await measure(1_000_000)];
  t.diagnostic(JSON.stringify({ small, large }));
  assertSameCosts(large.costs, small.costs);
  assert.ok(large.peakMiB <= 150, `The archiver needed ${large.peakMiB} MiB`);
});
