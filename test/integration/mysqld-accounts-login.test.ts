/** How a declared account logs in: password, TLS, limits, also after a failover in the middle. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { before, describe, it } from 'node:test';
import { Accounts } from '@radondb/mysql/accounts';
import {
  accountsOnServers,
  aGrant,
  anAccount,
  skip,
} from '../support/mysql/accounts-on-servers.ts';
import mysql from '../support/mysql/mysql2.ts';
import {
  eventually,
  type MysqldSandbox,
  NEVER,
  type SandboxMember,
} from '../support/mysql/mysqld-sandbox.ts';

describe('logging in to declared accounts on a real server', { skip }, () => {
  let nowMs = 1_000_000;
  const { servers, apply, settle, grantsFor, log, logged } = accountsOnServers(() => nowMs);
  let sandbox: MysqldSandbox;
  let primary: SandboxMember;
  let replica: SandboxMember;
  before(() => {
    ({ sandbox, primary, replica } = servers());
  });

  it('rotates a password while clients go on; the former one is valid for a while', async () => {
    await settle(anAccount({ grants: [aGrant('a_b', ['SELECT'])] }));
    const living = await primary.client('writer', 'a first password');
    const second = anAccount({
      password: 'a second password',
      keepOldPasswordSeconds: 60,
      grants: [aGrant('a_b', ['SELECT'])],
    });
    const answer = await settle(second);
    assert.equal(answer.oldPasswordUntilMs, nowMs + 60_000);
    await living.query('SELECT * FROM a_b.t');
    await primary.client('writer', 'a first password');
    await primary.client('writer', 'a second password');
    nowMs += 61_000;
    assert.equal((await settle(second)).oldPasswordUntilMs, null);
    await living.query('SELECT * FROM a_b.t');
    await assert.rejects(primary.client('writer', 'a first password'), { errno: 1045 });
    await primary.client('writer', 'a second password');
  });

  it('the next rotation ends the password before the last', async () => {
    const kept = { keepOldPasswordSeconds: 60 };
    await settle(anAccount({ ...kept, password: 'one' }));
    await settle(anAccount({ ...kept, password: 'two' }));
    await settle(anAccount({ ...kept, password: 'three' }));
    await assert.rejects(primary.client('writer', 'one'), { errno: 1045 });
    await primary.client('writer', 'two');
    await primary.client('writer', 'three');
    await settle(anAccount({ password: 'four' }));
    await assert.rejects(primary.client('writer', 'three'), { errno: 1045 });
    await assert.rejects(primary.client('writer', 'two'), { errno: 1045 });
  });

  it('a password that was changed past the declaration is set again', async () => {
    await settle(anAccount());
    const client = await primary.client('writer', 'a first password');
    await client.query("ALTER USER USER() IDENTIFIED BY 'of my own'");
    await settle(anAccount());
    await primary.client('writer', 'a first password');
    await assert.rejects(primary.client('writer', 'of my own'), { errno: 1045 });
  });

  it('requires TLS where it is declared, and no longer where it is not', async () => {
    const withTls = async () => {
      const ca = await readFile(sandboxCa(primary), 'utf8');
      const connection = await mysql.createConnection({
        ...primary.config.listen.mysql,
        user: 'writer',
        password: 'a first password',
        ssl: { ca, checkServerIdentity: () => undefined } as mysql.SslOptions,
      });
      await connection.end();
    };
    await settle(anAccount({ tls: { require: 'ssl', issuer: null, subject: null } }));
    await assert.rejects(primary.client('writer', 'a first password'), { errno: 1045 });
    await withTls();
    await settle(
      anAccount({ tls: { require: 'x509', issuer: '/CN=a "CA"', subject: "/CN=it's" } }),
    );
    await assert.rejects(withTls(), { errno: 1045 });
    await settle(anAccount({ tls: { require: 'x509', issuer: null, subject: null } }));
    await assert.rejects(withTls(), { errno: 1045 });
    await settle(anAccount());
    await primary.client('writer', 'a first password');
  });

  it('limits what an account uses', async () => {
    const limits = {
      queriesPerHour: 1_000,
      updatesPerHour: 100,
      connectionsPerHour: 10,
      userConnections: 1,
    };
    await settle(anAccount({ limits }));
    const first = await primary.client('writer', 'a first password');
    await assert.rejects(primary.client('writer', 'a first password'), { errno: 1226 });
    await settle(anAccount());
    await primary.client('writer', 'a first password');
    await first.end();
  });

  it('goes on after a failover in the middle: the next primary is asked the same', async () => {
    const request = anAccount({
      password: 'a second password',
      keepOldPasswordSeconds: 60,
      grants: [aGrant('*', ['SELECT']), aGrant('a_b', ['INSERT'])],
    });
    await settle(anAccount());
    for (let statements = 1; statements < 40; statements += 1) {
      let left = statements;
      const dying = new Accounts({
        write: (options, work) =>
          primary.server.sql.write(options, (session) =>
            work({
              rows: (sql) => session.rows(sql),
              execute: async (sql) => {
                if (left === 0) throw new Error('the primary died');
                left -= 1;
                return await session.execute(sql);
              },
            }),
          ),
        ownUsers: [],
        clock: { monotonicMs: () => performance.now(), unixMs: () => nowMs },
        log,
      });
      try {
        await dying.apply(request, NEVER);
      } catch (error) {
        assert.match(String(error), /the primary died/u);
        await settle(request);
        await primary.client('writer', 'a first password');
        await primary.client('writer', 'a second password');
        assert.equal((await grantsFor("writer@'%'")).length, 4);
        await settle(anAccount({ keepOldPasswordSeconds: 0 }));
        continue;
      }
      assert.ok(statements > 5);
      return;
    }
    assert.fail('it never came to an end');
  });

  it('waits while nobody acknowledges: else nobody could log in, not even the replica that comes back', async () => {
    assert.ok(await replica.server.sql.stopReceiver(20_000));
    await eventually('the primary has noticed', async () => {
      const { semiSync } = await primary.server.sql.observe();
      return semiSync.sourceClients === 0;
    });
    await assert.rejects(apply(anAccount()), { code: 'TIMEOUT', message: /0 of 1/u });
    const { user, password } = sandbox.credentials.application;
    await primary.client(user, password);
    await replica.server.sql.follow(primary.source, { acknowledge: true });
    await eventually('the replica is back', async () => {
      const { semiSync } = await primary.server.sql.observe();
      return semiSync.sourceClients === 1;
    });
    await settle(anAccount());
    await primary.client('writer', 'a first password');
  });

  it('no password stands in a log line or in the answer', () => {
    assert.ok(logged.length > 10);
    assert.doesNotMatch(JSON.stringify(logged), /a (?:first|second) password/u);
  });
});

function sandboxCa(member: SandboxMember): string {
  return member.config.tls.caFile;
}
