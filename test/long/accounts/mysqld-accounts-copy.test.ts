import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { readMarkedAccounts } from '@radondb/mysql/accounts';
import { moveOwners } from '../../../agent/src/features/backup/restore/adopt.ts';
import { accountsOnServers, anAccount, skip } from '../../support/mysql/accounts-on-servers.ts';
import { NEVER } from '../../support/mysql/mysqld-sandbox.ts';

const USE = { what: 'test', deadlineMs: 20_000, signal: NEVER };
const by = (name: string) => ({ owner: { name, uid: `uid-${name}` }, timeoutMs: 20_000 });
const move = (to: string) => ({ kind: 'moveOwners', ...by(`${to}/demo`), from: 'shop' }) as const;
const aSchema = (owner: string) =>
  ({ kind: 'ensureSchema', ...by(owner), schema: 'blog', charset: null, collation: null }) as const;

describe('the owners of accounts and schemas', { skip }, () => {
  const { servers, settle, apply } = accountsOnServers();
  const owners = async () => {
    const { primary, replica } = servers();
    const { executed } = await primary.server.sql.content();
    assert.ok(await replica.server.sql.waitExecuted(executed, USE));
    const { accounts, claims } = await replica.server.sql.write(USE, readMarkedAccounts);
    return [...accounts.map((it) => it.owner.name), ...claims.map((it) => it.owner)].join(' ');
  };

  it('cannot be displaced in the original by copied objects', async () => {
    await settle(anAccount(by('shop/web')));
    await settle(aSchema('shop/blog'));
    for (const request of [anAccount(by('staging/web')), aSchema('staging/blog')])
      assert.equal((await apply(request)).problems[0]?.code, 'CONFLICT');
    await settle({ kind: 'releaseAccount', ...by('staging/web'), policy: 'drop' });
    await settle({ kind: 'releaseSchema', ...by('staging/blog'), policy: 'drop' });
    assert.equal(await owners(), 'shop/web shop/blog');
  });

  it('move once in a copy, with their passwords and without the tenants', async () => {
    await settle(anAccount({ ...by('team/a'), user: 'a' }));
    await settle(move('staging'));
    for (const request of [anAccount(by('shop/web')), aSchema('shop/blog')])
      assert.equal((await apply(request)).problems[0]?.code, 'CONFLICT');
    const { changes } = await settle(anAccount(by('staging/web')));
    assert.doesNotMatch(changes.join(), /IDENTIFIED/);
    await settle(aSchema('staging/blog'));
    await settle(anAccount({ ...by('shop/b'), user: 'b' }));
    await settle(move('staging'));
    assert.equal(await owners(), 'team/a shop/b staging/web staging/blog');
  });

  it('move again in a copy of the copy, also after a restore elsewhere', async () => {
    await settle(move('qa'));
    assert.equal(await owners(), 'team/a shop/b qa/web qa/blog');
    await servers().primary.server.sql.write(USE, (it) => moveOwners(it, 'qa', 'restored'));
    await settle(move('last'));
    assert.equal(await owners(), 'team/a shop/b last/web last/blog');
  });
});
