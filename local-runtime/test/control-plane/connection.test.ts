import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { test } from 'node:test';
import { NAMESPACES } from '@radondb/kube/resources';
import { clientOf } from '../../src/control-plane/connection.ts';

test('the local runtime repeats a request that the API server throttles', async (t) => {
  const statuses = [429, 200];
  await using server = createServer((_, response) => {
    response.writeHead(statuses.shift(), { 'retry-after': '1' });
    response.end(JSON.stringify({ metadata: { name: 'default', uid: 'u', resourceVersion: '1' } }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${server.address().port}`;
  const { client, close } = clientOf({ url, token: 'token', caPem: '' });
  t.after(close);
  const namespace = await client.get(NAMESPACES, { name: 'default' }, { signal: t.signal });
  assert.equal(namespace.metadata.name, 'default');
  assert.deepEqual(statuses, []);
});
