import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Drill } from '../src/drill/drill.ts';
import { NotDoneError } from '../src/exit-codes.ts';

/** The distinct results of a drill that is stopped for this reason in its first step. */
async function resultsAfter(reason) {
  const access = { call: { signal: AbortSignal.abort(reason) } };
  const call = { access, terminal: { err: () => {} } };
  const rows = await new Drill({ call, plan: { name: 'demo-drill' }, missing: {} }).run();
  return [...new Set(rows.map((row) => `${row.result}: ${row.message}`))];
}

test('after a quota stops the drill, the skipped steps name the step that failed', async () => {
  assert.deepEqual(await resultsAfter(new NotDoneError('exceeded quota')), [
    'failed: exceeded quota',
    'skipped: The step create failed.',
  ]);
});

test('after Ctrl-C, no step fails', async () => {
  assert.deepEqual(await resultsAfter(undefined), ['skipped: The drill was interrupted.']);
});
