import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { quote } from '@radondb/mysql/client';
import type { Connection } from 'mysql2/promise';
import {
  findRealMysqld,
  type MysqldSandbox,
  NEVER,
  openMysqldSandbox,
  type SandboxMember,
} from '../support/mysql/mysqld-sandbox.ts';

const SCHEMA_DENIED = 1044;
const ACCESS_DENIED = 1045;
const TABLE_DENIED = 1142;
const NEEDS_PRIVILEGE = 1227;
const NEEDS_PRIVILEGES = 6038;

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;

describe('the account of applications', { skip }, () => {
  let sandbox: MysqldSandbox;
  let primary: SandboxMember;
  let app: Connection;
  before(async () => {
    assert.ok('installation' in found);
    sandbox = await openMysqldSandbox(found.installation);
    [primary] = (await sandbox.cluster(['primary'])) as [SandboxMember];
    const { user, password } = sandbox.credentials.application;
    app = await primary.client(user, password);
  });
  after(async () => await sandbox?.close());

  it('works in schemas of its own, which it may create', async () => {
    await app.query('CREATE TABLE shop.orders (id INT PRIMARY KEY)');
    await app.query('INSERT INTO shop.orders VALUES (1)');
    await app.query('CREATE DATABASE another');
    await app.query('CREATE TABLE another.t (id INT PRIMARY KEY)');
    await app.query('DROP DATABASE another');
  });

  for (const [statement, errno] of [
    ['SET GLOBAL offline_mode=OFF', NEEDS_PRIVILEGE],
    ['SET GLOBAL rpl_semi_sync_source_enabled=OFF', NEEDS_PRIVILEGE],
    ['SET PERSIST max_connections=7', NEEDS_PRIVILEGE],
    ['SET SESSION sql_log_bin=0', NEEDS_PRIVILEGE],
    ['SELECT * FROM mysql.user', TABLE_DENIED],
    ['CREATE TABLE mysql.t (id INT)', TABLE_DENIED],
    ['UPDATE radondb.epoch SET epoch=99', TABLE_DENIED],
    ['SELECT * FROM radondb.epoch', TABLE_DENIED],
    ['DROP SCHEMA radondb', SCHEMA_DENIED],
    ['DROP SCHEMA sys', SCHEMA_DENIED],
    ["CREATE USER mallory@'%'", NEEDS_PRIVILEGE],
    ['GRANT ALL ON *.* TO CURRENT_USER()', ACCESS_DENIED],
    ['STOP REPLICA', NEEDS_PRIVILEGE],
    ['RESET BINARY LOGS AND GTIDS', NEEDS_PRIVILEGE],
    ["SET gtid_next='AUTOMATIC:radondb'", NEEDS_PRIVILEGES],
  ] as const) {
    it(`may not: ${statement}`, async () => {
      await assert.rejects(app.query(statement), { errno, message: /denied/ });
    });
  }

  it('is written once, and again only when the password changes', async () => {
    const { application } = sandbox.credentials;
    const before_ = (await primary.server.sql.content()).executed.toString();
    await primary.server.sql.ensureApplicationAccount(application);
    assert.equal((await primary.server.sql.content()).executed.toString(), before_);
    const changed = { ...application, password: 'another one' };
    await primary.server.sql.ensureApplicationAccount(changed);
    const after_ = (await primary.server.sql.content()).executed.toString();
    assert.notEqual(after_, before_);
    await assert.rejects(primary.client(application.user, application.password), { errno: 1045 });
    await primary.client(application.user, changed.password);
  });

  it('accepts both passwords during a rotation, and no other', async () => {
    const { sql } = primary.server;
    const executed = async () => String((await sql.content()).executed);
    const accepts = async (passwords: object): Promise<string> => {
      await sql.ensureApplicationAccount({ ...sandbox.credentials.application, ...passwords });
      let accepted = '';
      for (const password of 'abc')
        accepted += await primary.client(sandbox.credentials.application.user, password).then(
          () => password,
          () => '',
        );
      return accepted;
    };
    assert.equal(await accepts({ password: 'a' }), 'a');
    assert.equal(await accepts({ password: 'a', nextPassword: 'b' }), 'ab');
    const staged = await executed();
    assert.equal(await accepts({ password: 'b', previousPassword: 'a' }), 'ab');
    assert.equal(await executed(), staged);
    assert.equal(await accepts({ password: 'b', previousPassword: 'a', nextPassword: 'c' }), 'bc');
    assert.equal(await accepts({ password: 'b', nextPassword: 'a' }), 'ab');
    assert.equal(await accepts({ password: 'a' }), 'a');
  });

  it('of a released agent stops expiring, and keeps its own password until a rotation', async () => {
    const { sql } = primary.server;
    const account = { ...sandbox.credentials.application, user: 'released' };
    const use = { what: 'test', deadlineMs: 20_000, signal: NEVER };
    await sql.ensureApplicationAccount(account);
    await sql.write(use, async (session) => {
      await session.execute('SET GLOBAL password_history=5, password_require_current=ON');
      const asReleased = `PASSWORD EXPIRE DEFAULT PASSWORD HISTORY DEFAULT ATTRIBUTE '{"radondb":{"stored":null}}'`;
      await session.execute(`ALTER USER released ${asReleased}`);
      for (const password of [account.password, 'its own'])
        await session.execute(`ALTER USER released IDENTIFIED BY ${quote(password)}`);
    });
    await sql.ensureApplicationAccount(account);
    await primary.client('released', account.password);
    const [rows] = await (await primary.client('released', 'its own')).query(
      'SHOW CREATE USER CURRENT_USER()',
    );
    assert.match(JSON.stringify(rows), /PASSWORD EXPIRE NEVER/);
    await sql.ensureApplicationAccount({ ...account, password: 'rotated' });
    for (const password of [account.password, 'its own'])
      await assert.rejects(primary.client('released', password), { errno: ACCESS_DENIED });
  });

  it('is told from accounts that could pass the fence', async () => {
    assert.deepEqual(await primary.server.sql.accountsThatBypassFence(), []);
  });
});
