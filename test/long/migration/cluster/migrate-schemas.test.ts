/** A cluster migrates chosen schemas, one under a new name, and cannot compare one table at first. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { adminOf } from '../../../support/cluster/agent-login.ts';
import { addressOf, clusterOf, MigrationDemo } from '../../../support/migration/migration-demo.ts';
import { MIGRATOR, query, SourceServer } from '../../../support/migration/migration-source.ts';
import { serverOfSeries } from '../../../support/mysql/mysql-series.ts';

const EMPTY = 'CREATE TABLE radondb.unused (id INT PRIMARY KEY)';
const DATA = `CREATE DATABASE radondb; CREATE DATABASE logs; CREATE TABLE logs.t (a INT) ENGINE = MyISAM;
  CREATE TABLE radondb.counter (id INT PRIMARY KEY, n BIGINT); INSERT INTO radondb.counter VALUES (1, 0);
  CREATE TRIGGER shop.tally AFTER INSERT ON shop.digits FOR EACH ROW UPDATE radondb.counter SET n = n + 1;
  ${EMPTY};
  CREATE USER web IDENTIFIED WITH sha256_password BY 'web-password'; GRANT ALL ON radondb.* TO web`;
const HASHED = `SELECT COUNT_FETCH AS n FROM performance_schema.table_io_waits_summary_by_table
  WHERE OBJECT_SCHEMA = 'shop' AND OBJECT_NAME = 'items'`;

for (const [series, replicas] of [
  ['5.7', 1],
  ['8.4', 2],
] as const) {
  const { installation, skip } = await serverOfSeries(series);
  await it(`${series}: migrates radondb under a new name, without logs`, { skip }, async (t) => {
    const demo = new MigrationDemo();
    const source = new SourceServer(installation, demo.folder);
    t.after(async () => {
      await source.kill();
      await demo.close();
    });
    await source.create();
    await source.sql(DATA);
    const { host, port } = source;
    const migrate = { host, port, credentialsSecret: 'source', tls: 'Disabled' };
    const schemas = { exclude: ['Logs'], renameRadondbTo: 'data' };
    const select = (exclude) => demo.patch({ bootstrap: { migrate: { schemas: { exclude } } } });
    const spec = { replicas, bootstrap: { migrate: { ...migrate, schemas } } };
    await demo.begin(clusterOf('demo', { ...spec, migration: { verifyLoadPercent: 50 } }));
    await demo.sourceSecret(undefined, MIGRATOR.password);
    const refused = await demo.blocked('SourceCheckFailed');
    assert.match(refused.migration.message, /Logs \(the source has logs\)/);
    await select(['logs']);

    const { migration } = await demo.ready();
    // MySQL 5.7 crashes when it reads such a table.
    if (series !== '5.7') {
      await source.sql('SET sql_log_bin = 0; ALTER TABLE radondb.unused DISCARD TABLESPACE');
      assert.equal((await demo.run('migrate', 'verify', 'demo')).code, 1);
      const { message } = (await demo.blocked('ComparisonIncomplete')).migration;
      assert.match(message, /No difference was found, but radondb.unused could not be/);
      assert.match(await demo.ok('migrate', 'status', 'demo'), /some tables could not be compared/);
    }
    await assert.rejects(select(['logs', 'shop']), /cannot be changed once the copy has started/);
    const hashed = await source.sql(HASHED);
    assert.ok(hashed[0].n > 0);

    // The next lead continues the comparison, and filters what MySQL's filter lets through.
    await demo.kill(migration.lead, 'agentPid');
    await source.sql(
      'CREATE PROCEDURE logs.p() DO 1; INSERT INTO shop.digits VALUES (10); USE radondb; CREATE TABLE later (a INT PRIMARY KEY)',
    );
    await demo.until('another comparison', (it) => it.migration.verification?.tables === 6);

    await source.sql(
      `SET sql_log_bin = 0; DROP TABLE radondb.unused; ${EMPTY}; SET GLOBAL super_read_only = ON`,
    );
    assert.match(await demo.ok('migrate', 'cutover', 'demo'), /The cluster accepts writes/);
    assert.deepEqual(await source.sql(HASHED), hashed, 'an equal table was compared again');
    await demo.ready();
    const login = await demo.login();
    await query(login, 'INSERT INTO shop.digits VALUES (11)');
    for (const { local } of await demo.members()) {
      const member = { ...login, ...addressOf(local) };
      const isCounted = async () => (await query(member, 'SELECT n FROM data.counter'))[0].n === 2;
      await demo.eventually('the trigger has written under the new name', isCounted);
      assert.deepEqual(await query(member, "SHOW DATABASES LIKE 'logs'"), []);
    }
    const web = { ...login, user: 'web', password: 'web-password', database: 'data' };
    await query({ ...web, ssl: { rejectUnauthorized: false } }, 'INSERT INTO later VALUES (1)');
    const [{ name, local }] = await demo.members();
    const admin = await adminOf(demo, name, local.mysqlAddress);
    const [users] = await admin.query('SELECT user FROM mysql.user').finally(() => admin.destroy());
    const listed = JSON.stringify(users);
    assert.match(listed, /radondb_verify/);
    assert.doesNotMatch(listed, /migration_applier/);
  });
}
