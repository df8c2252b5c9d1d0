import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { Verifier } from '../../../src/features/verify/verifier.ts';
import { EMPTY_CLUSTER } from '../../../src/ha/core/cluster-log.ts';

/** Its CA file is missing, so a comparison fails at once, as it does when mysqld has died. */
function aVerifier(member = 'demo-0') {
  const state = {
    ...EMPTY_CLUSTER,
    epoch: 1,
    phase: 'open',
    config: { version: 1, voters: ['demo-0', 'demo-1'], w: 1 },
    lineage: [{ epoch: 1, primary: 'demo-0' }],
  };
  const verifier = new Verifier({
    config: { member, tls: { caFile: '/nonexistent/ca.crt' } },
    view: { cluster: () => state },
    clock: { monotonicMs: () => 0, unixMs: () => 1 },
    log: { info() {} },
  });
  return { state, verifier };
}

test('only the primary accepts a request', () => {
  const { verifier } = aVerifier('demo-1');
  assert.throws(() => verifier.request({ id: 'a', loadPercent: 5 }), { code: 'NOT_PRIMARY' });
});

test('a comparison that fails just before a failover leaves no result', async () => {
  const { state, verifier } = aVerifier();
  verifier.request({ id: 'a', loadPercent: 5 });
  await delay(100);
  state.phase = 'revoked';
  while (verifier.report().running !== undefined) await delay(20);
  assert.deepEqual(verifier.report(), { finished: [] });
});
