import assert from 'node:assert/strict';
import { it } from 'node:test';
import { SLOW_FAULTS } from '../../../chaos/fault-plan.ts';
import { hasCompiler } from '../../../chaos/interposer.ts';
import { chaos } from '../../../support/cluster/chaos-run.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { testSeed } from '../../../support/seed.ts';

const skip = (await findRealMysqld()).reason ?? (!hasCompiler() && 'it needs a C compiler');

it('kills no slow mysqld and repeats no start', { skip }, async () => {
  const args = ['--kinds', 'slow', '--faults', String(SLOW_FAULTS.length)];
  const { code, text } = await chaos([...args, '--seed', String(testSeed())]);
  assert.equal(code, 0, text);
  assert.ok(text.includes(`${SLOW_FAULTS.length} passed, 0 failed`), text);
});
