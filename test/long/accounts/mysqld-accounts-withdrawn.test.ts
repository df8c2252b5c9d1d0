import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { EnsureSchemaRequest } from '@radondb/api';
import { isWithdrawn, listAccounts, listSessions, readAccess } from '@radondb/mysql/accounts';
import { lockDeleted } from '../../../agent/src/features/backup/restore/accounts.ts';
import {
  accountsOnServers,
  aGrant,
  anAccount,
  OWNER,
  skip,
} from '../../support/mysql/accounts-on-servers.ts';
import { NEVER } from '../../support/mysql/mysqld-sandbox.ts';

describe('withdrawn access', { skip }, () => {
  const { servers, apply, settle, query } = accountsOnServers();

  /** Whether one of the two checks that follow the change ends a session that uses `a_b`. */
  async function ends(
    { user, password }: { user: string; password: string },
    change: () => Promise<unknown>,
  ): Promise<boolean> {
    const { primary } = servers();
    const client = await primary.client(user, password);
    await client.query('USE a_b');
    const use = { what: 'check', deadlineMs: 20_000, signal: NEVER };
    return await primary.server.sql.write(use, async (session) => {
      const before = await readAccess(session, []);
      await change();
      const now = await readAccess(session, before.keys());
      const own = (await listSessions(session)).find(({ id }) => id === client.threadId)!;
      client.destroy();
      return isWithdrawn(own, before, now) || isWithdrawn(own, now, now);
    });
  }

  const [all, read] = [aGrant('a_b', ['ALL']), aGrant('a_b', ['SELECT'])];
  for (const [what, from, to, isEnded] of [
    ['fewer privileges on its schema', {}, { grants: [read] }, true],
    [
      'fewer global privileges',
      { grants: [aGrant('*', ['ALL'])] },
      { grants: [aGrant('*', ['SELECT'])] },
      true,
    ],
    ['the loss of the grant option', { grants: [{ ...all, grantOption: true }] }, {}, true],
    ['the loss of its last table', { grants: [aGrant('a_b.t', ['SELECT'])] }, { grants: [] }, true],
    ['hosts that exclude it', {}, { hosts: ['10.%'] }, true],
    ['the removal of its host', { hosts: ['127.0.0.0/8', '10.%'] }, { hosts: ['10.%'] }, true],
    [
      'the removal of another host',
      { hosts: ['127.0.0.1', '10.%'] },
      { hosts: ['127.0.0.1'] },
      false,
    ],
    ['more privileges', { grants: [read] }, { grants: [all, aGrant('*', ['SELECT'])] }, false],
    ['the loss of another schema', { grants: [all, aGrant('axb', ['ALL'])] }, {}, false],
    ['a new password', {}, { password: 'another' }, false],
  ] as const)
    it(`${isEnded ? 'ends' : 'keeps'} a session after ${what}`, async () => {
      await settle(anAccount({ grants: [all], ...from }));
      assert.equal(
        await ends(anAccount(), () => settle(anAccount({ grants: [all], ...to }))),
        isEnded,
      );
    });

  it('ends a session whose removed host is kept as a definer, but no later session', async (t) => {
    await settle(anAccount({ grants: [all] }));
    await query('CREATE DEFINER = writer VIEW a_b.v AS SELECT 1');
    t.after(() => query('DROP VIEW a_b.v').then(() => query('DROP USER IF EXISTS writer')));
    const move = () => settle(anAccount({ grants: [read], hosts: ['127.0.0.%'] }));
    assert.deepEqual([await ends(anAccount(), move), await ends(anAccount(), move)], [true, false]);
  });

  it('locks the SQL accounts to which a restore in place would return access', async () => {
    const use = { what: 'restore', deadlineMs: 60_000, signal: NEVER };
    const users = ['discarded', 'leaked', 'member', 'narrowed', 'restricted', 'same', 'widened'];
    const { lockedAccounts } = await servers().primary.server.sql.write(use, async (session) => {
      const run = async (sql: string): Promise<void> => {
        for (const it of sql.split(';')) await session.execute(it);
      };
      await run(`CREATE USER ${users.map((it) => `${it} IDENTIFIED BY 'new'`)}; CREATE ROLE inner_role, outer_role;
        GRANT inner_role TO outer_role; GRANT outer_role TO member; GRANT SELECT ON a_b.* TO same, widened;
        GRANT SELECT ON *.* TO restricted; REVOKE SELECT ON axb.* FROM restricted`);
      const current = { accounts: await listAccounts(session), claims: [] };
      // This is the state at the restore point.
      await run(`ALTER USER leaked IDENTIFIED BY 'old'; ALTER USER discarded IDENTIFIED BY 'old' RETAIN CURRENT PASSWORD;
        GRANT DELETE ON a_b.t TO narrowed, inner_role; REVOKE SELECT ON a_b.* FROM widened; GRANT SELECT ON axb.* TO restricted`);
      return await lockDeleted(session, current, 'app');
    });
    assert.deepEqual(
      lockedAccounts,
      users.slice(0, -2).map((it) => `'${it}'@'%'`),
    );
    await assert.rejects(servers().primary.client('leaked', 'old'), { errno: 3118 });
  });

  it('ends the session of an account without an object only if it could grant global privileges', async () => {
    for (const option of ['', 'WITH GRANT OPTION']) {
      await query("CREATE USER by_sql IDENTIFIED BY 'pw'");
      await query(`GRANT SELECT ON *.* TO by_sql ${option}`);
      assert.equal(
        await ends({ user: 'by_sql', password: 'pw' }, () => query('DROP USER by_sql')),
        option !== '',
      );
    }
  });

  it('locks the former application account until it is named again', async () => {
    const { primary, sandbox } = servers();
    const first = sandbox.credentials.application;
    const second = { ...first, user: 'renamed', password: 'a second password' };
    for (const [from, to] of [
      [first, second],
      [second, first],
    ] as const) {
      assert.ok(await ends(from, () => primary.server.sql.ensureApplicationAccount(to)));
      await assert.rejects(primary.client(from.user, from.password), { errno: 3118 });
      await primary.client(to.user, to.password);
    }
    await settle(anAccount({ ...second, adopt: true }));
    await primary.server.sql.ensureApplicationAccount(first);
    await primary.client(second.user, second.password);
  });

  it('frees a retained schema by adoption, or when it is dropped', async () => {
    const former = { owner: { name: 'team/old', uid: 'uid-old' }, timeoutMs: 20_000 };
    const wanted = (schema: string): EnsureSchemaRequest => ({
      kind: 'ensureSchema',
      owner: OWNER,
      timeoutMs: 20_000,
      schema,
      charset: null,
      collation: null,
    });
    for (const schema of ['kept', 'gone']) await settle({ ...wanted(schema), ...former });
    await query('CREATE TABLE kept.t (id INT PRIMARY KEY)');
    assert.equal((await apply({ ...wanted('kept'), adopt: true })).problems[0]?.code, 'CONFLICT');
    await settle({ kind: 'releaseSchema', policy: 'retain', ...former });
    assert.match((await apply(wanted('kept'))).problems[0]!.message, /set spec.adopt/);
    await settle({ ...wanted('kept'), adopt: true });
    await query('TABLE kept.t');
    await query('DROP SCHEMA gone');
    await settle(wanted('gone'));
  });
});
