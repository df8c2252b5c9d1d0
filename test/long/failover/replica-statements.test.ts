/** Which statements get a GTID on a replica, and what ADR 106 relies on. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { isEmptyGtids, parseGtidSet, subtractGtids } from '@radondb/api';
import { GLOBAL_PRIVILEGES, KILL_SESSION } from '../../../lib/api/src/v1/privileges.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';
import { eventually, freeze, openMysqldSandbox } from '../../support/mysql/mysqld-sandbox.ts';
import { adminOf, Sent } from '../../support/mysql/statement.ts';

const STATEMENTS = `FLUSH TABLES; /* a comment */ flush table t; /*!40101 FLUSH STATUS */;
  FLUSH OPTIMIZER_COSTS, USER_RESOURCES; CALL flushes(); FLUSH TABLES WITH READ LOCK; UNLOCK TABLES;
  FLUSH TABLES t FOR EXPORT; UNLOCK TABLES; LOCK TABLES t WRITE; UNLOCK TABLES;
  ANALYZE TABLE t; ANALYZE TABLE absent; OPTIMIZE TABLE t; REPAIR TABLE t; CHECK TABLE t;
  ANALYZE TABLE t UPDATE HISTOGRAM ON b; ANALYZE TABLE t DROP HISTOGRAM ON b;
  ALTER TABLE t ANALYZE PARTITION p0; ALTER TABLE t REPAIR PARTITION p0;
  INSERT INTO t VALUES (); UPDATE t SET b = 1; DELETE FROM t; TRUNCATE t;
  CREATE TEMPORARY TABLE tt (a INT PRIMARY KEY); INSERT INTO tt VALUES (1);
  ANALYZE TABLE tt; OPTIMIZE TABLE tt; REPAIR TABLE tt; OPTIMIZE TABLE tt, t;
  ALTER TABLE tt ADD b INT; CREATE INDEX i ON tt (b); DROP INDEX i ON tt; TRUNCATE tt;
  CREATE TEMPORARY TABLE t2 LIKE tt; CREATE TEMPORARY TABLE t3 SELECT * FROM t; DROP TABLE t3;
  RENAME TABLE tt TO t4; DROP TABLE IF EXISTS tt, absent; DROP TEMPORARY TABLE IF EXISTS absent;
  DROP VIEW IF EXISTS absent; DROP PROCEDURE IF EXISTS absent; DROP FUNCTION IF EXISTS absent;
  DROP TRIGGER IF EXISTS absent; DROP EVENT IF EXISTS absent; DROP DATABASE IF EXISTS absent;
  CREATE DATABASE IF NOT EXISTS shop; CREATE TABLE IF NOT EXISTS t (a INT);
  CREATE PROCEDURE IF NOT EXISTS flushes() DO 1; ALTER PROCEDURE flushes COMMENT 'x';
  CREATE VIEW v AS SELECT 1; CREATE EVENT e ON SCHEDULE EVERY 1 DAY DO DO 1;
  CREATE TRIGGER r BEFORE INSERT ON t FOR EACH ROW DO 1; ALTER DATABASE shop READ ONLY = 0;
  SET PASSWORD = 'Another-1-password'; ALTER USER USER() DISCARD OLD PASSWORD;
  SET DEFAULT ROLE NONE TO app; GRANT SELECT ON shop.* TO app; SET RESOURCE GROUP USR_default;
  CACHE INDEX t IN default; LOAD INDEX INTO CACHE t; XA RECOVER;
  XA START 'a'; SELECT * FROM t; XA END 'a'; XA PREPARE 'a'; XA COMMIT 'a'`.split(/;\s+/);
const PARSE_ERROR = 1064;

for (const series of ['8.4', '9.7']) {
  const { installation, skip } = await serverOfSeries(series);
  test(`a replica of MySQL ${series}`, { skip }, async (t) => {
    const sandbox = await openMysqldSandbox(installation);
    t.after(() => sandbox.close());
    const [primary, replica] = await sandbox.cluster(['a', 'b']);
    const { server } = replica;
    const { user, password } = sandbox.credentials.application;
    const admin = await adminOf(sandbox, primary);
    const writer = await primary.client(user, password);
    await admin.query(
      `GRANT ${GLOBAL_PRIVILEGES.filter((it) => it !== KILL_SESSION)} ON *.* TO ${user}`,
    );
    for (const sql of [
      'CREATE TABLE shop.t (id SERIAL PRIMARY KEY, b INT) PARTITION BY HASH (id) PARTITIONS 2',
      'CREATE PROCEDURE shop.flushes() FLUSH STATUS',
      ...["XA START 'p'", 'INSERT INTO shop.t VALUES ()', "XA END 'p'", "XA PREPARE 'p'"],
    ])
      await writer.query(sql);
    const { executed } = await primary.server.sql.content();
    await server.sql.waitExecuted(executed, { deadlineMs: 60_000, signal: t.signal });
    await server.sql.allowReadOnlyClients();
    const reader = await replica.client(user, password);
    await reader.query('USE shop');
    await reader.query('SET lock_wait_timeout = 1');
    const own = async () => subtractGtids((await server.sql.content()).executed, executed);

    await t.test('logs only no-ops for an account with every grantable privilege', async () => {
      for (const [index, sql] of STATEMENTS.entries()) {
        await reader.query(sql).catch(({ errno }) => assert.notEqual(errno, PARSE_ERROR, sql));
        assert.ok(await server.areNoOps(await own()), sql);
        if (index % 20 === 3) await server.sql.rotateBinlog();
      }
      assert.ok(!isEmptyGtids(await own()));
      assert.equal(await server.areNoOps(executed), false);
    });

    await t.test('diverges when a client ends an XA transaction of the primary', async () => {
      await reader.query("XA COMMIT 'p'");
      assert.equal(await server.areNoOps(await own()), false);
    });

    await t.test('does not acknowledge earlier commits through a GTID that it has', async () => {
      await server.sql.stopReceiver(10_000);
      await server.sql.follow(primary.source, { acknowledge: true });
      await writer.query('INSERT INTO shop.t VALUES ()');
      await admin.query(`SET gtid_next = '${(await server.sql.content()).serverUuid}:1'`);
      await admin.query('BEGIN');
      await freeze(server.pid);
      const write = new Sent(writer.query('INSERT INTO shop.t VALUES ()'));
      const waiting = async () => (await primary.server.sql.observe()).semiSync.waitSessions > 0;
      await eventually('the write waits', waiting);
      const empty = new Sent(admin.query('COMMIT'));
      await sleep(2_000);
      const outcomes = [write.outcome, empty.outcome];
      server.resumeProcess();
      assert.deepEqual(outcomes, ['waits', 'waits']);
      await primary.server.sql.nudge(1, 30_000);
      await Promise.all([write.end(), empty.end()]);
      const gtid = parseGtidSet(`${(await server.sql.content()).serverUuid}:1`);
      assert.equal(await primary.server.areNoOps(gtid), false);
      assert.equal(await primary.server.areNoOps(gtid, { acceptsEmpty: true }), true);
      assert.equal(await primary.server.areNoOps(executed, { acceptsEmpty: true }), false);
    });
  });
}
