import assert from 'node:assert/strict';
import { it } from 'node:test';
import { declaredObjects } from '../../../support/cluster/declared-objects.ts';
import mysql from '../../../support/mysql/mysql2.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { command } from '../../../support/sites/site-user.ts';
import { TwoSites } from '../../../support/sites/two-sites.ts';

const found = await findRealMysqld();
const password = 'A-password-1';

it("an administrator's accounts survive a site switch", {
  skip: 'reason' in found && found.reason,
}, async (t) => {
  const sites = new TwoSites(false);
  t.after(() => sites.close());
  await sites.start({ east: 1, west: 1 });
  const { runtime } = sites.active;
  async function run(user: string, sql: string): Promise<unknown> {
    const login = {
      ...(await runtime.login(sites.active.name)),
      user,
      password,
      multipleStatements: true,
    };
    const session = await mysql.createConnection(login);
    return await session.query(sql).finally(() => session.destroy());
  }
  const ready = await declaredObjects(runtime, { cluster: 'east' }).user('dba', password, {
    administrator: true,
  });
  assert.equal(ready.status, 'True', ready.message);
  await run(
    'dba',
    `CREATE USER worker IDENTIFIED BY '${password}'; GRANT INSERT, DELETE ON *.* TO worker;
    CREATE TABLE t (id INT PRIMARY KEY); CREATE USER radondb_replication_link@'127.%'`,
  );
  await sites.switch();
  await runtime.eventually('a write', () => run('worker', 'REPLACE INTO t VALUES (1)'), {
    retry: true,
  });
  await assert.rejects(run('worker', 'DELETE FROM mysql.func'), { errno: 1142 });
  await assert.rejects(run('dba', 'DROP USER radondb_replication_link'), { errno: 1227 });
  await sites.standby.whole();
  await command(sites.standby, 'verify', 'east', '--site');
});
