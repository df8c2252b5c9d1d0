import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { GLOBAL_PRIVILEGES } from '@radondb/api/v1';
import { observeAccounts, readBinlogAccounts, readMarkedAccounts } from '@radondb/mysql/accounts';
import { withdrawBinlogAccess } from '../../../agent/src/features/backup/restore/accounts.ts';
import { allowedGrants } from '../../../lib/migration/src/accounts/allowed-grants.ts';
import { objectKey } from '../../../lib/migration/src/accounts/source-accounts.ts';
import { checkPrivileges } from '../../../lib/migration/src/check/server-rules.ts';
import { MIGRATION_PRIVILEGES, SNAPSHOT_PRIVILEGES } from '../../support/binlog/binlog-cluster.ts';
import {
  accountsOnServers,
  aGrant,
  anAccount,
  OWNER,
  skip,
} from '../../support/mysql/accounts-on-servers.ts';
import mysql from '../../support/mysql/mysql2.ts';
import { NEVER } from '../../support/mysql/mysqld-sandbox.ts';

describe('binlog access', { skip }, () => {
  const { servers, settle, grantsFor } = accountsOnServers();
  const write = (work) =>
    servers().primary.server.sql.write({ what: 'test', deadlineMs: 20_000, signal: NEVER }, work);
  const entitled = async () => (await write(readBinlogAccounts)).map(({ user }) => user);
  /** Resolves to the number of the error, or to 0. */
  const logIn = async (t) => {
    const { password } = anAccount();
    const address = servers().primary.config.listen.mysql;
    const connection = await mysql.createConnection({ ...address, user: 'writer', password });
    t.after(() => connection.destroy());
    return (sql) =>
      connection.query(sql).then(
        () => 0,
        ({ errno }) => errno,
      );
  };
  const reader = { grants: [aGrant('*', SNAPSHOT_PRIVILEGES)] };
  const assertWithdrawn = async () => {
    assert.deepEqual(await entitled(), []);
    assert.doesNotMatch((await grantsFor('writer')).join('\n'), /^GRANT .* ON `mysql`/m);
  };

  it('comes and goes with the field, without REPLICATION SLAVE', async () => {
    await settle(anAccount({ binlogAccess: true }));
    assert.deepEqual(await entitled(), ['writer']);
    assert.deepEqual(await grantsFor('writer'), [
      'GRANT REPLICATION CLIENT ON *.* TO `writer`@`%`',
      'GRANT SELECT ON `mysql`.`func` TO `writer`@`%`',
      'GRANT SELECT ON `radondb`.`epoch` TO `writer`@`%`',
    ]);
    await settle(anAccount({ ...reader, binlogAccess: true }));
    await settle(anAccount(reader));
    await assertWithdrawn();
    assert.doesNotMatch((await grantsFor('writer')).join(), /REPLICATION/);
  });

  it("allows a snapshot, and does not show the members' password", async (t) => {
    await settle(anAccount({ ...reader, binlogAccess: true }));
    const run = await logIn(t);
    for (const sql of [
      ...['FLUSH TABLES WITH READ LOCK', 'SHOW BINARY LOG STATUS', 'UNLOCK TABLES'],
      ...['LOCK TABLES a_b.t READ', 'SELECT * FROM a_b.t', 'UNLOCK TABLES'],
      'SELECT * FROM mysql.user',
    ])
      assert.equal(await run(sql), 0, sql);
    assert.equal(await run('SELECT * FROM mysql.slave_master_info'), 1142);
    assert.equal(await run('SHOW BINLOG EVENTS'), 1227);
  });

  it('gives a migration every privilege but the one that the endpoint stands in for', async () => {
    const missing = async (binlogAccess) => {
      await settle(anAccount({ grants: [aGrant('*', MIGRATION_PRIVILEGES)], binlogAccess }));
      const grants = [...(await grantsFor('writer')), 'GRANT REPLICATION SLAVE ON *.* TO writer'];
      return checkPrivileges({ account: 'writer@%', grants, preparedXa: 0 })[0]?.message;
    };
    assert.match(await missing(false), /lacks REPLICATION CLIENT ON \*\.\* and SELECT ON `mysql`/);
    assert.equal(await missing(true), undefined);
  });

  it('cannot be taken by an account with every privilege that can be declared', async (t) => {
    await settle(anAccount({ grants: [aGrant('*', ['ALL', ...GLOBAL_PRIVILEGES], [], true)] }));
    const run = await logIn(t);
    assert.equal(await run('GRANT SELECT ON mysql.func TO writer'), 1142);
    assert.equal(await run('GRANT SELECT (name) ON mysql.func TO writer'), 1142);
    assert.equal(await run('GRANT SELECT ON mysql.* TO writer'), 1044);
    // This is why the entitlement is not an attribute.
    const attribute = `ATTRIBUTE '{"radondb": {"binlog": true}}'`;
    assert.equal(await run(`ALTER USER writer IDENTIFIED BY 'other' ${attribute}`), 0);
    assert.equal(await run("UPDATE mysql.tables_priv SET User = 'writer'"), 1142);
    assert.deepEqual(await entitled(), []);
  });

  it('cannot be passed on, and ends if the account hides from its MysqlUser', async (t) => {
    await settle(anAccount({ grants: [aGrant('a_b', ['ALL'], [], true)], binlogAccess: true }));
    const run = await logIn(t);
    assert.equal(await run('GRANT SELECT ON mysql.func TO writer'), 1142);
    for (const owner of [null, 'shop/*', OWNER.name]) {
      const attribute = JSON.stringify({ radondb: { owner } });
      await run(`ALTER USER writer IDENTIFIED BY 'other' ATTRIBUTE '${attribute}'`);
      assert.deepEqual(await entitled(), owner === OWNER.name ? ['writer'] : []);
    }
  });

  it('is not retained, and a new MysqlUser gets it back', async () => {
    const account = anAccount({ ...reader, binlogAccess: true });
    await settle(account);
    await settle({ kind: 'releaseAccount', owner: OWNER, timeoutMs: 20_000, policy: 'retain' });
    await assertWithdrawn();
    await settle(account);
    assert.deepEqual(await entitled(), ['writer']);
  });

  it('is withdrawn by the check of the accounts, together with a lock', async () => {
    await settle(anAccount({ ...reader, binlogAccess: true }));
    const [listed] = (await write(readMarkedAccounts)).accounts;
    assert.equal(listed.binlog, true);
    const change = { locked: true, revoke: [], withdrawBinlog: true };
    await settle({ ...listed, kind: 'restrictAccount', timeoutMs: 20_000, ...change });
    await assertWithdrawn();
    assert.equal((await write(readMarkedAccounts)).accounts[0].locked, true);
  });

  it('is withdrawn from restored data', async () => {
    await settle(anAccount({ ...reader, binlogAccess: true }));
    await write(withdrawBinlogAccess);
    await assertWithdrawn();
  });

  it('does not come along with a migrated account', async () => {
    await settle(anAccount({ binlogAccess: true }));
    const [{ grants }] = await write((it) => observeAccounts(it, { user: null, uid: OWNER.uid }));
    const { kept, removed } = allowedGrants(grants, {
      objects: new Set([objectKey('mysql', 'func')]),
    });
    assert.deepEqual(
      kept.map(({ privilege }) => privilege),
      ['REPLICATION CLIENT'],
    );
    assert.deepEqual(removed, ['SELECT on mysql']);
  });
});
