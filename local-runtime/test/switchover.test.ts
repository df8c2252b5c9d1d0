import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PeerRefusedError } from '@radondb/agent-client';
import { orderSwitchover } from '../src/cluster/switchover.ts';

test('a switchover that timed out is not reported as refused', async () => {
  const message = 'The switchover did not complete.';
  const error = new PeerRefusedError('db-0', 504, { code: 'TIMEOUT', message, details: [] });
  const client = { switchover: () => Promise.reject(error) };
  const order = { to: null, timeoutMs: 10 };
  await assert.rejects(orderSwitchover(client, [{ name: 'db-0' }], order, null), { message });
});
