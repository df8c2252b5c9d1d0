import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { after, afterEach, before, describe, it } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { MysqlUnreachableError } from '@radondb/mysql/client';
import { sessionHandlers } from '../../../agent/src/features/sessions/handlers.ts';
import { findApplierBlockers } from '../../../agent/src/ha/mysqld/sql/applier-blockers.ts';
import { activityOf } from '../../../cli/src/top/activity.ts';
import { sampleOf } from '../../../lib/agent-client/src/activity/sample.ts';
import {
  type InterposedSandbox,
  noInterposedSandbox,
  openInterposedSandbox,
} from '../../support/faults/interposed-sandbox.ts';
import { DISCONNECTED } from '../../support/mysql/disconnected.ts';
import {
  DEADLINE_MS,
  eventually,
  NEVER,
  type SandboxMember,
} from '../../support/mysql/mysqld-sandbox.ts';

/** The deadline that the agent gives its liveness write. */
const STALLED_MS = 5_000;

describe('client locks', { skip: noInterposedSandbox }, () => {
  let runtime: InterposedSandbox;
  let primary: SandboxMember;
  let replica: SandboxMember;
  let clients = [];
  let nextId = 0;

  const connect = async (member) => {
    const client = await member.client('locker', 'locker');
    clients.push(client);
    return client;
  };
  const holding = async (member, statements) => {
    const client = await connect(member);
    for (const statement of statements) await client.query(statement);
    return client;
  };
  const write = async (...statements) =>
    await primary.server.sql.write(
      { what: 'test', deadlineMs: DEADLINE_MS, signal: NEVER },
      async (session) => {
        for (const statement of statements) await session.execute(statement);
      },
    );
  const replicaCatchesUp = async () => {
    const { executed } = await primary.server.sql.content();
    return await replica.server.sql.waitExecuted(executed, { deadlineMs: 10_000, signal: NEVER });
  };
  const someoneWaits = async (member, state) =>
    await eventually(`a session is in the state ${state}`, async () => {
      const rows = await member.server.sql.rows('test', 'SHOW PROCESSLIST');
      return rows.some((row) => state.test(row.State));
    });
  const blockers = async () => {
    const rows = (sql) => replica.server.sql.rows('test', sql);
    const find = () => findApplierBlockers({ rows });
    await eventually('a blocker', async () => (await find()).length > 0);
    return await find();
  };
  const assertOnlyBlocker = async ({ threadId }) =>
    assert.deepEqual(
      (await blockers()).map((it) => [it.id, it.isClient]),
      [[threadId, true]],
    );
  const setDisk = async (disk) => {
    const pid = await readFile(path.join(primary.directory, 'mysql', 'mysqld.pid'), 'utf8');
    await runtime.interposer.tell(Number(pid), { disk, clockMs: 0 });
  };

  before(async () => {
    runtime = await openInterposedSandbox(['primary', 'replica']);
    [primary, replica] = runtime.members;
    // More privileges than a MysqlUser can have, so that every kind of lock can be taken.
    await write(
      "CREATE USER locker IDENTIFIED BY 'locker'",
      'GRANT SELECT, INSERT, UPDATE, LOCK TABLES, RELOAD, BACKUP_ADMIN ON *.* TO locker',
      'CREATE TABLE shop.t (id INT PRIMARY KEY, n INT)',
      'INSERT INTO shop.t VALUES (0, 0)',
    );
    assert.ok(await replicaCatchesUp());
    await replica.server.sql.allowReadOnlyClients();
  });
  afterEach(async () => {
    await setDisk('works');
    for (const client of clients) client.destroy();
    clients = [];
  });
  after(async () => await runtime?.close());

  for (const statements of [
    ['FLUSH TABLES WITH READ LOCK'],
    ['FLUSH TABLES radondb.ping WITH READ LOCK'],
    ['FLUSH TABLES radondb.ping FOR EXPORT'],
    ['LOCK TABLES radondb.ping WRITE'],
    ['LOCK INSTANCE FOR BACKUP'],
    ['BEGIN', 'SELECT * FROM radondb.ping FOR UPDATE'],
  ]) {
    it(`${statements.join('; ')} does not fail the liveness checks of a primary`, async () => {
      const client = await holding(primary, statements);
      await primary.server.sql.ping(STALLED_MS);
      await primary.server.sql.ping(STALLED_MS);
      await primary.server.sql.answer(STALLED_MS);
      await primary.server.sql.observe();
      await client.query('SELECT 1');
    });
  }

  it('a stalled disk fails every liveness write, including those that wait for an earlier one', async () => {
    await setDisk('stalls');
    await assert.rejects(primary.server.sql.ping(STALLED_MS), MysqlUnreachableError);
    await assert.rejects(primary.server.sql.ping(STALLED_MS), MysqlUnreachableError);
    await setDisk('works');
    await eventually('the liveness write succeeds again', () =>
      primary.server.sql.ping(STALLED_MS).then(
        () => true,
        () => false,
      ),
    );
  });

  it('a stalled disk is detected while a client holds a lock', async () => {
    await holding(primary, ['LOCK TABLES radondb.ping READ']);
    const writer = await connect(primary);
    await setDisk('stalls');
    writer.query('UPDATE shop.t SET n = n + 1').catch(() => {});
    await someoneWaits(primary, /handler commit/u);
    await assert.rejects(primary.server.sql.ping(STALLED_MS), MysqlUnreachableError);
  });

  it('status queries that spin behind a table flush end at their deadline', async () => {
    const reader = await connect(primary);
    const read = reader.query('SELECT SLEEP(600) FROM performance_schema.processlist LIMIT 1');
    await someoneWaits(primary, /User sleep/u);
    const flush = holding(primary, ['FLUSH LOCAL TABLES']);
    await someoneWaits(primary, /table flush/u);
    const { sql } = primary.server;
    const endless = 'WITH n AS (SELECT 1e12 AS n)\n  SELECT BENCHMARK(n, SHA2(n, 256)) FROM n';
    try {
      await assert.rejects(sql.observe(500), MysqlUnreachableError);
      await assert.rejects(sql.rows('test', endless, { deadlineMs: 500 }), MysqlUnreachableError);
      await eventually('no abandoned query runs', async () =>
        (await sql.rows('test', 'SHOW PROCESSLIST')).every(
          ({ Info, State }) => State !== 'Opening tables' && !Info?.startsWith('WITH'),
        ),
      );
    } finally {
      await sql.rows('test', `KILL QUERY ${reader.threadId}`);
      await Promise.allSettled([read, flush]);
    }
  });

  it('a liveness write that queues for innodb_thread_concurrency is told from a stalled one', async (t) => {
    const { sql } = primary.server;
    await sql.rows('test', 'SET GLOBAL innodb_thread_concurrency = 1');
    t.after(() => sql.rows('test', 'SET GLOBAL innodb_thread_concurrency = 0'));
    const reader = await connect(primary);
    reader.query('SELECT SLEEP(600) FROM shop.t').catch(() => {});
    await someoneWaits(primary, /User sleep/u);
    const queued = sql.ping(60_000);
    await eventually('the write is queued', () => sql.isPingQueued(DEADLINE_MS));
    await sql.rows('test', `KILL ${reader.threadId}`);
    await queued;

    // The write keeps the only slot while it commits.
    await setDisk('stalls');
    const stalled = sql.ping(60_000);
    await someoneWaits(primary, /handler commit/u);
    const read = holding(primary, ['TABLE shop.t']);
    await eventually('the read is queued', async () => {
      const [{ Status }] = await sql.rows('test', 'SHOW ENGINE INNODB STATUS');
      return Status.includes('1 queries in queue');
    });
    assert.equal(await sql.isPingQueued(DEADLINE_MS), false);
    await setDisk('works');
    await Promise.all([read, stalled]);
  });

  const insert = () => `INSERT INTO shop.t VALUES (${++nextId}, 0)`;
  for (const [statements, change] of [
    [['FLUSH TABLES WITH READ LOCK'], insert],
    [['LOCK TABLES shop.t READ'], insert],
    [['FLUSH TABLES shop.t FOR EXPORT'], insert],
    [['BEGIN', 'SELECT * FROM shop.t FOR SHARE'], () => 'UPDATE shop.t SET n = n + 1'],
    [['BEGIN', 'SELECT * FROM shop.t'], () => `ALTER TABLE shop.t COMMENT '${++nextId}'`],
    [['LOCK INSTANCE FOR BACKUP'], () => `ALTER TABLE shop.t COMMENT '${++nextId}'`],
  ]) {
    it(`${statements.join('; ')} on a replica does not keep it from catching up for a switchover`, async () => {
      assert.ok(await replicaCatchesUp());
      const bystander = await holding(replica, ['BEGIN', 'SELECT * FROM radondb.epoch']);
      const holder = await holding(replica, statements);
      await write(change());
      await assertOnlyBlocker(holder);
      assert.equal(await replicaCatchesUp(), true);
      await assert.rejects(holder.query('SELECT 1'), DISCONNECTED);
      await bystander.query('SELECT 1');
    });
  }

  it('a table flush that waits for a long query does not keep a replica from catching up', async () => {
    const reader = await connect(replica);
    reader.query('SELECT SLEEP(600) FROM shop.t').catch(() => {});
    await someoneWaits(replica, /User sleep/u);
    (await connect(replica)).query('FLUSH LOCAL TABLES').catch(() => {});
    await someoneWaits(replica, /table flush/u);
    (await connect(replica)).query('TABLE shop.t').catch(() => {});
    await write(insert());
    await assertOnlyBlocker(reader);
    assert.equal(await replicaCatchesUp(), true);
  });

  it('sessions that queue behind the applier are not its blockers', async () => {
    const holder = await holding(replica, ['BEGIN', 'TABLE shop.t']);
    await write("ALTER TABLE shop.t COMMENT 'queue'");
    await blockers();
    for (const sql of ['TABLE shop.t', 'LOCK TABLES shop.t READ'])
      (await connect(replica)).query(sql).catch(() => {});
    await eventually('three sessions wait', async () => {
      const rows = await replica.server.sql.rows('test', 'SHOW PROCESSLIST');
      return rows.filter((row) => /metadata lock/u.test(row.State)).length === 3;
    });
    await assertOnlyBlocker(holder);
    assert.equal(await replicaCatchesUp(), true);
  });

  it('the agent shows a replicated ALTER that is blocked, and closes its blocker on request', async () => {
    const credentials = { agent: { user: 'own' }, replication: { user: 'replication' } };
    const parts = { server: replica.server, config: {}, credentials, log: { warn() {} } };
    const agent = sessionHandlers(parts);
    const holder = await holding(replica, ['BEGIN', 'TABLE shop.t']);
    // The time that is shown does not count from the start on the primary.
    await write('SET timestamp = UNIX_TIMESTAMP() - 3600', "ALTER TABLE shop.t COMMENT 'top'");
    await blockers();
    const now = sampleOf(await agent.activity(undefined, { signal: NEVER }));
    const { ddl, blockedAppliers, lockWaits } = activityOf(now, now, { limit: 9 });
    assert.deepEqual(ddl, blockedAppliers);
    assert.ok(ddl[0].seconds < 3_600 && now.questions > 0);
    await assert.rejects(agent.killSession(ddl[0], { signal: NEVER }), /Cannot kill/);
    await agent.killSession(lockWaits[0].holder, { signal: NEVER });
    await assert.rejects(holder.query('DO 1'), DISCONNECTED);
    assert.equal(await replicaCatchesUp(), true);
  });

  it('a client that only made the row lock of another transaction explicit is no blocker', async () => {
    const id = ++nextId;
    const xa = (...statements) => holding(primary, statements);
    await xa(
      "XA START 'x'",
      `INSERT INTO shop.t (id) VALUES (${id})`,
      "XA END 'x'",
      "XA PREPARE 'x'",
    );
    await replicaCatchesUp();
    const bystander = await holding(replica, ['BEGIN', 'SET innodb_lock_wait_timeout = 1']);
    await assert.rejects(
      bystander.query(`SELECT * FROM shop.t WHERE id = ${id} FOR SHARE`),
      /timeout/,
    );
    // Only the replica still has the prepared transaction, so its applier waits for the row.
    await primary.server.sql.rows('test', "XA ROLLBACK 'x'");
    await write(`INSERT INTO shop.t (id) VALUES (${id})`);
    const rows = (sql) => replica.server.sql.rows('test', sql);
    const waits = () => rows('SELECT * FROM performance_schema.data_lock_waits');
    await eventually('the applier waits', async () => (await waits()).length > 0);
    try {
      assert.deepEqual(await findApplierBlockers({ rows }), []);
    } finally {
      await rows('SET GLOBAL super_read_only = OFF');
      await rows("XA ROLLBACK 'x'");
      await rows('SET GLOBAL super_read_only = ON');
    }
    assert.equal(await replicaCatchesUp(), true);
  });

  it("the operator's own sessions are told apart", async () => {
    await write(
      "CREATE USER radondb_own IDENTIFIED BY 'own'",
      'GRANT SELECT ON *.* TO radondb_own',
    );
    assert.ok(await replicaCatchesUp());
    const own = await replica.client('radondb_own', 'own');
    clients.push(own);
    for (const sql of ['BEGIN', 'TABLE shop.t']) await own.query(sql);
    await write("ALTER TABLE shop.t COMMENT 'own'");
    assert.deepEqual(
      (await blockers()).map((it) => [it.lock, it.isClient]),
      [['shop.t', false]],
    );
    assert.equal(await replicaCatchesUp(), true);
  });

  for (const [flush, unrelated] of [
    ['FLUSH TABLES', 'DO SLEEP(600)'],
    ['flush tables shop.`t`', 'SELECT SLEEP(600) FROM sys.sys_config'],
  ]) {
    it(`a replicated ${flush} is blocked by a long query`, async () => {
      const reader = await connect(replica);
      (await connect(replica)).query(unrelated).catch(() => {});
      reader.query('SELECT SLEEP(600) FROM shop.t').catch(() => {});
      await eventually('the query runs', async () => {
        const rows = await replica.server.sql.rows('test', 'SHOW PROCESSLIST');
        return rows.some((row) => row.Id === reader.threadId && row.State === 'User sleep');
      });
      await write(flush);
      await assertOnlyBlocker(reader);
      assert.equal(await replicaCatchesUp(), true);
    });
  }

  it('a lock on a replica does not keep its applier from stopping', async () => {
    await holding(replica, ['FLUSH TABLES WITH READ LOCK']);
    await write(insert());
    await someoneWaits(replica, /global read lock/u);
    await replica.server.sql.stopApplier();
    assert.equal((await replica.server.sql.observe()).applierRunning, false);
    await replica.server.sql.startApplier();
  });

  it('a global read lock and the transactions that wait for it do not prevent a switchover', async () => {
    const writer = await holding(primary, ['BEGIN', insert()]);
    await holding(primary, ['FLUSH TABLES WITH READ LOCK']);
    const commit = assert.rejects(writer.query('COMMIT'), DISCONNECTED);
    await someoneWaits(primary, /commit lock/u);
    await delay(1_100);
    assert.deepEqual(await primary.server.sql.longTransactions(0), []);
    await primary.server.sql.shut(DEADLINE_MS);
    assert.equal(await primary.server.sql.denyWrites(DEADLINE_MS), true);
    await commit;
  });
});
