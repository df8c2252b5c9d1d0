import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { ApiError } from '@radondb/kube';
import { CONFIG_MAPS, NAMESPACES } from '@radondb/kube/resources';
import { pino } from 'pino';
import { Journal } from '../../src/api-server/journal/journal.ts';
import { clientOf } from '../../src/control-plane/connection.ts';
import { type LocalApi, startOwnApi } from '../../src/control-plane/local-api.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { anApi } from './an-api.ts';

test('the system namespaces cannot be deleted', async (t) => {
  const { client } = await anApi(t);
  const call = { signal: t.signal };
  for (const name of ['default', 'kube-system', 'kube-public'])
    await assert.rejects(client.delete(NAMESPACES, { name }, call), (error: Error) => {
      assert.ok(error instanceof ApiError);
      assert.deepEqual([error.code, error.reason], [403, 'Forbidden']);
      const why = 'this namespace may not be deleted';
      assert.equal(error.message, `namespaces "${name}" is forbidden: ${why}`);
      return true;
    });
  await client.delete(NAMESPACES, { name: 'kube-node-lease' }, call);
});

test('the API server reports a failed journal write, so that it can be restarted', async (t) => {
  const dataDir = join(temporaryFolder(t), 'api');
  const options = { dataDir, serviceNetwork: '127.96.0', manifests: '', signal: t.signal };
  const start = async () => await startOwnApi({ ...options, logger: pino({ level: 'silent' }) });
  const api = await start();
  const create = async ({ url, token, caPem }: LocalApi, name: string) => {
    const { client, close } = clientOf({ url, token, caPem });
    const map = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace: 'default' } };
    await client.create(CONFIG_MAPS, map, { signal: t.signal }).finally(close);
  };
  await create(api, 'a');
  const full = t.mock.method(Journal.prototype, 'append', async () => {
    throw new Error('ENOSPC: no space left on device');
  });
  await assert.rejects(create(api, 'b'), /journal cannot be written/);
  assert.match(await api.failed, /journal .*ENOSPC/);
  full.mock.restore();
  await api.close();
  const again = await start();
  await create(again, 'b');
  await again.close();
});
