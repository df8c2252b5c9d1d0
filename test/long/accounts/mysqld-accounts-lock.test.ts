import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  accountsOnServers,
  aGrant,
  anAccount,
  OWNER,
  skip,
} from '../../support/mysql/accounts-on-servers.ts';
import { DISCONNECTED } from '../../support/mysql/disconnected.ts';

describe('locking the accounts of an owner', { skip }, () => {
  const { servers, settle, grantsFor } = accountsOnServers();

  it('ends their sessions and logins, keeps their grants, and is undone by declaring them', async () => {
    const { primary, sandbox } = servers();
    const account = anAccount({ grants: [aGrant('a_b', ['SELECT'])] });
    const logIn = () => primary.client(account.user, account.password);
    await settle(account);
    const session = await logIn();
    const bystander = await primary.client('app', sandbox.credentials.application.password);
    const grants = await grantsFor('writer');

    await settle({ kind: 'lockAccount', owner: OWNER, timeoutMs: 20_000, retain: false });
    await assert.rejects(session.query('SELECT 1'), DISCONNECTED);
    await assert.rejects(logIn(), /Account is locked/);
    await bystander.query('SELECT 1');
    assert.deepEqual(await grantsFor('writer'), grants);

    await settle({ kind: 'lockAccount', owner: OWNER, timeoutMs: 20_000, retain: true });
    await settle(account);
    await (await logIn()).query('SELECT * FROM a_b.t');
  });
});
