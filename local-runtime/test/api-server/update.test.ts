import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Journal } from '../../src/api-server/journal/journal.ts';
import { Registry } from '../../src/api-server/kinds/registry.ts';
import type { Api, WriteRequest } from '../../src/api-server/lifecycle/context.ts';
import { makeInitialNamespaces } from '../../src/api-server/lifecycle/namespace-controller.ts';
import { apply } from '../../src/api-server/lifecycle/patch.ts';
import { StatusError } from '../../src/api-server/status-error.ts';
import { Store } from '../../src/api-server/store/store.ts';
import { temporaryFolder } from '../temporary-folder.ts';

test('an apply is retried after a concurrent write, unless it specifies a resourceVersion', async (t) => {
  const { journal, content } = await Journal.open(temporaryFolder(t));
  const store = new Store(journal, content);
  const api: Api = { store, registry: new Registry(), now: Date.now, serviceNetwork: '127.96.0' };
  await makeInitialNamespaces(api);
  const resource = api.registry.storages().find(({ kind }) => kind === 'ConfigMap');
  assert.ok(resource !== undefined);
  const as = async (fieldManager: string, data: object, metadata: object = {}) => {
    const request: WriteRequest = {
      resource,
      namespace: 'default',
      name: 'a',
      subresource: '',
      fieldManager,
      user: { username: 'u', groups: [] },
      dryRun: false,
      fieldValidation: 'Strict',
      warn: () => {},
    };
    const config = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data };
    return (await apply(api, request, config, true)).object;
  };
  const { resourceVersion } = (await as('first', { a: '1' })).metadata;
  await Promise.all(['x', 'y', 'z'].map((name) => as(name, { [name]: '1' })));
  assert.deepEqual((await as('first', { a: '2' }))['data'], { a: '2', x: '1', y: '1', z: '1' });
  await assert.rejects(as('first', { a: '3' }, { resourceVersion }), (error: Error) => {
    assert.ok(error instanceof StatusError);
    assert.equal(error.status.reason, 'Conflict');
    return true;
  });
  await store.close();
});
