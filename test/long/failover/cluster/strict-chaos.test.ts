/** Without `--short`, a failover that no fault explains fails the run, as do late reads from an isolated primary. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { chaos, whyNoNetworkFaults } from '../../../support/cluster/chaos-run.ts';
import { testSeed } from '../../../support/seed.ts';

const skip = await whyNoNetworkFaults();
const KINDS = 'isolate-primary,kill-both,kill-replica-both,switchover';

it('passes a strict chaos run at the full rate', { skip }, async () => {
  // Unprovoked failovers are counted between the faults, so these pauses are long.
  const args = ['--kinds', KINDS, '--faults', '8', '--calm', '15000'];
  const { code, text } = await chaos([...args, '--seed', String(testSeed())]);
  assert.equal(code, 0, text);
  assert.match(text, /failovers that no fault explains: 0\b/);
  assert.match(text, /old side: 0 writes/);
  assert.match(text, /8 passed, 0 failed/);
});
