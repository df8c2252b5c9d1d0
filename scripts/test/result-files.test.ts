import assert from 'node:assert/strict';
import { mkdtemp, rm, stat, truncate } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { readAttempts, saveAttempt } from '../src/testing/result-files.ts';

test('a failure is found in a hidden folder, also without its final newline', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'radondb-results-'));
  t.after(() => rm(folder, { recursive: true }));
  const run = join(folder, 'machine/.build/test-results/run');
  const attempt = {
    name: 'a',
    outcome: 'failed',
    commit: 'c',
    seed: 1,
    variables: '',
    durationMs: 1,
    endedAt: new Date().toISOString(),
    log: 'a.log',
  };
  await saveAttempt(run, attempt, '');
  const file = join(run, 'results.jsonl');
  await truncate(file, (await stat(file)).size - 1);
  assert.deepEqual(await readAttempts(folder), [{ ...attempt, log: join(run, 'a.log') }]);
});
