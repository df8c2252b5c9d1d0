import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { describe, it } from 'node:test';
import { personalUserName } from '@radondb/api';
import {
  overdueSessions,
  passwordHashOf,
  planExpiry,
  readPolicies,
  refuseExpired,
  renderStatement,
} from '@radondb/mysql/accounts';
import { Sessions } from '@radondb/mysql/client';
import { expiredAccounts } from '../../../agent/src/features/accounts/expired-accounts.ts';
import {
  accountsOnServers,
  aGrant,
  anAccount,
  OWNER,
  skip,
} from '../../support/mysql/accounts-on-servers.ts';
import { DISCONNECTED } from '../../support/mysql/disconnected.ts';
import { eventually } from '../../support/wait.ts';

const NOW = 1_000_000;
const PASSWORD = 'a first password';
const RELEASE = {
  kind: 'releaseAccount',
  owner: OWNER,
  timeoutMs: 20_000,
  policy: 'drop',
} as const;
const aPolicy = (more = {}) => ({ expiresAtMs: NOW + 1, audit: null, person: null, ...more });

describe('the policy of an account', { skip }, () => {
  const { servers, apply, settle, query, usersNamed, gaps, log } = accountsOnServers(() => NOW);
  const logIn = async (member = servers().primary, password = PASSWORD) => {
    const session = await member.client('writer', password);
    await session.query('DO 1');
    return session;
  };
  const policies = () => readPolicies({ rows: query });

  it('locks the account while a member would ignore it, but not for one that is silent later', async () => {
    await settle(anAccount());
    const session = await logIn();
    const account = anAccount({ policy: aPolicy() });
    gaps.unconfirmed = ['demo-2'];
    assert.match((await apply(account)).problems[0].message, /locked until .* demo-2/);
    await assert.rejects(session.query('DO 1'), DISCONNECTED);
    await assert.rejects(logIn(), /Account is locked/);
    gaps.unconfirmed = [];
    await settle(account);
    gaps.unconfirmed = ['demo-2'];
    await settle(account);
    await logIn();
    gaps.older = ['demo-2'];
    assert.equal((await apply(account)).done, false);
    await assert.rejects(logIn(), /Account is locked/);
    [gaps.older, gaps.unconfirmed] = [[], []];
  });

  it('is stored first, and the account waits until every member audits', async () => {
    const account = anAccount({ policy: aPolicy({ audit: 'WithValues' }) });
    gaps.notAuditing = ['demo-1'];
    assert.match((await apply(account)).problems[0].message, /auditing has started on demo-1/);
    assert.equal((await policies())[0].audit, 'WithValues');
    assert.deepEqual(await usersNamed('writer'), []);
    gaps.notAuditing = [];
    await settle(account);
    await logIn();
    await settle(RELEASE);
    assert.deepEqual(await policies(), []);
  });

  it('keeps an expired account locked, until the time is changed or removed', async () => {
    for (const later of [{ policy: aPolicy() }, {}]) {
      await settle(anAccount({ policy: aPolicy({ expiresAtMs: NOW }) }));
      await assert.rejects(logIn(), /Account is locked/);
      await settle(anAccount(later));
      await logIn();
    }
    assert.deepEqual(await policies(), []);
  });

  it('cannot be set for the account of another owner', async () => {
    await settle(anAccount());
    const owner = { name: 'shop/other', uid: 'uid-2' };
    const answer = await apply(anAccount({ owner, policy: aPolicy({ expiresAtMs: 1 }) }));
    assert.equal(answer.problems[0].code, 'CONFLICT');
    assert.deepEqual(await policies(), []);
  });

  it('cannot be changed by the account, and outlasts a change of its attributes', async () => {
    const policy = aPolicy({ person: "o'hara \\ é" });
    await settle(anAccount({ policy, grants: [aGrant('*', ['ALL'])] }));
    const session = await logIn();
    for (const sql of ['DELETE FROM', 'DROP TABLE', 'TABLE'])
      await assert.rejects(session.query(`${sql} radondb.account_policy`), /denied/);
    await session.query(
      `ALTER USER CURRENT_USER() IDENTIFIED BY 'mine' ATTRIBUTE '{"radondb": null}'`,
    );
    await settle(RELEASE);
    assert.deepEqual(await policies(), [
      { ...policy, user: 'writer', uid: OWNER.uid, expiresAtMs: 0 },
    ]);
    await query('DROP USER writer');
  });

  it('is enforced on a read-only replica without a write, beside init_connect', async () => {
    const { replica, sandbox } = servers();
    const rows = (sql) => replica.server.sql.rows('test', sql);
    const state = () =>
      rows('SELECT @@GLOBAL.gtid_executed, @@GLOBAL.init_connect, @@GLOBAL.super_read_only');
    await settle(anAccount({ policy: aPolicy() }));
    await replica.server.sql.allowReadOnlyClients();
    const [{ done }] = await query('SELECT @@GLOBAL.gtid_executed AS done');
    await rows(`DO WAIT_FOR_EXECUTED_GTID_SET('${done}', 4)`);
    await eventually('the account has replicated', () => logIn(replica).catch(() => null));
    await rows(`SET GLOBAL init_connect = "SET @greeting = 'grüß; dich'"`);
    const before = await state();
    for (const _twice of [1, 2]) await refuseExpired({ rows }, NOW + 1);
    await assert.rejects(logIn(replica), { errno: 1184 });
    const other = await replica.client('app', sandbox.credentials.application.password);
    assert.match(JSON.stringify(await other.query('SELECT @greeting')), /grüß; dich/);
    await refuseExpired({ rows }, NOW);
    await logIn(replica);
    assert.deepEqual(await state(), before);
  });

  it('ends the session of a personal account whose policy a member has never seen', async () => {
    const user = personalUserName('alice', randomUUID());
    await settle(anAccount({ user, policy: aPolicy({ person: 'alice' }) }));
    await servers().primary.client(user, PASSWORD);
    const overdue = async () =>
      (await overdueSessions({ rows: query }, await refuseExpired({ rows: query }, NOW))).map(
        (it) => it.user,
      );
    assert.deepEqual(await overdue(), []);
    await settle(RELEASE);
    assert.deepEqual(await overdue(), [user]);
  });

  it('is changed and ended although the account has erased its owner', async () => {
    await settle(anAccount({ policy: aPolicy() }));
    const erase = `ALTER USER CURRENT_USER() IDENTIFIED BY 'mine' ATTRIBUTE '{"radondb": null}'`;
    await (await logIn()).query(erase);
    const answer = await apply(anAccount({ policy: aPolicy({ audit: 'WithValues' }) }));
    assert.equal(answer.problems[0].code, 'CONFLICT');
    assert.equal((await policies())[0].audit, 'WithValues');
    await settle(RELEASE);
    assert.equal((await policies())[0].expiresAtMs, 0);
    await query('DROP USER writer');
  });

  it('names a member that has an existing account, but not its new policy', async () => {
    gaps.behind = ['demo-reader-0'];
    await settle(anAccount({ policy: aPolicy() }));
    const changed = anAccount({ policy: aPolicy({ audit: 'WithValues' }), password: 'second' });
    for (const _twice of [1, 2])
      assert.match((await apply(changed)).problems[0].message, /on demo-reader-0/);
    await logIn(undefined, 'second');
    gaps.behind = [];
    await settle(changed);
  });

  it('is enforced while the lock of another account is blocked', async () => {
    const { primary, sandbox } = servers();
    const owner = { name: 'shop/a', uid: 'a' };
    await settle(anAccount({ user: 'a', owner, policy: aPolicy() }));
    await settle(anAccount({ policy: aPolicy({ expiresAtMs: NOW + 2 }) }));
    const session = await logIn();
    const sql = new Sessions({ ...primary.config.listen.admin, ...sandbox.credentials.agent });
    const stop = new AbortController();
    let nowMs = NOW + 1;
    const context = {
      ...{ sql, log, clock: { unixMs: () => nowMs }, disconnections: { record() {} } },
      view: { role: () => ({ name: 'primary' }) },
    };
    await query('FLUSH TABLES WITH READ LOCK');
    const runs = Promise.allSettled(expiredAccounts().map((it) => it.run(stop.signal, context)));
    await using _cleanUp = {
      async [Symbol.asyncDispose]() {
        stop.abort();
        await query('UNLOCK TABLES');
        await runs;
        sql.close();
        await query("SET GLOBAL init_connect = ''");
        await settle({ ...RELEASE, owner });
      },
    };
    await eventually('the lock is blocked', async () =>
      (await query('SHOW PROCESSLIST')).some(({ Info }) => /^ALTER USER/.test(Info)),
    );
    nowMs += 1;
    await assert.rejects(session.query('DO SLEEP(20)'), DISCONNECTED);
    await assert.rejects(logIn(), { errno: 1184 });
  });

  it('accepts the hash that a client has computed', async () => {
    for (const password of ['x', 'p'.repeat(32), 'ü'.repeat(43)]) {
      await settle(anAccount({ password: passwordHashOf(password), isHashed: true }));
      await logIn(undefined, password);
      await assert.rejects(logIn(undefined, passwordHashOf(password)), /Access denied/);
    }
  });

  it('locks an account after failed logins on one member, until the lockout is changed', async () => {
    const account = anAccount({ lockout: { failedLogins: 2, days: 1 } });
    await settle(account);
    await logIn();
    await assert.rejects(logIn(undefined, 'wrong'), /Access denied/);
    await assert.rejects(logIn(undefined, 'wrong'), /blocked for 1 day/);
    await settle(account);
    await assert.rejects(logIn(), /blocked for 1 day/);
    await logIn(servers().replica);
    await settle(anAccount());
    await logIn();
  });

  it('keeps a lockout that was set with SQL', async () => {
    await settle(anAccount());
    await query('ALTER USER writer FAILED_LOGIN_ATTEMPTS 1 PASSWORD_LOCK_TIME 1');
    await settle(anAccount());
    await assert.rejects(logIn(undefined, 'wrong'), /blocked for 1 day/);
  });

  it('keeps a policy that was extended after the member had seen it expired', async () => {
    const account = anAccount({ policy: aPolicy() });
    await settle(account);
    await query('DROP USER writer');
    const [stored] = await policies();
    const stale = await planExpiry({ rows: query }, { ...stored, expiresAtMs: NOW });
    assert.equal(stale.length, 1);
    await settle(account);
    await query(renderStatement(stale[0], 'shown'));
    assert.deepEqual(await policies(), [stored]);
  });
});
