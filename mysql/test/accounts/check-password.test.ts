import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkPassword } from '../../src/accounts/check-password.ts';
import { fingerprintOf } from '../../src/accounts/password.ts';

test("only the password of the owner's own account is compared", async () => {
  const radondb = { owner: 'shop/app', uid: 'east', fingerprint: await fingerprintOf('secret') };
  const row = {
    User: 'app',
    Host: '%',
    User_attributes: JSON.stringify({ metadata: { radondb } }),
  };
  const session = {
    rows: async (sql: string) => (sql.includes('FROM mysql.user ') ? [row] : []),
    execute: async () => assert.fail('nothing is written on a standby'),
  };
  const differs = async (name: string, password: string) =>
    (await checkPassword(session, { owner: { name, uid: 'west' }, user: 'app', password })).differs;
  assert.equal(await differs('shop/app', 'secret'), false);
  assert.equal(await differs('shop/app', 'another'), true);
  assert.equal(await differs('other/app', 'another'), false);
});
