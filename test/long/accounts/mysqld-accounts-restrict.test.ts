import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { readMarkedAccounts } from '@radondb/mysql/accounts';
import {
  accountsOnServers,
  aGrant,
  anAccount,
  skip,
} from '../../support/mysql/accounts-on-servers.ts';
import { NEVER } from '../../support/mysql/mysqld-sandbox.ts';

describe('restricting an account', { skip }, () => {
  const { servers, apply, settle, grantsFor } = accountsOnServers();
  const listed = async () => {
    const use = { what: 'list', deadlineMs: 20_000, signal: NEVER };
    return (await servers().primary.server.sql.write(use, readMarkedAccounts)).accounts[0];
  };
  const restrict = async (fields) => ({
    ...(await listed()),
    ...{ kind: 'restrictAccount', timeoutMs: 20_000, locked: null, revoke: [], ...fields },
  });

  it('revokes every kind of privilege, and only on the schemas that are named', async () => {
    const grants = [
      aGrant('*', ['SELECT', 'INSERT', 'PROCESS', 'SHOW_ROUTINE', 'KILL_SESSION'], [], true),
      aGrant('a_b', ['ALL'], [], true),
      aGrant('a_b.t', ['UPDATE'], ['secret']),
      aGrant('axb.t', ['DELETE']),
    ];
    await settle(anAccount({ grants }));
    assert.deepEqual((await listed()).schemas, ['*', 'a_b', 'axb', 'radondb']);
    await settle(await restrict({ revoke: ['*', 'a_b', 'radondb'] }));
    assert.deepEqual((await listed()).schemas, ['axb']);
    assert.deepEqual(await grantsFor('writer'), [
      'GRANT USAGE ON *.* TO `writer`@`%`',
      'GRANT DELETE ON `axb`.`t` TO `writer`@`%`',
    ]);
  });

  it('does nothing if the account has changed since it was listed', async () => {
    await settle(anAccount());
    const { owner } = await listed();
    for (const stale of [{ retained: true }, { owner: { ...owner, uid: '' } }])
      assert.deepEqual((await apply(await restrict({ ...stale, locked: true }))).changes, []);
    const note = { cluster: 'c', keep: true, suspendedUid: owner.uid };
    await settle(await restrict({ locked: true, note }));
    assert.deepEqual([(await listed()).locked, (await listed()).note], [true, note]);
    await settle(await restrict({ locked: false, note: { ...note, suspendedUid: null } }));
    assert.equal((await listed()).locked, false);
  });
});
