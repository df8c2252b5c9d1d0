import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { chaos, whyNoNetworkFaults } from '../../../support/cluster/chaos-run.ts';
import { testSeed } from '../../../support/seed.ts';

const skip = await whyNoNetworkFaults();

describe('the network between members', { skip }, () => {
  it('may be cut whole, one way, in part and between all: no acknowledged write is lost, none is doubled', async () => {
    const seed = testSeed();
    const args = ['--kinds', 'network', '--faults', '6', '--rate', '100', '--heal', '120'];
    // Short: on a machine that is too busy, being late is no failure.
    const { code, text } = await chaos(['--short', ...args, '--seed', String(seed)]);
    assert.equal(code, 0, text);
    assert.match(text, /lost: 0 {3}duplicates: 0 {3}phantoms: 0 {3}replicas equal: yes/);
    assert.match(text, /6 passed, 0 failed/);
  });
});
