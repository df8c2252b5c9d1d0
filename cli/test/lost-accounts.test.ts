import assert from 'node:assert/strict';
import { it } from 'node:test';
import { undeclared } from '../src/migrate/lost-accounts.ts';

it('lists the migrated accounts that no MysqlUser of the cluster declares', async () => {
  const items = [
    { metadata: { name: 'shop' }, spec: { clusterRef: { name: 'demo' } } },
    { metadata: { name: 'billing' }, spec: { clusterRef: { name: 'other' } } },
    { metadata: { name: 'audit' }, spec: { clusterRef: { name: 'demo', namespace: 'other' } } },
    { metadata: { name: 'web-user' }, spec: { user: 'web', clusterRef: { name: 'demo' } } },
  ];
  const access = { client: { list: async () => ({ items }) }, namespace: 'default', call: {} };
  const accounts = ["'shop'@'%'", "'web'@'%'", "'shop2'@'%'", "'billing'@'%'", "'audit'@'%'"];
  assert.deepEqual(await undeclared(access as never, 'demo', accounts), accounts.slice(2));
});
