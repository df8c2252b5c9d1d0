import assert from 'node:assert/strict';
import { it } from 'node:test';
import { undeclared } from '../src/migrate/lost-accounts.ts';

it('lists the migrated accounts that no MysqlUser of the cluster declares', async () => {
  const items = [
    { metadata: { name: 'shop' }, spec: { clusterRef: { name: 'demo' } } },
    { metadata: { name: 'billing' }, spec: { clusterRef: { name: 'other' } } },
  ];
  const access = { client: { list: async () => ({ items }) }, namespace: 'default', call: {} };
  const accounts = ["'shop'@'%'", "'shop2'@'%'", "'billing'@'%'"];
  assert.deepEqual(await undeclared(access as never, 'demo', accounts), accounts.slice(1));
});
