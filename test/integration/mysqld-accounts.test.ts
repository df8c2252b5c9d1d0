/** Which accounts and schemas there are, whose they are, and what is granted. */
import assert from 'node:assert/strict';
import { before, describe, it } from 'node:test';
import {
  accountsOnServers,
  aGrant,
  anAccount,
  OWNER,
  skip,
} from '../support/mysql/accounts-on-servers.ts';
import mysql, { type Connection } from '../support/mysql/mysql2.ts';
import { NEVER, type SandboxMember } from '../support/mysql/mysqld-sandbox.ts';

describe('accounts and schemas on a real server', { skip }, () => {
  const { servers, apply, settle, query, grantsFor, usersNamed } = accountsOnServers();
  let primary: SandboxMember;
  let replica: SandboxMember;
  let root: Connection;
  before(() => {
    ({ primary, replica, root } = servers());
  });

  it('creates an account that can log in, on every host that is declared, and on replicas', async () => {
    await settle(anAccount({ hosts: ['127.0.0.1', '10.0.0.0/255.255.0.0'] }));
    assert.deepEqual([...(await usersNamed('writer'))].sort(), [
      '10.0.0.0/255.255.0.0',
      '127.0.0.1',
    ]);
    await primary.client('writer', 'a first password');
    const executed = (await primary.server.sql.content()).executed;
    assert.ok(
      await replica.server.sql.waitExecuted(executed, { deadlineMs: 20_000, signal: NEVER }),
    );
    await replica.server.sql.allowReadOnlyClients();
    await replica.client('writer', 'a first password');
  });

  it('drops the hosts that are no longer declared', async () => {
    await settle(anAccount({ hosts: ['127.0.0.1', '%'] }));
    await settle(anAccount({ hosts: ['127.0.0.1'] }));
    assert.deepEqual(await usersNamed('writer'), ['127.0.0.1']);
  });

  it('grants grow and shrink: what is no longer declared is revoked, exactly', async () => {
    await settle(
      anAccount({
        grants: [
          aGrant('a_b', ['SELECT', 'INSERT', 'SHOW VIEW'], [], true),
          aGrant('axb.t', ['DELETE']),
          aGrant('*', ['PROCESS', 'FLUSH_TABLES']),
        ],
      }),
    );
    await settle(
      anAccount({
        grants: [aGrant('a_b', ['SELECT']), aGrant('a_b.t', ['UPDATE'], ['secret', 'id'])],
      }),
    );
    assert.deepEqual(await grantsFor("writer@'%'"), [
      'GRANT USAGE ON *.* TO `writer`@`%`',
      'GRANT SELECT ON `a_b`.* TO `writer`@`%`',
      'GRANT UPDATE (`id`, `secret`) ON `a_b`.`t` TO `writer`@`%`',
    ]);
    await settle(anAccount());
    assert.deepEqual(await grantsFor("writer@'%'"), ['GRANT USAGE ON *.* TO `writer`@`%`']);
  });

  it('a schema is taken literally: _ is no wildcard, and the grant reaches it', async () => {
    await settle(anAccount({ grants: [aGrant('a_b', ['SELECT'])] }));
    const client = await primary.client('writer', 'a first password');
    await client.query('SELECT * FROM a_b.t');
    await assert.rejects(client.query('SELECT * FROM axb.t'), { errno: 1142 });
  });

  it('columns: what is not granted cannot be read', async () => {
    await settle(anAccount({ grants: [aGrant('a_b.t', ['SELECT'], ['id'])] }));
    const client = await primary.client('writer', 'a first password');
    await client.query('SELECT id FROM a_b.t');
    await assert.rejects(client.query('SELECT secret FROM a_b.t'), { errno: 1143 });
  });

  it('* reaches neither the tables of accounts nor those of the operator', async () => {
    await settle(anAccount({ grants: [aGrant('*', ['ALL'], [], true)] }));
    const client = await primary.client('writer', 'a first password');
    await client.query('SELECT * FROM a_b.t');
    await client.query('SELECT * FROM sys.version');
    for (const statement of [
      'SELECT * FROM mysql.user',
      'UPDATE mysql.user SET Super_priv = 1',
      'SELECT * FROM radondb.epoch',
      'DROP SCHEMA sys',
      'GRANT SUPER ON *.* TO CURRENT_USER()',
      'SET GLOBAL super_read_only = OFF',
      'GRANT SELECT ON mysql.* TO CURRENT_USER()',
    ])
      await assert.rejects(client.query(statement), statement);
    assert.deepEqual(await primary.server.sql.accountsThatBypassFence(), []);
    await settle(anAccount({ grants: [aGrant('*', ['SELECT'])] }));
    await settle(anAccount({ grants: [aGrant('*', ['SELECT', 'INSERT'])] }));
    await settle(anAccount({ grants: [aGrant('a_b', ['SELECT'])] }));
    assert.equal((await grantsFor("writer@'%'")).length, 2);
  });

  it('grants, roles and locks made by hand on an account of ours are taken back', async () => {
    await settle(anAccount({ grants: [aGrant('a_b', ['SELECT'])] }));
    await root.query('CREATE ROLE admins');
    await root.query("GRANT admins TO writer@'%'");
    await root.query("GRANT SUPER, CONNECTION_ADMIN ON *.* TO writer@'%' WITH GRANT OPTION");
    await root.query("ALTER USER writer@'%' ACCOUNT LOCK");
    await settle(anAccount({ grants: [aGrant('a_b', ['SELECT'])] }));
    assert.equal((await grantsFor("writer@'%'")).length, 2);
    await primary.client('writer', 'a first password');
    await root.query('DROP ROLE admins');
  });

  it('an account of somebody else is a conflict, and is not touched', async () => {
    await root.query("CREATE USER writer@'%' IDENTIFIED BY 'theirs'");
    const foreign = await apply(anAccount({ hosts: ['127.0.0.1', '%'] }));
    assert.equal(foreign.done, false);
    assert.deepEqual(foreign.changes, []);
    assert.deepEqual(
      foreign.problems.map(({ code }) => code),
      ['CONFLICT'],
    );
    await primary.client('writer', 'theirs');
    await apply({ kind: 'releaseAccount', owner: OWNER, timeoutMs: 20_000, policy: 'drop' });
    await primary.client('writer', 'theirs');
    await root.query("DROP USER writer@'%'");
    await settle(anAccount());
    const second = await apply(anAccount({ owner: { name: 'other/app', uid: 'uid-2' } }));
    assert.match(second.problems[0]?.message ?? '', /declared by shop\/app/u);
  });

  it('is dropped or retained; what is retained goes back to an owner of the same name only', async () => {
    const release = { kind: 'releaseAccount', owner: OWNER, timeoutMs: 20_000 } as const;
    await settle(anAccount({ hosts: ['%', '10.%'] }));
    await settle({ ...release, policy: 'retain' });
    await primary.client('writer', 'a first password');
    const other = await apply(anAccount({ owner: { name: 'other/app', uid: 'uid-2' } }));
    assert.match(other.problems[0]?.message ?? '', /was kept when shop\/app was deleted/u);
    const renewed = { name: OWNER.name, uid: 'uid-3' };
    await settle(anAccount({ owner: renewed }));
    await settle({ ...release, policy: 'drop' });
    assert.deepEqual(await usersNamed('writer'), ['%'], 'it has another uid by now');
    await settle({ ...release, owner: renewed, policy: 'drop' });
    assert.deepEqual(await usersNamed('writer'), []);
  });

  it('a grant on a table that is not there waits; the rest is done', async () => {
    const request = anAccount({
      grants: [aGrant('axb.later', ['UPDATE']), aGrant('a_b', ['SELECT'])],
    });
    const answer = await apply(request);
    assert.equal(answer.done, false);
    assert.deepEqual(
      answer.problems.map(({ code, field }) => [code, field]),
      [['WAITING', 'grants[0]']],
    );
    const client = await primary.client('writer', 'a first password');
    await client.query('SELECT * FROM a_b.t');
    await root.query('CREATE TABLE axb.later (id INT PRIMARY KEY)');
    await settle(request);
    await root.query('DROP TABLE axb.later');
    await settle(anAccount());
    assert.equal((await grantsFor("writer@'%'")).length, 1);
  });

  it('says everything that is wrong at once, and does nothing', async () => {
    const answer = await apply(
      anAccount({
        user: 'root',
        hosts: ['%', "'; DROP"],
        password: 'with a line break\n',
        grants: [aGrant('*', ['SUPER']), aGrant('mysql', ['ALL']), aGrant('x.t', ['EVENT'])],
      }),
    );
    assert.deepEqual(
      answer.problems.map(({ code, field }) => `${code} ${field}`),
      [
        'REFUSED user',
        'REFUSED hosts[1]',
        'REFUSED password',
        'REFUSED grants[0].privileges[0]',
        'REFUSED grants[1].privileges[0]',
        'REFUSED grants[2].privileges[0]',
      ],
    );
  });

  it('names the session that keeps a schema from being dropped', async () => {
    const request = { owner: { name: 'shop/held', uid: 'uid-held' }, timeoutMs: 20_000 };
    const drop = { ...request, kind: 'releaseSchema', policy: 'drop' } as const;
    await settle({
      ...request,
      kind: 'ensureSchema',
      schema: 'held',
      charset: null,
      collation: null,
    });
    for (const sql of ['CREATE TABLE held.t (n INT PRIMARY KEY)', 'BEGIN', 'TABLE held.t'])
      await root.query(sql);
    const { problems } = await apply(drop);
    await root.query('COMMIT');
    assert.match(problems[0].message, new RegExp(`locked by session ${root.threadId} of \\w+@`));
    await settle(drop);
  });

  it('makes schemas with charset and collation, changes them, keeps and drops them', async () => {
    const wanted = {
      kind: 'ensureSchema',
      owner: OWNER,
      timeoutMs: 20_000,
      schema: 'a "schema`; -- 100%',
      charset: 'utf8mb4',
      collation: 'utf8mb4_bin',
    } as const;
    const release = { kind: 'releaseSchema', owner: OWNER, timeoutMs: 20_000 } as const;
    const defaults = async () =>
      (
        await query(
          `SELECT DEFAULT_COLLATION_NAME AS c FROM information_schema.SCHEMATA WHERE SCHEMA_NAME = ${mysql.escape(wanted.schema)}`,
        )
      ).map((row) => row['c']);
    await settle(wanted);
    assert.deepEqual(await defaults(), ['utf8mb4_bin']);
    await settle({ ...wanted, charset: 'latin1', collation: null });
    assert.deepEqual(await defaults(), ['latin1_swedish_ci']);
    await settle({ ...release, policy: 'retain' });
    const other = await apply({ ...wanted, owner: { name: 'other/app', uid: 'uid-2' } });
    assert.equal(other.problems[0]?.code, 'CONFLICT');
    await settle({ ...wanted, owner: { name: OWNER.name, uid: 'uid-3' } });
    await settle({ ...release, policy: 'drop' });
    assert.equal((await defaults()).length, 1, 'it has another uid by now');
    await settle({ ...release, owner: { name: OWNER.name, uid: 'uid-3' }, policy: 'drop' });
    assert.deepEqual(await defaults(), []);
    const wrong = await apply({ ...wanted, charset: 'latin1', collation: 'utf8mb4_bin' });
    assert.equal(wrong.problems[0]?.field, 'collation');
    const foreign = await apply({ ...wanted, schema: 'axb' });
    assert.equal(foreign.problems[0]?.code, 'CONFLICT');
  });
});
