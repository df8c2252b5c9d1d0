import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Journal } from '../../src/api-server/journal/journal.ts';
import { Registry } from '../../src/api-server/kinds/registry.ts';
import type { Api } from '../../src/api-server/lifecycle/context.ts';
import { deleteOptions, remove } from '../../src/api-server/lifecycle/delete.ts';
import { makeInitialNamespaces } from '../../src/api-server/lifecycle/namespace-controller.ts';
import { apply } from '../../src/api-server/lifecycle/patch.ts';
import { Store } from '../../src/api-server/store/store.ts';
import { temporaryFolder } from '../temporary-folder.ts';

test('a deletion with dryRun in its body, as kubectl sends it, deletes nothing', async (t) => {
  const { journal, content } = await Journal.open(temporaryFolder(t));
  const store = new Store(journal, content);
  const api: Api = { store, registry: new Registry(), now: Date.now, serviceNetwork: '127.96.0' };
  await makeInitialNamespaces(api);
  const resource = api.registry.storages().find(({ kind }) => kind === 'ConfigMap');
  const request = {
    resource,
    namespace: 'default',
    name: 'a',
    subresource: '',
    fieldManager: 'test',
    user: { username: 'u', groups: [] },
    dryRun: false,
    warn: () => {},
  };
  await apply(api, request, { apiVersion: 'v1', kind: 'ConfigMap', metadata: {} }, true);
  await remove(api, request, deleteOptions({ dryRun: ['All'] }, {}));
  assert.equal(store.list('/configmaps/').length, 1);
  assert.throws(() => deleteOptions({ dryRun: ['all'] }, {}), /Unsupported value/);
  await remove(api, request, deleteOptions({ dryRun: [] }, {}));
  assert.equal(store.list('/configmaps/').length, 0);
  await store.close();
});
