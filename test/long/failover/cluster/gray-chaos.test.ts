import assert from 'node:assert/strict';
import { it } from 'node:test';
import { GRAY_FAULTS } from '../../../chaos/fault-plan.ts';
import { chaos, whyNoNetworkFaults } from '../../../support/cluster/chaos-run.ts';
import { testSeed } from '../../../support/seed.ts';

const skip = await whyNoNetworkFaults();
process.env['RADONDB_TEST_SETTINGS'] ??= 'production';

for (const kinds of [GRAY_FAULTS.slice(0, 6), GRAY_FAULTS.slice(6)])
  it(`moves the primary only if that helps: ${kinds.join(', ')}`, { skip }, async () => {
    const args = ['--kinds', kinds.join(), '--faults', String(kinds.length)];
    const { code, text } = await chaos([...args, '--seed', String(testSeed())]);
    assert.equal(code, 0, text);
    assert.ok(text.includes(`${kinds.length} passed, 0 failed`), text);
  });
