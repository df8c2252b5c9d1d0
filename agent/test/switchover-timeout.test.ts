import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { PeerRefusedError } from '@radondb/agent-client';
import { switchover } from '../src/ha/handlers.ts';
import { SwitchoverRefusedError } from '../src/ha/member/switchover/switchover.ts';
import { describeFailure } from '../src/http/api-failure.ts';

/** The answer of the member `asked` when the switchover on the primary, db-0, fails as `run` does. */
async function failureOf(asked, run) {
  const state = { phase: 'open', epoch: 1, lineage: [{ epoch: 1, primary: 'db-0' }] };
  const peers = { switchover: (_primary, _request, { signal }) => run(signal) };
  const context = { cluster: { state }, config: { member: asked }, peers };
  const member = {
    switchover: (_request, signal) =>
      asked === 'db-0' ? run(signal) : assert.fail('not forwarded'),
  };
  const request = { to: null, timeoutMs: 10 };
  const answer = switchover({ context, member }, request, new AbortController().signal);
  // The timer of AbortSignal.timeout does not keep the process alive.
  const [failure] = await Promise.all([answer.catch(describeFailure), sleep(30)]);
  return failure;
}

async function neverEnds(signal) {
  await once(signal, 'abort');
  throw signal.reason;
}

async function timesOutOnPrimary() {
  const { status, body } = await failureOf('db-0', neverEnds);
  throw new PeerRefusedError('db-0', status, body);
}

for (const [asked, run] of [
  ['db-0', neverEnds],
  ['db-1', neverEnds],
  ['db-1', timesOutOnPrimary],
])
  test(`${asked} reports that a late switchover may still complete (${run.name})`, async () => {
    const { status, body } = await failureOf(asked, run);
    assert.deepEqual([status, body.code], [504, 'TIMEOUT']);
    assert.match(body.message, /^The switchover did not complete within 10 ms and may still/);
  });

test('a refusal after the timeout remains a refusal', async () => {
  const { body } = await failureOf('db-0', async (signal) => {
    await once(signal, 'abort');
    throw new SwitchoverRefusedError('db-1 did not catch up');
  });
  assert.deepEqual([body.code, body.message], ['REFUSED', 'db-1 did not catch up']);
});
