/** What a member keeps of a complete copy when the import of the accounts has failed. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseGtidSet } from '@radondb/api';
import { findRealMysqld, NEVER, openMysqldSandbox } from '../../support/mysql/mysqld-sandbox.ts';

const real = await findRealMysqld();

test('a complete copy is repeated only for other schemas', { skip: real.reason }, async (t) => {
  const sandbox = await openMysqldSandbox(real.installation);
  t.after(async () => await sandbox.close());
  const { server } = await sandbox.member('a');
  const copied = [];
  const load = (scope, finish = () => Promise.reject(new Error('no accounts'))) => {
    const copy = async () =>
      parseGtidSet(`00000000-0000-4000-8000-000000000001:${copied.push(scope)}`);
    return server.load({ scope, copy, finish }, NEVER);
  };
  await assert.rejects(load('shop'), /no accounts/);
  await assert.rejects(load('shop,logs'), /no accounts/);
  await load('shop,logs', async () => {});
  assert.deepEqual(copied, ['shop', 'shop,logs']);
});
