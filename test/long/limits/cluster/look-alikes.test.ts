/** Ordinary things that resemble a fault (docs/design/automatic-actions.md). The tests share one cluster. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { MEMBER_PORTS } from '@radondb/api';
import { adminOf } from '../../../support/cluster/agent-login.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { addressOf } from '../../../support/sites/site.ts';

const skip = (await findRealMysqld()).reason ?? false;
/** Longer than any limit of a primary, plus the failover delay. */
const HOLD_S = 20;
const ACTIONS = /^radondb_(mysqld_kills|repair_requests|sessions_closed)_total.* [1-9]\d*$/gm;
/** What the critical alerts of a member depend on. */
const ALARMS =
  /^radondb_(?:(?:commits_hang|fenced) 1|(?:open|mysqld_up) 0|finding\{type="DiskHealthy".*)$/gm;
const TOO_MANY_CONNECTIONS = 1040;

test('a healthy cluster is left alone', { skip }, async (t) => {
  const demo = new DemoCluster({}, { settings: 'production', syncMs: 2 });
  t.after(() => demo.close());
  await demo.ok('up', '--detach', '--timeout', '300s');
  const login = await demo.login();
  let sessions = [];
  let members = [];

  const keep = (session) => {
    sessions.push(session.on('error', () => {}));
    return session;
  };
  const run = async (session, ...statements) => {
    for (const sql of statements) await session.query(sql);
    return session;
  };
  const client = async ({ local }, ...statements) =>
    run(keep(await connectMysql({ ...login, ...addressOf(local.mysqlAddress) })), ...statements);
  const admin = async ({ name, local }, ...statements) =>
    run(keep(await adminOf(demo, name, local.mysqlAddress)), ...statements);
  const matching = async ({ local }, pattern) => {
    const { host } = addressOf(local.mysqlAddress);
    const metrics = await fetch(`http://${host}:${MEMBER_PORTS.metrics}/metrics`);
    return (await metrics.text()).match(pattern) ?? [];
  };
  const hold = async () => {
    await sleep(HOLD_S * 1_000);
    for (const member of members) assert.deepEqual(await matching(member, ALARMS), []);
  };
  /** Runs the work again and again for as long as `hold` waits. */
  const repeat = async (work) => {
    for (const end = Date.now() + HOLD_S * 1_000; Date.now() < end;) await work();
  };

  async function actions() {
    const status = await demo.status();
    const counted = status.members.map(async (it) => [
      it.local.mysqldPid,
      ...(await matching(it, ACTIONS)),
    ]);
    return { epoch: status.epoch, members: await Promise.all(counted) };
  }

  const during = (what, work) =>
    t.test(what, async () => {
      await demo.whole();
      const { primary, members: all } = await demo.status();
      members = all.toSorted((a, b) => Number(b.name === primary) - Number(a.name === primary));
      const before = await actions();
      try {
        await work(...members);
      } finally {
        for (const session of sessions) session.destroy();
        sessions = [];
        await demo.whole();
        assert.deepEqual(await actions(), before);
      }
    });

  await during('while tables and accounts are created', async (primary) => {
    await admin(
      primary,
      'GRANT FLUSH_TABLES, FLUSH_STATUS, PROCESS, CREATE USER ON *.* TO app',
      'GRANT SELECT ON performance_schema.* TO app',
      'GRANT SELECT, LOCK TABLES ON mysql.* TO app',
    );
    await client(
      primary,
      'CREATE TABLE t (id SERIAL PRIMARY KEY, pad TEXT)',
      "INSERT INTO t (pad) VALUES (REPEAT('lorem ipsum ', 80))",
      ...Array(10).fill('INSERT INTO t (pad) SELECT pad FROM t'),
    );
  });

  await during('while every member is locked, and a write waits', async (primary) => {
    const lockers = await Promise.all(
      members.map((it) => client(it, 'FLUSH TABLES WITH READ LOCK')),
    );
    const write = client(primary, 'INSERT INTO t () VALUES ()');
    await hold();
    for (const locker of lockers) await locker.query('UNLOCK TABLES');
    await write;
  });

  for (const table of ['t', 'performance_schema.processlist', 'information_schema.tables'])
    await during(`while a global read lock waits for a slow read of ${table}`, async (primary) => {
      const read = client(primary, `SELECT SLEEP(${HOLD_S}) FROM ${table} LIMIT 1`);
      await sleep(1_000);
      // The lock is granted only if no query of the agent keeps the table open.
      let isLocked = false;
      const lock = client(primary, 'FLUSH TABLES WITH READ LOCK').then(() => (isLocked = true));
      lock.catch(() => {});
      await read;
      await demo.eventually('the lock is granted', () => isLocked);
    });

  await during('while an account statement waits for a dump of the accounts', async (primary) => {
    const dump = await client(primary, 'LOCK TABLES mysql.user READ, mysql.db READ');
    const statement = client(primary, 'CREATE USER waits');
    await hold();
    await dump.query('UNLOCK TABLES');
    await statement;
  });

  await during('while clients use every connection of every member', async () => {
    // The sessions stay open: one more session of the agent takes the one reserved connection.
    const admins = [];
    for (const member of members) {
      admins.push(await admin(member, 'SET GLOBAL max_connections = 30'));
      const fill = async () => {
        for (;;) await client(member);
      };
      await assert.rejects(fill, { errno: TOO_MANY_CONNECTIONS });
    }
    await hold();
    for (const session of admins) await run(session, 'SET GLOBAL max_connections = 500');
  });

  await during('while slow reads use all of innodb_thread_concurrency', async (primary) => {
    await admin(primary, 'SET GLOBAL innodb_thread_concurrency = 2');
    const report = `SELECT SLEEP(${HOLD_S}) FROM t LIMIT 1`;
    await Promise.all([client(primary, report), client(primary, report)]);
    await admin(primary, 'SET GLOBAL innodb_thread_concurrency = 0');
  });

  await during('while a user lock and a prepared XA transaction are held', async (primary) => {
    const xa = ["XA START 'x'", "UPDATE t SET pad = 'x' WHERE id = 1", "XA END 'x'"];
    const holder = await client(primary, "DO GET_LOCK('l', 0)", ...xa, "XA PREPARE 'x'");
    const waiting = [
      "DO GET_LOCK('l', -1)",
      "UPDATE /*+ SET_VAR(innodb_lock_wait_timeout = 3600) */ t SET pad = 'y' WHERE id = 1",
    ].map((sql) => client(primary, 'SET innodb_lock_wait_timeout = 3600', sql));
    await hold();
    await run(holder, "XA COMMIT 'x'", "DO RELEASE_LOCK('l')");
    await Promise.all(waiting);
  });

  await during('while commits are killed and the counters are reset', async (primary) => {
    const killer = await client(primary);
    let round = 0;
    await repeat(async () => {
      const victim = await client(primary);
      const writes = run(victim, ...Array(5).fill('INSERT INTO t () VALUES ()')).catch(() => {});
      await sleep(round++ % 20);
      await killer.query(`KILL ${round % 3 ? 'CONNECTION' : 'QUERY'} ${victim.threadId}`);
      await writes;
      victim.destroy();
      if (round % 50 === 0) await killer.query('FLUSH STATUS');
    });
  });

  await during('while a large temporary table is sorted on a replica', async (_, replica) => {
    await client(
      replica,
      'CREATE TEMPORARY TABLE big SELECT a.id, a.pad FROM t a, t b WHERE a.id <= 600 AND b.id <= 600',
      'SELECT MAX(n) FROM (SELECT ROW_NUMBER() OVER (ORDER BY pad, id) AS n FROM big) sorted',
    );
  });

  await during('while the replicas replay long DDL beside readers', async (primary, replica) => {
    const reader = await client(replica);
    const slow = "SHA2(REPEAT(CONCAT(pad, 'x'), 5000), 512)";
    await client(primary, 'CREATE TABLE u LIKE t', 'INSERT INTO u SELECT * FROM t');
    await client(primary, `ALTER TABLE u ADD digest TEXT AS (${slow}) STORED`);
    await repeat(() => run(reader, 'SELECT COUNT(*) FROM t', 'DO SLEEP(0.1)'));
  });

  await during('while an account gains privileges and changes its password', async (primary) => {
    const open = await Promise.all(members.map((it) => client(it)));
    await admin(primary, 'GRANT GRANT OPTION ON *.* TO app');
    await sleep(5_000);
    await admin(primary, 'GRANT SHOW DATABASES ON *.* TO app', 'FLUSH PRIVILEGES');
    await open[0].query('ALTER USER USER() IDENTIFIED BY ?', [login.password]);
    await sleep(5_000);
    for (const session of open) await session.query('DO 1');
  });

  await during('while a replica with a compressed binlog logs no-ops', async (_, replica) => {
    await admin(replica, 'SET GLOBAL binlog_transaction_compression = ON');
    await client(replica, 'ANALYZE TABLE absent', 'FLUSH TABLES');
    await admin(replica, 'SET GLOBAL binlog_transaction_compression = OFF');
    await sleep(5_000);
  });

  await during('while the GTID set is as long as that of 1,000 servers', async (primary) => {
    const writer = await admin(primary, 'SET sql_log_bin = 1');
    for (let n = 0; n < 1_000; n += 1) {
      const tag = `t${String(n).padStart(31, '0')}`;
      await run(writer, `SET gtid_next = 'AUTOMATIC:${tag}'`, 'INSERT INTO app.t () VALUES ()');
    }
    await hold();
  });

  await during('while a client of the proxy does not read its result', async () => {
    const session = keep(await connectMysql(login));
    await session.query('SET net_write_timeout = 3600');
    const result = session.query('SELECT a.pad FROM t a, t b WHERE a.id <= 200 AND b.id <= 200');
    session.connection.stream.pause();
    await hold();
    session.connection.stream.resume();
    await result;
  });
});
