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

test('an encrypted password is inherited only from an object that still manages the account', async () => {
  const answer = async (mark: object, name = 'shop/app') => {
    const radondb = { owner: 'shop/app', uid: 'east', sealed: 'text', ...mark };
    const row = { User: 'app', Host: '%', User_attributes: { metadata: { radondb } } };
    const rows = async (sql: string) => (sql.includes('FROM mysql.user ') ? [row] : []);
    const request = { owner: { name, uid: 'west' }, user: 'app', password: '' };
    const { sealedPassword, isInherited } = await checkPassword({ rows }, request);
    return [sealedPassword, isInherited];
  };
  assert.deepEqual(await answer({}), ['text', true]);
  assert.deepEqual(await answer({ uid: 'west' }), ['text', false]);
  assert.deepEqual(await answer({ retained: true }), ['text', false]);
  assert.deepEqual(await answer({ uid: '' }), [undefined, undefined]);
  assert.deepEqual(await answer({}, 'other/app'), [undefined, undefined]);
});
