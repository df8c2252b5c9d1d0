import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { chaos, whyNoNetworkFaults } from '../../../support/cluster/chaos-run.ts';
import { testSeed } from '../../../support/seed.ts';

const skip = await whyNoNetworkFaults();

describe('a primary that is killed with commits that nobody acknowledged', { skip }, () => {
  it('comes back by rewind, with the rows that all others have', async () => {
    const seed = testSeed();
    const args = ['--kinds', 'kill-with-tail', '--faults', '4', '--rate', '100', '--heal', '120'];
    // Short: on a machine that is too busy, a failover for nothing is no failure.
    const { code, text } = await chaos(['--short', '--standard', ...args, '--seed', String(seed)]);
    assert.equal(code, 0, text);
    assert.match(text, /lost: 0 {3}duplicates: 0 {3}phantoms: 0 {3}replicas equal: yes/);
    assert.match(text, /by rewind +[1-4] /);
  });
});
