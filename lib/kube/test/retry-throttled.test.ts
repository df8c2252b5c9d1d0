import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createKubeClient } from '../src/client/kube-client.ts';
import { retryThrottled } from '../src/client/retry-throttled.ts';
import { CONFIG_MAPS } from '../src/resources.ts';
import { aConfigMap, aFakeApi } from './support/builders.ts';

function createAfterRejection(api, fault, signal = api.signal) {
  api.server.faults.add(() => true, { kind: 'status', reason: 'Rejected', ...fault }, 1);
  const client = createKubeClient({ transport: retryThrottled(api.transport) });
  return client.create(CONFIG_MAPS, aConfigMap('a'), { signal, timeoutMs: 60_000 });
}

test('a throttled request is repeated', async () => {
  await using api = await aFakeApi();
  const created = await createAfterRejection(api, { code: 429, retryAfterSeconds: 1 });
  assert.equal(created.metadata.name, 'a');
});

for (const [name, fault] of Object.entries({
  'the delay exceeds its timeout': { code: 429, retryAfterSeconds: 60 },
  'the server does not ask for a retry': { code: 429 },
  'the server may have executed it': { code: 504, retryAfterSeconds: 1 },
}))
  test(`a request is not repeated if ${name}`, async () => {
    await using api = await aFakeApi();
    await assert.rejects(createAfterRejection(api, fault), { code: fault.code });
  });

test('a signal ends the wait', async () => {
  await using api = await aFakeApi();
  await assert.rejects(
    createAfterRejection(api, { code: 429, retryAfterSeconds: 30 }, AbortSignal.timeout(300)),
    { name: 'TimeoutError' },
  );
});
