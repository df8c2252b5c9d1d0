import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { it } from 'node:test';
import { promisify } from 'node:util';
import { testSeed } from '../../../../test/support/seed.ts';
import { runLife } from './life.ts';
import { BUGS } from './planted.ts';

const SEEDS = 10;

it('every point that is called recoverable yields its state', async () => {
  const first = testSeed();
  let restores = 0;
  for (let seed = first; seed < first + SEEDS; seed += 1) {
    const { world, violation } = await runLife(seed);
    assert.equal(violation, undefined, `seed ${seed}: ${violation?.stack}`);
    restores += world.checkedPoints;
  }
  assert.ok(restores > SEEDS);
});

it('the checker notices each planted bug', async (t) => {
  const args = ['--conditions=@radondb/source', join(import.meta.dirname, 'find-planted.ts')];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  t.diagnostic(stdout);
  for (const name of Object.keys(BUGS)) assert.ok(stdout.includes(name), name);
});
